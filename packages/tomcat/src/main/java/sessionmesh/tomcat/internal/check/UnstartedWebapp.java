package sessionmesh.tomcat.internal.check;

import java.io.File;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.loader.ParallelWebappClassLoader;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.webresources.StandardRoot;
import org.apache.tomcat.util.modeler.Registry;

/** Loads the classes of a web application without starting it. */
public final class UnstartedWebapp {
  private UnstartedWebapp() {}

  /**
   * Creates a Context that is never started.
   *
   * @param base the directory CATALINA_BASE
   * @param directory the directory with the unpacked WAR
   */
  public static Context contextOf(File base, String name, String directory) {
    Registry.disableRegistry();
    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(base.getPath());
    Context context = new StandardContext();
    context.setPath("/" + name);
    context.setDocBase(directory);
    tomcat.getHost().addChild(context);
    return context;
  }

  /** Creates Tomcat's own kind of class loader, so that classes resolve as they would in Tomcat. */
  public static ClassLoader loaderOf(Context context) throws LifecycleException {
    context.setResources(new StandardRoot(context));
    context.getResources().start();
    ParallelWebappClassLoader loader =
        new ParallelWebappClassLoader(ClassLoader.getSystemClassLoader());
    loader.setResources(context.getResources());
    loader.start();
    return loader;
  }
}
