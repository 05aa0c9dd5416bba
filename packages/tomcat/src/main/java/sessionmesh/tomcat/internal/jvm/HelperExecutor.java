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
 * Runs application code on helper threads, so that a save can stop waiting for it. For example,
 * serializing a Vector takes its monitor, and a thread that is blocked on a monitor can neither
 * time out nor be interrupted.
 */
public final class HelperExecutor {
  /**
   * The pool needs one thread for each saving request, and one for each object that stays locked.
   */
  private static final int THREADS_MAX = 1_000;

  private static final long IDLE_SECONDS = 60;
  private static final long POLL_MS_MAX = 32;

  /** The longest chain of waiting threads that deadlock detection follows. */
  private static final int WAIT_CHAIN_MAX = 16;

  private static final long NO_THREAD = -1;

  /**
   * Maps the id of each thread in {@link HelperTask#await} to the id of the thread it waits for.
   */
  private static final Map<Long, Long> WAITS_FOR = new ConcurrentHashMap<>();

  private static final ThreadLocal<Boolean> INSIDE_TASK = new ThreadLocal<>();

  /**
   * A call of application code that other threads can wait for. Its monitor guards {@code
   * lockOwnerId} and {@code lockOwnerSinceNanos}.
   */
  public static final class HelperTask<T> extends FutureTask<T> {
    private final Supplier<Object> awaitedMonitor;
    private volatile Thread thread;
    private long lockOwnerId = Long.MIN_VALUE;
    private long lockOwnerSinceNanos;

    public HelperTask(Callable<T> call) {
      this(call, () -> null);
    }

    /**
     * Creates a task that can report the monitor on which it is blocked.
     *
     * @param awaitedMonitor returns the object whose monitor the call may be waiting for, or null
     */
    public HelperTask(Callable<T> call, Supplier<Object> awaitedMonitor) {
      super(call);
      this.awaitedMonitor = awaitedMonitor;
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      Boolean wasInsideTask = INSIDE_TASK.get();
      INSIDE_TASK.set(Boolean.TRUE);
      try {
        super.run();
      } finally {
        INSIDE_TASK.set(wasInsideTask);
      }
    }

    /**
     * Waits for the task. There is no limit while the task is running, but the wait ends once the
     * task has been blocked for more than {@code lockTimeoutMs}. It ends at once if the task needs
     * a lock that cannot be released until the calling thread continues.
     *
     * @return false if the wait was given up; true if the task has finished, or the calling thread
     *     is the one that runs it
     */
    public boolean await(long lockTimeoutMs) {
      if (thread == Thread.currentThread()) return true;
      long self = Thread.currentThread().getId();
      long blockedMs = 0;
      try {
        for (long pollMs = 1; !isDoneWithin(pollMs); pollMs = Math.min(2 * pollMs, POLL_MS_MAX)) {
          Thread runner = thread;
          if (runner == null) continue;
          WAITS_FOR.put(self, runner.getId());
          Thread.State state = runner.getState();
          if (state != Thread.State.BLOCKED && state != Thread.State.WAITING) continue;
          long holder = threadAwaitedBy(runner.getId());
          // Check again, because the state just read may belong to the helper's next task.
          if (isDone()) break;
          blockedMs += pollMs;
          boolean isTooLong = Math.max(blockedMs, lockHeldMs(holder)) > lockTimeoutMs;
          if (isTooLong || waitChainReaches(self, holder) || monitorHeldByCaller() != null)
            return false;
        }
        return true;
      } finally {
        WAITS_FOR.remove(self);
      }
    }

    /**
     * Returns the object on whose monitor the task is blocked, if the calling thread holds that
     * monitor. Otherwise returns null.
     */
    public Object monitorHeldByCaller() {
      Object object = awaitedMonitor.get();
      if (object == null || !Thread.holdsLock(object)) return null;
      ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
      LockInfo lock = info == null ? null : info.getLockInfo();
      boolean isAwaited =
          lock != null && lock.getIdentityHashCode() == System.identityHashCode(object);
      return isAwaited ? object : null;
    }

    /** Returns the result of the finished call, or rethrows its exception. */
    public T result() {
      // A FutureTask reports that it is done just before it publishes its result. Wait for that
      // here, because `get` would throw in that moment if this thread is interrupted.
      isDoneWithin(POLL_MS_MAX);
      try {
        return get();
      } catch (ExecutionException error) {
        throw Unchecked.rethrow(error.getCause());
      } catch (InterruptedException error) {
        throw new AssertionError("The task has not finished", error);
      }
    }

    /**
     * Returns for how long {@code holder} has held the lock that blocks this task, counted from
     * when any waiting thread first saw that.
     */
    private synchronized long lockHeldMs(long holder) {
      if (holder != lockOwnerId) lockOwnerSinceNanos = System.nanoTime();
      lockOwnerId = holder;
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lockOwnerSinceNanos);
    }

    /** Waits up to {@code ms} for the task, and preserves the calling thread's interrupt status. */
    private boolean isDoneWithin(long ms) {
      boolean wasInterrupted = Thread.interrupted();
      try {
        get(ms, TimeUnit.MILLISECONDS);
      } catch (InterruptedException error) {
        wasInterrupted = true;
      } catch (ExecutionException | TimeoutException ignored) {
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

  /** Creates a pool of daemon threads that keep no reference to an application. */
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

  /**
   * Creates a thread that does not inherit its creator's InheritableThreadLocals, because it will
   * work for all users. Java 8 has no such constructor, and gets an ordinary thread.
   */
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

  /**
   * Whether the current thread is inside a {@link HelperTask}, so that the manager itself has
   * called the running application code.
   */
  public static boolean isInsideTask() {
    return INSIDE_TASK.get() != null;
  }

  /** Calls application code on the current thread, with {@link #isInsideTask} true meanwhile. */
  public static <T> T runOnCurrentThread(Callable<T> call) {
    HelperTask<T> task = new HelperTask<>(call);
    task.run();
    return task.result();
  }

  /**
   * Calls application code on a new thread, so that it neither sees nor changes the caller's
   * ThreadLocals. Waits for the call to finish, unless it needs a lock that the caller holds.
   */
  public static void runOnNewThread(String name, Runnable call) {
    HelperTask<Void> task = new HelperTask<>(Executors.callable(call, null));
    Thread thread = newThread(task, name);
    thread.setDaemon(true);
    thread.start();
    if (task.await(Long.MAX_VALUE)) task.result();
  }

  /** Starts a task on a helper thread. Returns false if all threads are busy. */
  public boolean tryStart(HelperTask<?> task) {
    try {
      // The monitor pins a virtual thread, so that it keeps its carrier while it holds or awaits
      // the pool's ReentrantLock.
      synchronized (this) {
        pool.execute(task);
      }
    } catch (RejectedExecutionException error) {
      if (!pool.isShutdown()) return false;
      // The application has stopped while a request is still running, so run the task here.
      task.run();
    }
    return true;
  }

  public void close() {
    pool.shutdown();
  }

  private static boolean waitChainReaches(long self, long from) {
    long at = from;
    for (int steps = 0; steps < WAIT_CHAIN_MAX && at != NO_THREAD && at != self; steps++) {
      at = threadAwaitedBy(at);
    }
    return at == self;
  }

  /**
   * Returns the id of the thread that the given thread waits for, or {@code NO_THREAD}. The JVM
   * does not report lock owners for virtual threads.
   */
  private static long threadAwaitedBy(long thread) {
    Long runner = WAITS_FOR.get(thread);
    if (runner != null) return runner;
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread);
    return info == null ? NO_THREAD : info.getLockOwnerId();
  }
}
