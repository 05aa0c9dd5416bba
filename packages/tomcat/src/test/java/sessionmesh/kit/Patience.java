package sessionmesh.kit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;

/** How tests wait. A wait ends with its event, and only a failing test reaches the limit. */
public final class Patience {
  /** The property shortens it for PIT, where most tests are meant to fail. */
  public static final int MS = Integer.getInteger("patienceMs", 60_000);

  /** For a setting whose time must not run out in a test. */
  public static final int FOREVER_MS = 600_000;

  private Patience() {}

  public static void until(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertTrue(msSince(start) < MS, "Waited in vain until " + what);
      Thread.sleep(5);
    }
  }

  public static void untilEquals(Object expected, Callable<?> actual) throws Exception {
    long start = System.nanoTime();
    for (Object now = actual.call(); !expected.equals(now); now = actual.call()) {
      if (msSince(start) >= MS) assertEquals(expected, now);
      Thread.sleep(5);
    }
  }

  public static long msSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }
}
