package sessionmesh.tomcat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sessionmesh.tomcat.Errands.Errand;
import sessionmesh.tomcat.Errands.Outcome;

@Timeout(60)
class ErrandsTest {
  /** A test that waited for so long would time out. */
  private static final long FOREVER_MS = 600_000;

  private final Errands errands = new Errands("test");
  private final ExecutorService others = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    errands.close();
    others.shutdownNow();
  }

  @Test
  void workIsAwaitedBeyondThePatienceForLocks() {
    Errand<String> errand =
        new Errand<>(
            () -> {
              Thread.sleep(100);
              return "done";
            });
    errands.start(errand);
    assertEquals(Outcome.DONE, errand.await(0));
    assertEquals("done", errand.result());
  }

  @Test
  void aLockOfTheWaitingThreadIsRecognized() {
    Object lock = new Object();
    synchronized (lock) {
      assertEquals(Outcome.OWN_LOCK, needing(lock).await(FOREVER_MS));
    }
  }

  @Test
  void aLockOfAnotherThreadIsAwaitedOnlyForAWhile() throws Exception {
    Object lock = new Object();
    synchronized (lock) {
      assertEquals(Outcome.LOCKED, others.submit(() -> needing(lock).await(50)).get());
    }
  }

  @Test
  void twoThreadsThatNeedEachOthersLocksDoNotDeadlock() throws Exception {
    Object one = new Object();
    Object two = new Object();
    CyclicBarrier both = new CyclicBarrier(2);
    Future<Outcome> other = others.submit(() -> cross(one, two, both));
    List<Outcome> outcomes = Arrays.asList(cross(two, one, both), other.get());
    assertTrue(outcomes.contains(Outcome.LOCKED));
  }

  @Test
  void theWaitingThreadCannotTakeOverFromAHelperThatHoldsAMonitor() {
    Object outer = new Object();
    Object inner = new Object();
    Errand<Object> errand =
        new Errand<>(
            () -> {
              synchronized (outer) {
                synchronized (inner) {
                  return inner;
                }
              }
            });
    synchronized (inner) {
      errands.start(errand);
      assertEquals(Outcome.LOCKED, errand.await(FOREVER_MS));
    }
  }

  @Test
  void aHelperDoesNotInheritTheUserOfTheRequestThatStartsIt() {
    ThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("ada");
    Errand<String> errand = new Errand<>(user::get);
    errands.start(errand);
    errand.await(FOREVER_MS);
    assertNull(errand.result());
  }

  @Test
  void anInterruptNeitherEndsTheWaitNorIsLost() {
    Errand<Object> errand = needing(new Object());
    Thread.currentThread().interrupt();
    assertEquals(Outcome.DONE, errand.await(FOREVER_MS));
    assertNotNull(errand.result());
    assertTrue(Thread.interrupted());
  }

  private Outcome cross(Object held, Object needed, CyclicBarrier both) throws Exception {
    synchronized (held) {
      both.await();
      return needing(needed).await(FOREVER_MS);
    }
  }

  private Errand<Object> needing(Object lock) {
    Errand<Object> errand =
        new Errand<>(
            () -> {
              synchronized (lock) {
                return lock;
              }
            });
    assertTrue(errands.start(errand));
    return errand;
  }
}
