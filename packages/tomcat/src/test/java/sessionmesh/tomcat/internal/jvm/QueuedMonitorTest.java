package sessionmesh.tomcat.internal.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedMonitorTest {
  private final QueuedMonitor lock = new QueuedMonitor();

  @Test
  void lockIsReentrantAndReleasedAfterAnException() {
    assertThrows(NumberFormatException.class, () -> lock.call(() -> Integer.valueOf("none")));
    assertEquals("inner", lock.call(() -> lock.call(() -> "inner")));
  }

  @Test
  void contendingThreadParksAndKeepsItsInterruptFlag() throws Exception {
    FutureTask<Boolean> other =
        new FutureTask<>(
            () -> {
              Thread.currentThread().interrupt();
              return lock.call(Thread::interrupted);
            });
    Thread thread = new Thread(other);
    lock.run(
        () -> {
          thread.start();
          while (thread.getState() != Thread.State.WAITING) Thread.yield();
        });
    assertTrue(other.get());
  }
}
