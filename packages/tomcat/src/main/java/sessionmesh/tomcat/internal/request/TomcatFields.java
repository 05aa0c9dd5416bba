package sessionmesh.tomcat.internal.request;

import java.lang.reflect.Field;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionHook;
import org.apache.coyote.OutputBuffer;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import sessionmesh.tomcat.internal.report.Problem;

/** Accesses private fields of Tomcat's request and response by reflection. */
public final class TomcatFields {
  private static volatile Field hook;
  private static volatile Field outputBuffer;
  private static volatile Field session;

  private TomcatFields() {}

  /** Looks up the fields on the first call. Throws if this Tomcat version lacks one of them. */
  public static void init() throws ReflectiveOperationException {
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

  /** Installs the hook for the response's commit, flush and close. Returns the previous hook. */
  static ActionHook installHook(Request request, ActionHook newHook) {
    Response response = request.getResponse().getCoyoteResponse();
    try {
      init();
      if (request.getConnector().getProtocolHandler() instanceof AbstractAjpProtocol) {
        AjpCommit.install(response, (OutputBuffer) outputBuffer.get(response));
      }
      ActionHook previousHook = (ActionHook) hook.get(response);
      hook.set(response, newHook);
      return previousHook;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  /** Uses reflection, because WriteListener is in {@code javax} or in {@code jakarta}. */
  static boolean hasWriteListener(Response response) {
    try {
      return Response.class.getMethod("getWriteListener").invoke(response) != null;
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  /** Whether the request already has a session. Tomcat's own getter would trigger a lookup. */
  static boolean hasSession(Request request) {
    try {
      return session.get(request) != null;
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  static void replaceSession(Request request, StoredSession replacement) {
    try {
      session.set(request, replacement);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  static void restoreHook(Response response, ActionHook previousHook) {
    try {
      hook.set(response, previousHook);
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }
}
