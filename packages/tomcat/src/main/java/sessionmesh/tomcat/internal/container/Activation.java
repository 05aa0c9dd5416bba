package sessionmesh.tomcat.internal.container;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.apache.catalina.Session;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.jvm.ContextClassLoaders;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * Calls the HttpSessionActivationListeners of one session. Uses reflection, because that type is in
 * {@code javax} in Tomcat 9 and in {@code jakarta} later.
 */
public final class Activation {
  private static final Log LOG = LogFactory.getLog(Activation.class);
  private static final Method GET_SESSION;
  private static final Class<?> ACTIVATION_LISTENER;
  private static final Class<?> BINDING_LISTENER;
  private static final Class<?> SESSION_LISTENER;
  private static final Class<?> ATTRIBUTE_LISTENER;
  private static final Constructor<?> EVENT_CONSTRUCTOR;
  private static final Method WILL_PASSIVATE;
  private static final Method DID_ACTIVATE;

  static {
    try {
      GET_SESSION = Session.class.getMethod("getSession");
      Class<?> session = GET_SESSION.getReturnType();
      Class<?> event = Class.forName(session.getName() + "Event");
      ACTIVATION_LISTENER = Class.forName(session.getName() + "ActivationListener");
      BINDING_LISTENER = Class.forName(session.getName() + "BindingListener");
      SESSION_LISTENER = Class.forName(session.getName() + "Listener");
      ATTRIBUTE_LISTENER = Class.forName(session.getName() + "AttributeListener");
      EVENT_CONSTRUCTOR = event.getConstructor(session);
      WILL_PASSIVATE = ACTIVATION_LISTENER.getMethod("sessionWillPassivate", event);
      DID_ACTIVATE = ACTIVATION_LISTENER.getMethod("sessionDidActivate", event);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  private final Session session;
  private final ClassLoader loader;

  public Activation(Session session, ClassLoader loader) {
    this.session = session;
    this.loader = loader;
  }

  /** Returns the HttpSession that the application sees. */
  public Object facade() {
    try {
      return GET_SESSION.invoke(session);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }

  public static boolean isActivationListener(Object value) {
    return ACTIVATION_LISTENER.isInstance(value);
  }

  /** Whether the value is an HttpSessionBindingListener. */
  public static boolean isBindingListener(Object value) {
    return BINDING_LISTENER.isInstance(value);
  }

  /** Whether the object is an HttpSessionListener or an HttpSessionAttributeListener. */
  static boolean isSessionListener(Object listener) {
    return SESSION_LISTENER.isInstance(listener) || ATTRIBUTE_LISTENER.isInstance(listener);
  }

  public void willPassivate(Object value) {
    call(WILL_PASSIVATE, value);
  }

  public void didActivate(Object value) {
    call(DID_ACTIVATE, value);
  }

  private void call(Method method, Object value) {
    ClassLoader previousLoader = ContextClassLoaders.swap(loader);
    try {
      method.invoke(value, EVENT_CONSTRUCTOR.newInstance(facade()));
    } catch (InvocationTargetException error) {
      LOG.error(Problem.SM_TOMCAT_LISTENER.message(), error.getCause());
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    } finally {
      ContextClassLoaders.swap(previousLoader);
    }
  }
}
