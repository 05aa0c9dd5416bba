package sessionmesh.tomcat.internal.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sessionmesh.tomcat.internal.jvm.HelperExecutor.HelperTask;

@Timeout(60)
class HelperExecutorTest {
  /** A test that waited for so long would time out. */
  private static final long FOREVER_MS = 600_000;

  private final HelperExecutor errands = new HelperExecutor("test");
  private final ExecutorService others = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    errands.close();
    others.shutdownNow();
  }

  @Test
  void lockTimeoutDoesNotApplyToATaskThatIsMerelySlow() {
    HelperTask<String> errand =
        new HelperTask<>(
            () -> {
              Thread.sleep(100);
              return "done";
            });
    errands.tryStart(errand);
    assertTrue(errand.await(0));
    assertEquals("done", errand.result());
  }

  @Test
  void detectsThatATaskNeedsALockHeldByTheWaitingThread() {
    Object lock = new Object();
    synchronized (lock) {
      HelperTask<Object> errand = needing(lock);
      assertFalse(errand.await(FOREVER_MS));
      assertEquals(lock, errand.monitorHeldByCaller());
    }
  }

  @Test
  void waitTimesOutIfATaskNeedsAnotherThreadsLock() throws Exception {
    Object lock = new Object();
    synchronized (lock) {
      assertFalse(others.submit(() -> needing(lock).await(50)).get());
    }
  }

  @Test
  void twoThreadsThatNeedEachOthersLocksDoNotDeadlock() throws Exception {
    Object one = new Object();
    Object two = new Object();
    CyclicBarrier both = new CyclicBarrier(2);
    Future<Boolean> other = others.submit(() -> cross(one, two, both));
    List<Boolean> outcomes = Arrays.asList(cross(two, one, both), other.get());
    assertTrue(outcomes.contains(false));
  }

  @Test
  void workerThreadDoesNotInheritThreadLocals() {
    ThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("ada");
    HelperTask<String> errand = new HelperTask<>(user::get);
    errands.tryStart(errand);
    errand.await(FOREVER_MS);
    Assertions.assertNull(errand.result());
  }

  @Test
  void anInterruptNeitherEndsTheWaitNorIsLost() {
    Object lock = new Object();
    HelperTask<Object> errand = needing(lock);
    Thread.currentThread().interrupt();
    assertTrue(errand.await(FOREVER_MS));
    assertEquals(lock, errand.result());
    assertTrue(Thread.interrupted());
  }

  @Test
  void taskRunsOnTheCallingThreadAfterTheExecutorIsClosed() {
    HelperExecutor closed = new HelperExecutor("closed");
    closed.close();
    HelperExecutor.HelperTask<Thread> errand =
        new HelperExecutor.HelperTask<>(Thread::currentThread);
    assertTrue(closed.tryStart(errand) && errand.isDone());
    assertSame(Thread.currentThread(), errand.result());
    assertFalse(HelperExecutor.isInsideTask());
  }

  @Test
  void workerThreadDoesNotRetainTheWebappClassLoader() {
    HelperTask<ClassLoader> errand =
        new HelperTask<>(() -> Thread.currentThread().getContextClassLoader());
    ClassLoader outer = ContextClassLoaders.swap(new ClassLoader() {});
    errands.tryStart(errand);
    ContextClassLoaders.swap(outer);
    assertSame(HelperExecutor.class.getClassLoader(), errand.result());
  }

  private boolean cross(Object held, Object needed, CyclicBarrier both) throws Exception {
    synchronized (held) {
      both.await();
      return needing(needed).await(FOREVER_MS);
    }
  }

  private HelperTask<Object> needing(Object lock) {
    HelperTask<Object> errand =
        new HelperTask<>(
            () -> {
              synchronized (lock) {
                return lock;
              }
            },
            () -> lock);
    assertTrue(errands.tryStart(errand));
    return errand;
  }
}
