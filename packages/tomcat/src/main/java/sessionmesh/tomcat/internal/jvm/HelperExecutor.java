package sessionmesh.tomcat.internal.jvm;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs the application's code on other threads, so that a save can stop waiting for it. Serializing
 * a Vector takes its monitor, and a thread that waits for a monitor cannot be called back.
 */
public final class HelperExecutor {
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

  /** A call of the application's code that other threads can wait for. */
  public static final class HelperTask<T> extends FutureTask<T> {
    private final Supplier<Object> wanted;
    private volatile Thread thread;
    private long owner = Long.MIN_VALUE;
    private long ownerSinceNanos;

    public HelperTask(Callable<T> call) {
      this(call, () -> null);
    }

    /** `wanted` gives the object whose monitor the call may be waiting for, or null. */
    public HelperTask(Callable<T> call, Supplier<Object> wanted) {
      super(call);
      this.wanted = wanted;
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

    /**
     * Waits for as long as it works, but at most `patienceMs` for locks, and not for those that
     * cannot be released before this thread goes on. Returns whether it has finished.
     */
    public boolean await(long patienceMs) {
      if (thread == Thread.currentThread()) return true;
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
          lockedMs += pollMs;
          boolean isTooLong = Math.max(lockedMs, heldMs(holder)) > patienceMs;
          if (isTooLong || leadsTo(self, holder) || ownLock() != null) return false;
        }
        return true;
      } finally {
        WAITING.remove(self);
      }
    }

    /** The object for which it waits, if the calling thread has locked that; else null. */
    public Object ownLock() {
      Object object = wanted.get();
      if (object == null || !Thread.holdsLock(object)) return null;
      ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
      LockInfo lock = info == null ? null : info.getLockInfo();
      boolean isAwaited =
          lock != null && lock.getIdentityHashCode() == System.identityHashCode(object);
      return isAwaited ? object : null;
    }

    /** Returns or throws what the finished call did. */
    public T result() {
      // This waits out the last step of the call, in which `get` could be interrupted.
      isDoneWithin(POLL_MS_MAX);
      try {
        return get();
      } catch (ExecutionException error) {
        throw Unchecked.rethrow(error.getCause());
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

  public HelperExecutor(String name) {
    pool = newPool(name, THREADS_MAX);
  }

  static ThreadPoolExecutor newPool(String name, int threadsMax) {
    return new ThreadPoolExecutor(
        0,
        threadsMax,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        task -> {
          Thread thread = newThread(task, name);
          thread.setDaemon(true);
          thread.setContextClassLoader(HelperExecutor.class.getClassLoader());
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
  public static boolean isInside() {
    return INSIDE.get() != null;
  }

  /** Calls the application's code on this thread. */
  public static <T> T runHere(Callable<T> call) {
    HelperTask<T> errand = new HelperTask<>(call);
    errand.run();
    return errand.result();
  }

  /**
   * Calls the application's code on a new thread, so that it neither finds nor leaves anything in a
   * ThreadLocal. Waits for it, unless it needs a lock that the caller holds.
   */
  public static void runAlone(String name, Runnable call) {
    HelperTask<Void> errand = new HelperTask<>(Executors.callable(call, null));
    Thread thread = newThread(errand, name);
    thread.setDaemon(true);
    thread.start();
    if (errand.await(Long.MAX_VALUE)) errand.result();
  }

  /** False if all threads are taken. */
  public boolean start(HelperTask<?> errand) {
    try {
      // The pool has a ReentrantLock, for which a virtual thread must not give up its carrier.
      synchronized (this) {
        pool.execute(errand);
      }
    } catch (RejectedExecutionException error) {
      if (!pool.isShutdown()) return false;
      // A request has outlasted its application.
      errand.run();
    }
    return true;
  }

  public void close() {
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
