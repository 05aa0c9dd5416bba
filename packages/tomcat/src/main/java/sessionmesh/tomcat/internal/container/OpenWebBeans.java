package sessionmesh.tomcat.internal.container;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.jvm.Loaders;

/**
 * OpenWebBeans keeps the beans that a listener has used in ThreadLocals. If the request becomes
 * asynchronous, they stay there for the thread's next user.
 */
public final class OpenWebBeans {
  private static final String PACKAGE = "org.apache.webbeans.";
  private static final String[] CONTEXTS = {"sessionContexts", "conversationContexts"};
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
    ClassLoader outer = Loaders.use(loader);
    try {
      if (isRunning()) addCleanUp(steps);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError error) {
      LogFactory.getLog(OpenWebBeans.class).debug("[session-mesh] unknown OpenWebBeans", error);
      return false;
    } finally {
      Loaders.use(outer);
    }
    try {
      call.run();
    } finally {
      steps.forEach(Runnable::run);
    }
    return true;
  }

  /** In an application that does not use it, asking OpenWebBeans itself would set it up. */
  private boolean isRunning() {
    return isOnClassPath && (hasBeanManager("javax") || hasBeanManager("jakarta"));
  }

  private boolean hasBeanManager(String namespace) {
    String name = namespace + ".enterprise.inject.spi.BeanManager";
    return context.getServletContext().getAttribute(name) != null;
  }

  private void addCleanUp(List<Runnable> steps) throws ReflectiveOperationException {
    Class<?> root = loader.loadClass(PACKAGE + "config.WebBeansContext");
    Object instance = root.getMethod("currentInstance").invoke(null);
    Object service = root.getMethod("getContextsService").invoke(instance);
    // Its public removeThreadLocals would take the request's context away too.
    for (String name : CONTEXTS) {
      Field field =
          loader.loadClass(PACKAGE + "web.context.WebContextsService").getDeclaredField(name);
      field.setAccessible(true);
      steps.add(resetOf((ThreadLocal<?>) field.get(service)));
    }
    for (String name : CACHES) {
      Method clear = loader.loadClass(PACKAGE + name).getMethod("removeThreadLocals");
      steps.add(() -> invoke(clear));
    }
  }

  private static <T> Runnable resetOf(ThreadLocal<T> local) {
    T value = local.get();
    return () -> local.set(value);
  }

  private static void invoke(Method method) {
    try {
      method.invoke(null);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
