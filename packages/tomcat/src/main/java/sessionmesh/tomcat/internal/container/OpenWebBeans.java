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
 * Clears the ThreadLocals in which OpenWebBeans caches the beans that a listener has used.
 *
 * <p>If the request becomes asynchronous, those beans would stay on the thread and leak to its next
 * request. Also, a page that gets a bean from that cache does not read the session attribute, so
 * its changes to the bean would not be saved.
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
   * Runs {@code call} on this thread, and then removes the beans that it left in ThreadLocals.
   * Returns false without running it if this version of OpenWebBeans cannot be cleaned up.
   */
  public boolean runAndCleanUp(Runnable call) {
    List<Runnable> cleanUpSteps = new ArrayList<>();
    ClassLoader previousLoader = ContextClassLoaders.swap(loader);
    try {
      if (!prepareCleanUp(cleanUpSteps)) return false;
      call.run();
      return true;
    } finally {
      cleanUpSteps.forEach(Runnable::run);
      ContextClassLoaders.swap(previousLoader);
    }
  }

  private boolean prepareCleanUp(List<Runnable> cleanUpSteps) {
    try {
      if (isRunning()) addCleanUp(cleanUpSteps);
      return true;
    } catch (ReflectiveOperationException | RuntimeException | LinkageError error) {
      LOG.debug("[session-mesh] unknown OpenWebBeans", error);
      return false;
    }
  }

  /**
   * Whether the application uses OpenWebBeans. Checks for a BeanManager, because calling
   * OpenWebBeans directly would initialize it.
   */
  private boolean isRunning() throws ReflectiveOperationException {
    return isOnClassPath && (hasBeanManager("javax") || hasBeanManager("jakarta"));
  }

  /** Uses reflection, because ServletContext is in {@code javax} or in {@code jakarta}. */
  private boolean hasBeanManager(String namespace) throws ReflectiveOperationException {
    String name = namespace + ".enterprise.inject.spi.BeanManager";
    Method getContext = Context.class.getMethod("getServletContext");
    Method getAttribute = getContext.getReturnType().getMethod("getAttribute", String.class);
    return getAttribute.invoke(getContext.invoke(context), name) != null;
  }

  private void addCleanUp(List<Runnable> cleanUpSteps) throws ReflectiveOperationException {
    Class<?> webBeansContextClass = loader.loadClass(PACKAGE + "config.WebBeansContext");
    Object instance = webBeansContextClass.getMethod("currentInstance").invoke(null);
    Object service = webBeansContextClass.getMethod("getContextsService").invoke(instance);
    // Avoid the service's public removeThreadLocals(), which also removes the request context.
    ThreadLocal<Object> sessions = threadLocal(service, "sessionContexts");
    ThreadLocal<Object> conversations = threadLocal(service, "conversationContexts");
    Object session = sessions.get();
    if (conversations.get() == null) {
      // Release the conversation as the end of a request would. Otherwise it stays marked as busy.
      Class<?> type = loader.loadClass(PACKAGE + "context.ConversationContext");
      Method release = service.getClass().getMethod("destroyOutdatedConversations", type);
      cleanUpSteps.add(
          () -> {
            if (conversations.get() != null) invoke(release, service, conversations.get());
          });
      cleanUpSteps.add(conversations::remove);
    }
    cleanUpSteps.add(() -> sessions.set(session));
    for (String name : CACHES) {
      Method clear = loader.loadClass(PACKAGE + name).getMethod("removeThreadLocals");
      cleanUpSteps.add(() -> invoke(clear, null));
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

  /**
   * Invokes a cleanup method and only logs a failure, such as one in a bean's PreDestroy method, so
   * that the remaining steps still run.
   */
  private static void invoke(Method method, Object target, Object... arguments) {
    try {
      method.invoke(target, arguments);
    } catch (ReflectiveOperationException error) {
      LOG.error(Problem.SM_TOMCAT_LISTENER.message(), error);
    }
  }
}
