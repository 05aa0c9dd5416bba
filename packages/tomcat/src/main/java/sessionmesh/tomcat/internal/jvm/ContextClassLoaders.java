package sessionmesh.tomcat.internal.jvm;

/** Switches the context class loader, because application code expects its own on the thread. */
public final class ContextClassLoaders {
  private ContextClassLoaders() {}

  /** Sets the current thread's context class loader, and returns the previous one. */
  public static ClassLoader swap(ClassLoader loader) {
    ClassLoader previous = Thread.currentThread().getContextClassLoader();
    if (previous != loader) Thread.currentThread().setContextClassLoader(loader);
    return previous;
  }
}
