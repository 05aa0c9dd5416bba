package sessionmesh.tomcat.internal.release;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.Wrapper;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardWrapper;

/**
 * Finds out which {@code load-on-startup} servlets have started. If one fails, Tomcat only logs
 * that, and counts its application as started.
 */
final class StartupServlets {
  private StartupServlets() {}

  /** Maps each servlet's name to whether it has started. Empty unless the application runs. */
  static Map<String, Boolean> of(Context context) {
    if (context.getState() != LifecycleState.STARTED || failsWithItsServlets(context))
      return Collections.emptyMap();
    Map<String, Boolean> servlets = new TreeMap<>();
    Arrays.stream(context.findChildren())
        .map(Wrapper.class::cast)
        .filter(each -> each.getLoadOnStartup() >= 0)
        .forEach(each -> servlets.put(each.getName(), hasStarted(each)));
    // A stop that has begun meanwhile unloads them.
    return context.getState() == LifecycleState.STARTED ? servlets : Collections.emptyMap();
  }

  /**
   * True in Spring Boot, whose servlets would look failed because it loads them after the start.
   */
  private static boolean failsWithItsServlets(Context context) {
    return context instanceof StandardContext
        && Boolean.TRUE.equals(((StandardContext) context).getFailCtxIfServletStartFails());
  }

  /**
   * Tomcat keeps a servlet that it has created only if {@code init} succeeds. But it always keeps
   * an instance that the application has registered, as Spring's initializers do, and no public
   * method tells whether that one has started.
   */
  static boolean hasStarted(Wrapper wrapper) {
    try {
      // The method's type is in javax or in jakarta, and one jar serves both.
      if (Wrapper.class.getMethod("getServlet").invoke(wrapper) == null) return false;
      Field isInitialized = StandardWrapper.class.getDeclaredField("instanceInitialized");
      isInitialized.setAccessible(true);
      return isInitialized.getBoolean(wrapper);
    } catch (ReflectiveOperationException | RuntimeException unknown) {
      return true;
    }
  }
}
