package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Starts the {@link Keeper} in a Tomcat that deploys no application while it runs, or whose
 * Managers are to change while it runs. The command loads this class alone, as a Java agent, so it
 * can use only the JDK.
 */
public final class KeeperAgent extends URLClassLoader {
  private KeeperAgent(URL[] path, ClassLoader tomcat) {
    super(path, tomcat);
  }

  /** Prefers the command's classes, because Tomcat's {@code lib} may have our jar already. */
  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("sessionmesh.")) return super.loadClass(name, resolve);
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }

  /** The folder has {@code keeper.jar} and {@code keeper.properties}. */
  @SuppressWarnings("PMD.CloseResource") // reason: the keeper's thread goes on using the loader
  public static void agentmain(String folder, Instrumentation jvm)
      throws IOException, JMException, ReflectiveOperationException {
    // This class's jar stays on the class path, where applications may look for manifests.
    new File(new File(folder).getParentFile(), "session-mesh-agent.jar").deleteOnExit();
    URL[] path = {new File(folder).toURI().toURL(), new File(folder, "keeper.jar").toURI().toURL()};
    ClassLoader loader = new KeeperAgent(path, findServer().getClass().getClassLoader());
    loader
        .loadClass("sessionmesh.tomcat.internal.release.Keeper")
        .getConstructor(Instrumentation.class)
        .newInstance(jvm);
  }

  /** Public, because the keeper has another class loader. */
  public static Object findServer() throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName name : beans.queryNames(new ObjectName("*:type=Server"), null)) {
      if (beans.getMBeanInfo(name).getClassName().startsWith("org.apache.")) {
        return beans.getAttribute(name, "managedResource");
      }
    }
    throw new JMException("Tomcat has registered no MBean for its Server");
  }
}
