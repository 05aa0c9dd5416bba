package sessionmesh.tomcat.internal.container;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Scanner;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Engine;
import org.apache.catalina.Service;

/** What the manager needs to know of its web application. */
public final class Application {

  /** Separates its sessions from those of other applications. It is the same on all Tomcats. */
  public final String name;

  /** What follows ## in its name, in a parallel deployment. */
  public final String version;

  public final OpenWebBeans openWebBeans;
  public final ClassLoader loader;
  public final Context context;
  private final Predicate<Context> usesMesh;

  /** `name` is the option `application`, or empty. */
  public Application(Context context, String name, Predicate<Context> usesMesh) {
    this.context = context;
    this.usesMesh = usesMesh;
    this.name = nameOf(context, name);
    version = context.getWebappVersion();
    loader = context.getLoader().getClassLoader();
    openWebBeans = new OpenWebBeans(context, loader);
  }

  /** An application has its name before it has a class loader. */
  public static String nameOf(Context context, String option) {
    String path = context.getPath().isEmpty() ? "/" : context.getPath();
    return option.isEmpty() ? nameOf(context.getParent()) + path : option;
  }

  /**
   * The name of this whole Tomcat, or empty. It is no option of the Manager, because an
   * application's own context file replaces that, and an undeploy deletes such a file.
   */
  public static String instance() {
    return System.getProperty("sessionMeshInstance", "").trim();
  }

  /** Names a Host or an Engine among those of all Tomcats. */
  public static String nameOf(Container container) {
    String instance = instance();
    return (instance.isEmpty() ? "" : instance + "@") + localNameOf(container);
  }

  /** Names it within this Tomcat. The default host of the first Service has the empty name. */
  public static String localNameOf(Container container) {
    if (container instanceof Engine) return container.getName() + "@";
    String host = container.getName().toLowerCase(Locale.ROOT);
    if (!(container.getParent() instanceof Engine)) return host;
    Engine engine = (Engine) container.getParent();
    Service service = engine.getService();
    boolean hasServer = service != null && service.getServer() != null;
    String prefix =
        hasServer && service.getServer().findServices()[0] != service ? localNameOf(engine) : "";
    return host.equalsIgnoreCase(engine.getDefaultHost()) ? prefix : prefix + host;
  }

  /** Whether its own context.xml names a Manager. If not, it got the one for all applications. */
  public boolean namesManager() {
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
  public byte[] versionField() {
    return version.isEmpty() ? null : version.getBytes(StandardCharsets.UTF_8);
  }

  public static String versionIn(byte[] field) {
    return field == null ? "" : new String(field, StandardCharsets.UTF_8);
  }

  /** This version and those that run beside it, in Tomcat's order: the newest is the last. */
  public SortedSet<String> versions() {
    SortedSet<String> versions = new TreeSet<>();
    versions.add(version);
    for (Container each : context.getParent().findChildren()) {
      Context other = (Context) each;
      if (other == context || !other.getPath().equals(context.getPath())) continue;
      boolean isRunning = other.getState().isAvailable() || other.getPaused();
      if (isRunning && usesMesh.test(other)) {
        versions.add(other.getWebappVersion());
      }
    }
    return versions;
  }

  /** A session stays with the version that made it. If that is not here, the newest takes over. */
  public boolean serves(String madeBy, SortedSet<String> versions) {
    return version.equals(versions.contains(madeBy) ? madeBy : versions.last());
  }

  public boolean serves(String madeBy) {
    return madeBy.equals(version) || serves(madeBy, versions());
  }
}
