package sessionmesh.kit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;

/** Holds a thread at a known point, so that a test decides the order of events. */
public final class Gate {
  private final CountDownLatch arrived = new CountDownLatch(1);
  private final CountDownLatch opened = new CountDownLatch(1);

  public Gate() {
    Cleanup.first(this::open);
  }

  /** Blocks until the gate is open. */
  public void pass() {
    arrived.countDown();
    try {
      opened.await();
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  public void awaitArrival() throws InterruptedException {
    assertTrue(arrived.await(Patience.MS, MILLISECONDS), "Nothing arrived at the gate");
  }

  public void open() {
    opened.countDown();
  }
}
