package sessionmesh.tomcat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Scanner;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Engine;
import org.apache.catalina.Service;

/** What the manager needs to know of its web application. */
final class Application {
  /** The field of a session that names the version that made it. Absent for the empty version. */
  static final String VERSION = "v";

  /** Separates its sessions from those of other applications. It is the same on all Tomcats. */
  final String name;

  /** What follows ## in its name, in a parallel deployment. */
  final String version;

  final ClassLoader loader;
  private final Context context;

  /** `name` is the option `application`, or empty. */
  Application(Context context, String name) {
    this.context = context;
    String path = context.getPath().isEmpty() ? "/" : context.getPath();
    this.name = name.isEmpty() ? nameOf(context.getParent()) + path : name;
    version = context.getWebappVersion();
    loader = context.getLoader().getClassLoader();
  }

  /** Names a Host or an Engine. The default host of the first Service has the empty name. */
  static String nameOf(Container container) {
    if (container instanceof Engine) return container.getName() + "@";
    String host = container.getName().toLowerCase(Locale.ROOT);
    if (!(container.getParent() instanceof Engine)) return host;
    Engine engine = (Engine) container.getParent();
    Service service = engine.getService();
    boolean hasServer = service != null && service.getServer() != null;
    String prefix =
        hasServer && service.getServer().findServices()[0] != service ? nameOf(engine) : "";
    return host.equalsIgnoreCase(engine.getDefaultHost()) ? prefix : prefix + host;
  }

  /** Sets the current thread's class loader, and returns the one to set back. */
  static ClassLoader useLoader(ClassLoader loader) {
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    if (outer != loader) Thread.currentThread().setContextClassLoader(loader);
    return outer;
  }

  /** Whether its own context.xml names a Manager. If not, it got the one for all applications. */
  boolean namesManager() {
    if (context.getConfigFile() == null) return false;
    try {
      URLConnection connection = context.getConfigFile().openConnection();
      // A cached connection would keep the application's archive open.
      connection.setUseCaches(false);
      try (InputStream in = connection.getInputStream()) {
        Scanner all = new Scanner(in, "UTF-8").useDelimiter("\\A");
        return all.hasNext() && all.next().replaceAll("(?s)<!--.*?-->", "").contains("<Manager");
      }
    } catch (IOException unreadable) {
      // Tomcat has reported that, and has taken no Manager from it.
      return false;
    }
  }

  /** Null for the empty version. */
  byte[] versionField() {
    return version.isEmpty() ? null : version.getBytes(StandardCharsets.UTF_8);
  }

  static String versionIn(byte[] field) {
    return field == null ? "" : new String(field, StandardCharsets.UTF_8);
  }

  /** This version and those that run beside it, in Tomcat's order: the newest is the last. */
  SortedSet<String> versions() {
    SortedSet<String> versions = new TreeSet<>();
    versions.add(version);
    for (Container each : context.getParent().findChildren()) {
      Context other = (Context) each;
      if (other == context || !other.getPath().equals(context.getPath())) continue;
      boolean isRunning = other.getState().isAvailable() || other.getPaused();
      if (isRunning && other.getManager() instanceof MeshManager) {
        versions.add(other.getWebappVersion());
      }
    }
    return versions;
  }

  /** A session stays with the version that made it. If that is not here, the newest takes over. */
  boolean serves(String madeBy, SortedSet<String> versions) {
    return version.equals(versions.contains(madeBy) ? madeBy : versions.last());
  }

  boolean serves(SyncedSession session) {
    String madeBy = session.madeBy();
    return madeBy.equals(version) || serves(madeBy, versions());
  }
}
