package sessionmesh.tomcat.internal.drain;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** An immutable point in time on the monotonic clock. It serves as a deadline or a timestamp. */
final class Deadline {
  private static final long POLL_INTERVAL_MS = 25;

  private final long atNanos;

  private Deadline(long atNanos) {
    this.atNanos = atNanos;
  }

  static Deadline afterMs(long ms) {
    return new Deadline(System.nanoTime()).plus(ms);
  }

  Deadline plus(long ms) {
    return new Deadline(atNanos + TimeUnit.MILLISECONDS.toNanos(ms));
  }

  long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
  }

  boolean hasPassed() {
    return System.nanoTime() - atNanos >= 0;
  }

  void await() {
    await(() -> false);
  }

  /**
   * Polls until the condition holds. Returns false if this deadline or an interrupt comes first.
   */
  boolean await(BooleanSupplier condition) {
    try {
      while (!condition.getAsBoolean()) {
        if (hasPassed()) return false;
        Thread.sleep(POLL_INTERVAL_MS);
      }
      return true;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
