package sessionmesh.tomcat.internal.jvm;

/** Passes on a checked exception that a method cannot declare. */
public final class Unchecked {
  private Unchecked() {}

  /**
   * Throws any exception without declaring it. For example, callers cannot declare {@code
   * ServletException}, because its package differs between Tomcat 9 and 10.
   */
  @SuppressWarnings("unchecked") // reason: the compiler shall not know which exception it is
  public static <T extends Throwable> RuntimeException rethrow(Throwable error) throws T {
    throw (T) error;
  }
}
