package sessionmesh.tomcat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the application's code on other threads, so that a save can stop waiting for it. Serializing
 * a Vector takes its monitor, and a thread that waits for a monitor cannot be called back.
 */
final class Errands {
  /** One for each request that is saving, and one for each object that stays locked. */
  private static final int THREADS_MAX = 1_000;

  private static final long IDLE_SECONDS = 60;
  private static final long POLL_MS_MAX = 32;

  /** How many threads a search for a deadlock follows. */
  private static final int CHAIN_MAX = 16;

  private static final long NOBODY = -1;

  /** Which thread waits for the errand of which other, by their ids. */
  private static final Map<Long, Long> WAITING = new ConcurrentHashMap<>();

  private static final ThreadLocal<Boolean> INSIDE = new ThreadLocal<>();

  /** How a wait ended. */
  enum Outcome {
    DONE,
    /** The errand needs a lock that the waiting thread holds. */
    OWN_LOCK,
    /** It needs a lock that another thread holds for too long, or cannot release. */
    LOCKED
  }

  /** A call of the application's code that other threads can wait for. */
  static final class Errand<T> extends FutureTask<T> {
    private volatile Thread thread;
    private long owner = Long.MIN_VALUE;
    private long ownerSinceNanos;

    Errand(Callable<T> call) {
      super(call);
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      Boolean outer = INSIDE.get();
      INSIDE.set(Boolean.TRUE);
      try {
        super.run();
      } finally {
        INSIDE.set(outer);
      }
    }

    /** Waits for as long as it works, but at most `patienceMs` for locks. */
    Outcome await(long patienceMs) {
      if (thread == Thread.currentThread()) return Outcome.DONE;
      long self = Thread.currentThread().getId();
      long lockedMs = 0;
      try {
        for (long pollMs = 1; !isDoneWithin(pollMs); pollMs = Math.min(2 * pollMs, POLL_MS_MAX)) {
          Thread runner = thread;
          if (runner == null) continue;
          WAITING.put(self, runner.getId());
          Thread.State state = runner.getState();
          if (state != Thread.State.BLOCKED && state != Thread.State.WAITING) continue;
          long holder = awaitedBy(runner.getId());
          // The thread may have gone on to another errand.
          if (isDone()) break;
          if (holder == self) {
            // The waiting thread would need the runner's monitors to do the errand itself.
            boolean isBare = LockGuard.monitorsOf(Collections.singletonList(runner)).isEmpty();
            return isBare ? Outcome.OWN_LOCK : Outcome.LOCKED;
          }
          lockedMs += pollMs;
          boolean isTooLong = Math.max(lockedMs, heldMs(holder)) > patienceMs;
          if (isTooLong || leadsTo(self, holder)) return Outcome.LOCKED;
        }
        return Outcome.DONE;
      } finally {
        WAITING.remove(self);
      }
    }

    /** Returns or throws what the finished call did. */
    T result() {
      // This waits out the last step of the call, in which `get` could be interrupted.
      isDoneWithin(POLL_MS_MAX);
      try {
        return get();
      } catch (ExecutionException error) {
        throw MeshValve.unchanged(error.getCause());
      } catch (InterruptedException error) {
        throw new AssertionError("The errand has not finished", error);
      }
    }

    /** For how long all who waited have seen this thread hold the lock. */
    private synchronized long heldMs(long holder) {
      if (holder != owner) ownerSinceNanos = System.nanoTime();
      owner = holder;
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ownerSinceNanos);
    }

    /** An interrupt of the application's thread is kept for the application. */
    private boolean isDoneWithin(long ms) {
      boolean wasInterrupted = Thread.interrupted();
      try {
        get(ms, TimeUnit.MILLISECONDS);
      } catch (InterruptedException error) {
        wasInterrupted = true;
      } catch (ExecutionException | TimeoutException seenBelow) {
        return isDone();
      } finally {
        if (wasInterrupted) Thread.currentThread().interrupt();
      }
      return isDone();
    }
  }

  private final ThreadPoolExecutor pool;

  Errands(String name) {
    pool =
        new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> {
              Thread thread = newThread(task, name);
              thread.setDaemon(true);
              thread.setContextClassLoader(Errands.class.getClassLoader());
              return thread;
            });
  }

  /** It serves all users, so it must not inherit the ThreadLocals of the one that starts it. */
  private static Thread newThread(Runnable task, String name) {
    try {
      return Thread.class
          .getConstructor(
              ThreadGroup.class, Runnable.class, String.class, long.class, boolean.class)
          .newInstance(null, task, name, 0L, false);
    } catch (ReflectiveOperationException onJava8) {
      return new Thread(task, name);
    }
  }

  /** Whether the manager has called the code that this thread is running. */
  static boolean isInside() {
    return INSIDE.get() != null;
  }

  /** Calls the application's code on this thread. */
  static <T> T runHere(Callable<T> call) {
    Errand<T> errand = new Errand<>(call);
    errand.run();
    return errand.result();
  }

  /** False if all threads are taken. */
  boolean start(Errand<?> errand) {
    try {
      pool.execute(errand);
    } catch (RejectedExecutionException error) {
      if (!pool.isShutdown()) return false;
      // A request has outlasted its application.
      errand.run();
    }
    return true;
  }

  void close() {
    pool.shutdown();
  }

  private static boolean leadsTo(long self, long from) {
    long at = from;
    for (int steps = 0; steps < CHAIN_MAX && at != NOBODY && at != self; steps++) {
      at = awaitedBy(at);
    }
    return at == self;
  }

  /** The thread that this one waits for. The JVM does not say that of virtual threads. */
  private static long awaitedBy(long thread) {
    Long runner = WAITING.get(thread);
    if (runner != null) return runner;
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread);
    return info == null ? NOBODY : info.getLockOwnerId();
  }
}
