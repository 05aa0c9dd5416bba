package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.lang.reflect.Field;
import java.util.ConcurrentModificationException;
import java.util.Map;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.catalina.LifecycleListener;
import org.apache.catalina.startup.HostConfig;

/**
 * The files whose change makes Tomcat redeploy or reload an application, such as {@code
 * context.xml} and {@code web.xml}. Only the Host's deployer knows them, in private fields.
 */
final class WatchedFiles {
  private WatchedFiles() {}

  /** Whether Tomcat looks for changes of the application at all. */
  static boolean areWatched(Context context) {
    Host host = (Host) context.getParent();
    return host != null
        && host.getAutoDeploy()
        && (host.getBackgroundProcessorDelay() > 0
            || host.getParent().getBackgroundProcessorDelay() > 0)
        && WatchedWar.isManaged(host, context.getName());
  }

  /** Compares the files with the times that the deployer has noted, as its next look will. */
  static boolean haveChanged(Context context) {
    Host host = (Host) context.getParent();
    if (host == null || !areWatched(context)) return false;
    for (LifecycleListener each : host.findLifecycleListeners()) {
      if (each instanceof HostConfig && haveChanged((HostConfig) each, context.getName()))
        return true;
    }
    return false;
  }

  private static boolean haveChanged(HostConfig deployer, String name) {
    try {
      Object noted = mapOf(HostConfig.class, deployer, "deployed").get(name);
      return noted != null
          && (differ(mapOf(noted.getClass(), noted, "redeployResources"), true)
              || differ(mapOf(noted.getClass(), noted, "reloadResources"), false));
    } catch (ConcurrentModificationException deployerIsAtWork) {
      return true;
    } catch (ReflectiveOperationException | RuntimeException otherTomcat) {
      // WatchedWar needs no private field, and still notices a new WAR.
      return false;
    }
  }

  private static boolean differ(Map<?, ?> times, boolean ignoresDirectories) {
    for (Map.Entry<?, ?> each : times.entrySet()) {
      File file = new File((String) each.getKey());
      boolean isIgnored = ignoresDirectories && file.isDirectory();
      if (!isIgnored && file.lastModified() != (Long) each.getValue()) return true;
    }
    return false;
  }

  private static Map<?, ?> mapOf(Class<?> type, Object owner, String name)
      throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return (Map<?, ?>) field.get(owner);
  }
}
