package sessionmesh.kit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/** Work on a thread of its own, which is interrupted when the test is over. */
public final class Task<T> {
  /** Work without a result. */
  public interface Action {
    void run() throws Exception;
  }

  private final FutureTask<T> future;
  private final Thread thread;

  private Task(Callable<T> work) {
    future = new FutureTask<>(work);
    thread = new Thread(future, "task");
    thread.setDaemon(true);
    thread.start();
    Cleanup.whenOver(this::interrupt);
  }

  public static <T> Task<T> call(Callable<T> work) {
    return new Task<>(work);
  }

  public static Task<Void> run(Action work) {
    return new Task<>(
        () -> {
          work.run();
          return null;
        });
  }

  public T result() throws Exception {
    return future.get(Patience.MS, MILLISECONDS);
  }

  /** A slow machine can hide a fault from this check, but cannot fail it. */
  public void assertWaits(long ms) {
    assertThrows(TimeoutException.class, () -> future.get(ms, MILLISECONDS), "It did not wait");
  }

  /** Returns when the work is in a wait that has a time limit, such as that of a drain. */
  public void awaitSleep() throws Exception {
    Patience.until("it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
  }

  public void interrupt() throws InterruptedException {
    thread.interrupt();
    thread.join(Patience.MS);
  }
}
