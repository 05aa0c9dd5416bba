package sessionmesh.tomcat.internal.jvm;

/** The application's code expects its own class loader on the thread that calls it. */
public final class ContextClassLoaders {
  private ContextClassLoaders() {}

  /** Sets the current thread's class loader, and returns the one to set back. */
  public static ClassLoader use(ClassLoader loader) {
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    if (outer != loader) Thread.currentThread().setContextClassLoader(loader);
    return outer;
  }
}
