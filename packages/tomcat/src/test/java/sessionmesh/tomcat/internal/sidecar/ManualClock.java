package sessionmesh.tomcat.internal.sidecar;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Moves only when a test says so. It overflows after 5 ms, as System.nanoTime may. */
final class ManualClock extends Clock {
  private final AtomicLong monotonic = new AtomicLong(Long.MAX_VALUE - 5_000_000);
  private final AtomicLong wall = new AtomicLong();

  void pass(long ms) {
    monotonic.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    moveWall(ms);
  }

  void moveWall(long ms) {
    wall.addAndGet(ms);
  }

  @Override
  long nanos() {
    return monotonic.get();
  }

  @Override
  long wallMillis() {
    return wall.get();
  }
}
