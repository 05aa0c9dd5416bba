package sessionmesh.tomcat.internal.request;

import java.lang.reflect.Field;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionHook;
import org.apache.coyote.OutputBuffer;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import sessionmesh.tomcat.internal.report.Problem;

/** Reaches the private fields through which a response talks to its protocol. */
public final class Hooks {
  private static volatile Field hook;
  private static volatile Field outputBuffer;

  private Hooks() {}

  /** Throws where this Tomcat lacks a field. */
  public static void find() throws ReflectiveOperationException {
    if (hook != null) return;
    outputBuffer = fieldOf("outputBuffer");
    hook = fieldOf("hook");
  }

  private static Field fieldOf(String name) throws ReflectiveOperationException {
    Field field = Response.class.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Makes `first` hear of each commit, flush and close. Returns the hook that it replaces. */
  static ActionHook install(Request request, ActionHook first) {
    Response response = request.getResponse().getCoyoteResponse();
    try {
      find();
      if (request.getConnector().getProtocolHandler() instanceof AbstractAjpProtocol) {
        AjpCommit.install(response, (OutputBuffer) outputBuffer.get(response));
      }
      ActionHook before = (ActionHook) hook.get(response);
      hook.set(response, first);
      return before;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  /** By reflection, because the listener's type is in `javax` or in `jakarta`. */
  static boolean hasWriteListener(Response response) {
    try {
      return Response.class.getMethod("getWriteListener").invoke(response) != null;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  static void restore(Response response, ActionHook before) {
    try {
      hook.set(response, before);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }
}
