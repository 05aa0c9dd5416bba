package sessionmesh.tomcat.internal.jvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;

/**
 * Blocking calls that an interrupt does not fail, because it fails no call of a plain Tomcat's
 * session either. They keep the thread's interrupt status.
 */
public final class Uninterruptibly {
  /** A use of a socket that may be repeated. */
  public interface SocketCall<T> {
    T call() throws IOException;
  }

  private Uninterruptibly() {}

  /**
   * Makes a call on a socket. An interrupt closes the socket of a virtual thread, so an earlier
   * interrupt is hidden meanwhile. After an interrupt during the call, a platform thread repeats
   * the call, out of the reach of further interrupts.
   */
  public static <T> T call(SocketCall<T> call) throws IOException {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return call.call();
    } catch (SocketException error) {
      if (!Thread.currentThread().isInterrupted()) throw error;
      return callOnPlatformThread(call);
    } finally {
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** Sleeps despite an earlier interrupt. A new interrupt only shortens the sleep. */
  public static void sleep(long ms) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      wasInterrupted = true;
    }
    if (wasInterrupted) Thread.currentThread().interrupt();
  }

  private static <T> T callOnPlatformThread(SocketCall<T> call) throws IOException {
    try {
      return CarrierThreadLimiter.callOnPlatformThread(
          () -> {
            try {
              return call.call();
            } catch (IOException error) {
              throw new UncheckedIOException(error);
            }
          });
    } catch (UncheckedIOException error) {
      throw error.getCause();
    }
  }
}
