package sessionmesh.tomcat.internal.live;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.apache.catalina.Context;

/** The class loader of Tomcat's {@code lib}, which lists its jars only at Tomcat's start. */
final class CommonLoader {
  private static final String MANAGER = "sessionmesh.tomcat.MeshManager";

  private final ClassLoader loader = Context.class.getClassLoader();
  private final Instrumentation jvm;

  CommonLoader(Instrumentation jvm) {
    this.jvm = jvm;
  }

  /** Returns null if the loader has no such class. */
  Class<?> find(String name) {
    try {
      return loader.loadClass(name);
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }

  /** Returns the version of our jar in this loader, or null if it has none. */
  String jarVersion() {
    Class<?> manager = find(MANAGER);
    return manager == null ? null : String.valueOf(manager.getPackage().getImplementationVersion());
  }

  boolean takesJars() {
    return loader instanceof URLClassLoader;
  }

  /** Does nothing if the loader has our jar already. */
  void add(File jar) throws ReflectiveOperationException, IOException {
    if (jarVersion() != null) return;
    // A loader never tries a jar again that it could not open.
    if (!jar.canRead()) throw new IOException("Tomcat cannot read " + jar);
    openJavaNet();
    Method addUrl = URLClassLoader.class.getDeclaredMethod("addURL", URL.class);
    addUrl.setAccessible(true);
    addUrl.invoke(loader, jar.getCanonicalFile().toURI().toURL());
  }

  /**
   * Opens the package to this class's loader only. By reflection, because Java 8 has no modules.
   */
  private void openJavaNet() throws ReflectiveOperationException {
    for (Method each : Instrumentation.class.getMethods()) {
      if (!"redefineModule".equals(each.getName())) continue;
      Method moduleOf = Class.class.getMethod("getModule");
      Set<Object> own = Collections.singleton(moduleOf.invoke(CommonLoader.class));
      Set<Object> none = Collections.emptySet();
      Map<Object, Object> empty = Collections.emptyMap();
      Object opens = Collections.singletonMap("java.net", own);
      each.invoke(jvm, moduleOf.invoke(URL.class), none, empty, opens, none, empty);
    }
  }
}
