package sessionmesh.tomcat.internal.jvm;

/** Switches the context class loader, because application code expects its own on the thread. */
public final class ContextClassLoaders {
  private ContextClassLoaders() {}

  /** Sets the current thread's context class loader, and returns the previous one. */
  public static ClassLoader use(ClassLoader loader) {
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    if (outer != loader) Thread.currentThread().setContextClassLoader(loader);
    return outer;
  }
}
