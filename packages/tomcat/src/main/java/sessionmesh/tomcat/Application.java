package sessionmesh.tomcat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLConnection;
import java.util.Locale;
import java.util.Scanner;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.Engine;
import org.apache.catalina.Service;

/** What the manager needs to know of its web application. */
final class Application {
  /** Separates its sessions from those of other applications. It is the same on all Tomcats. */
  final String name;

  final ClassLoader loader;
  private final Context context;

  /** `name` is the option `application`, or empty. */
  Application(Context context, String name) {
    this.context = context;
    String path = context.getPath().isEmpty() ? "/" : context.getPath();
    this.name = name.isEmpty() ? nameOf(context.getParent()) + path : name;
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

  /**
   * Whether a newer version runs beside it, in a parallel deployment. That one gets all requests.
   */
  boolean isSuperseded() {
    for (Container each : context.getParent().findChildren()) {
      Context other = (Context) each;
      boolean isNewer = other.getWebappVersion().compareTo(context.getWebappVersion()) > 0;
      if (isNewer && other.getPath().equals(context.getPath()) && other.getState().isAvailable()) {
        return true;
      }
    }
    return false;
  }
}
