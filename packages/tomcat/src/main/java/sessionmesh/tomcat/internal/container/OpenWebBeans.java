package sessionmesh.tomcat.internal.container;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.jvm.ContextClassLoaders;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * OpenWebBeans keeps the beans that a listener has used in ThreadLocals. If the request becomes
 * asynchronous, they stay there for the thread's next user. And a page that takes them from there
 * does not ask the session, so its changes are not saved.
 */
public final class OpenWebBeans {
  private static final Log LOG = LogFactory.getLog(OpenWebBeans.class);
  private static final String PACKAGE = "org.apache.webbeans.";
  private static final String[] CACHES = {
    "intercept.SessionScopedBeanInterceptorHandler", "intercept.RequestScopedBeanInterceptorHandler"
  };

  private final Context context;
  private final ClassLoader loader;
  private final boolean isOnClassPath;

  OpenWebBeans(Context context, ClassLoader loader) {
    this.context = context;
    this.loader = loader;
    isOnClassPath = loader.getResource("org/apache/webbeans/config/WebBeansContext.class") != null;
  }

  /**
   * Runs a call on this thread, and removes the beans that it leaves there. Returns false without
   * running it if this version of OpenWebBeans does not allow that.
   */
  public boolean runAndCleanUp(Runnable call) {
    List<Runnable> steps = new ArrayList<>();
    ClassLoader outer = ContextClassLoaders.use(loader);
    try {
      if (!prepare(steps)) return false;
      call.run();
      return true;
    } finally {
      steps.forEach(Runnable::run);
      ContextClassLoaders.use(outer);
    }
  }

  private boolean prepare(List<Runnable> steps) {
    try {
      if (isRunning()) addCleanUp(steps);
      return true;
    } catch (ReflectiveOperationException | RuntimeException | LinkageError error) {
      LOG.debug("[session-mesh] unknown OpenWebBeans", error);
      return false;
    }
  }

  /** In an application that does not use it, asking OpenWebBeans itself would set it up. */
  private boolean isRunning() throws ReflectiveOperationException {
    return isOnClassPath && (hasBeanManager("javax") || hasBeanManager("jakarta"));
  }

  /** By reflection, because ServletContext is in `javax` or in `jakarta`. */
  private boolean hasBeanManager(String namespace) throws ReflectiveOperationException {
    String name = namespace + ".enterprise.inject.spi.BeanManager";
    Method getContext = Context.class.getMethod("getServletContext");
    Method getAttribute = getContext.getReturnType().getMethod("getAttribute", String.class);
    return getAttribute.invoke(getContext.invoke(context), name) != null;
  }

  private void addCleanUp(List<Runnable> steps) throws ReflectiveOperationException {
    Class<?> root = loader.loadClass(PACKAGE + "config.WebBeansContext");
    Object instance = root.getMethod("currentInstance").invoke(null);
    Object service = root.getMethod("getContextsService").invoke(instance);
    // Its public removeThreadLocals would take the request's context away too.
    ThreadLocal<Object> sessions = threadLocal(service, "sessionContexts");
    ThreadLocal<Object> conversations = threadLocal(service, "conversationContexts");
    Object session = sessions.get();
    if (conversations.get() == null) {
      // The end of a request does this too. Without it, the conversation stays busy.
      Class<?> type = loader.loadClass(PACKAGE + "context.ConversationContext");
      Method release = service.getClass().getMethod("destroyOutdatedConversations", type);
      steps.add(
          () -> {
            if (conversations.get() != null) invoke(release, service, conversations.get());
          });
      steps.add(conversations::remove);
    }
    steps.add(() -> sessions.set(session));
    for (String name : CACHES) {
      Method clear = loader.loadClass(PACKAGE + name).getMethod("removeThreadLocals");
      steps.add(() -> invoke(clear, null));
    }
  }

  @SuppressWarnings("unchecked")
  private ThreadLocal<Object> threadLocal(Object service, String name)
      throws ReflectiveOperationException {
    Field field =
        loader.loadClass(PACKAGE + "web.context.WebContextsService").getDeclaredField(name);
    field.setAccessible(true);
    return (ThreadLocal<Object>) field.get(service);
  }

  /** A bean's PreDestroy method can fail here, and the later steps must still run. */
  private static void invoke(Method method, Object target, Object... arguments) {
    try {
      method.invoke(target, arguments);
    } catch (ReflectiveOperationException error) {
      LOG.error(Problem.SM_TOMCAT_LISTENER.message(), error);
    }
  }
}
