package sessionmesh.tomcat;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.catalina.Session;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * Calls one attribute's HttpSessionActivationListener. By reflection, because that is in `javax`
 * for Tomcat 9 and in `jakarta` after it.
 */
final class Activation {
  private static final Log LOG = LogFactory.getLog(Activation.class);
  private static final Method GET_SESSION;
  private static final Class<?> LISTENER;
  private static final Class<?> BINDING_LISTENER;
  private static final Constructor<?> NEW_EVENT;
  private static final Method WILL_PASSIVATE;
  private static final Method DID_ACTIVATE;

  static {
    try {
      GET_SESSION = Session.class.getMethod("getSession");
      Class<?> session = GET_SESSION.getReturnType();
      Class<?> event = Class.forName(session.getName() + "Event");
      LISTENER = Class.forName(session.getName() + "ActivationListener");
      BINDING_LISTENER = Class.forName(session.getName() + "BindingListener");
      NEW_EVENT = event.getConstructor(session);
      WILL_PASSIVATE = LISTENER.getMethod("sessionWillPassivate", event);
      DID_ACTIVATE = LISTENER.getMethod("sessionDidActivate", event);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(MeshManager.UNSUPPORTED, error);
    }
  }

  private Activation() {}

  /** The session as the application sees it. */
  static Object facadeOf(SyncedSession session) {
    try {
      return GET_SESSION.invoke(session);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(MeshManager.UNSUPPORTED, error);
    }
  }

  static boolean listens(Object value) {
    return LISTENER.isInstance(value);
  }

  /** Whether it is an HttpSessionBindingListener. */
  static boolean binds(Object value) {
    return BINDING_LISTENER.isInstance(value);
  }

  static void willPassivate(SyncedSession session, Object value) {
    call(WILL_PASSIVATE, session, value);
  }

  static void didActivate(SyncedSession session, Object value) {
    call(DID_ACTIVATE, session, value);
  }

  private static void call(Method method, SyncedSession session, Object value) {
    ClassLoader outer = Application.useLoader(session.owner.application().loader);
    try {
      method.invoke(value, NEW_EVENT.newInstance(facadeOf(session)));
    } catch (InvocationTargetException error) {
      LOG.error(MeshManager.LISTENER_FAILED, error.getCause());
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(MeshManager.UNSUPPORTED, error);
    } finally {
      Application.useLoader(outer);
    }
  }
}
