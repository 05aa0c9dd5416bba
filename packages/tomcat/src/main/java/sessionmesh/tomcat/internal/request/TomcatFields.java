package sessionmesh.tomcat.internal.request;

import java.lang.reflect.Field;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionHook;
import org.apache.coyote.OutputBuffer;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import sessionmesh.tomcat.internal.report.Problem;

/** Reaches the private fields of Tomcat's request and response. */
public final class TomcatFields {
  private static volatile Field hook;
  private static volatile Field outputBuffer;
  private static volatile Field session;

  private TomcatFields() {}

  /** Throws where this Tomcat lacks a field. */
  public static void find() throws ReflectiveOperationException {
    if (hook != null) return;
    session = fieldOf(Request.class, "session");
    outputBuffer = fieldOf(Response.class, "outputBuffer");
    hook = fieldOf(Response.class, "hook");
  }

  private static Field fieldOf(Class<?> type, String name) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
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

  /** Whether a request has got a session. Asking Tomcat would make it look for one. */
  static boolean hasSession(Request request) {
    try {
      return session.get(request) != null;
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  static void replaceSession(Request request, StoredSession next) {
    try {
      session.set(request, next);
    } catch (IllegalAccessException error) {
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
