package sessionmesh.tomcat.internal.jvm;

import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps virtual threads that wait for the sidecar from occupying all carrier threads.
 *
 * <p>Before Java 24, a virtual thread is pinned to its carrier while it holds a monitor (JEP 491).
 * The scheduler adds a carrier for a pinned thread that is in {@code Object.wait}, but not for one
 * that reads a socket (JEP 444). So a platform thread makes the blocking call, while the virtual
 * thread waits in {@code Object.wait}.
 */
public final class CarrierThreadLimiter {
  private static final int FIRST_JAVA_WITHOUT_PINNING = 24;

  /** {@code Thread.isVirtual}, or null if no thread of this JVM is ever pinned by a monitor. */
  private static final Method IS_VIRTUAL = findIsVirtual();

  /**
   * The platform threads that make the calls. The pool needs no limit: each of its threads serves
   * one pinned virtual thread, which the scheduler's {@code maxPoolSize} bounds, or one interrupted
   * call that already had a connection to the sidecar.
   */
  private static final Executor POOL =
      HelperExecutor.newPool("session-mesh caller", Integer.MAX_VALUE);

  private CarrierThreadLimiter() {}

  /**
   * Makes a blocking call, on a platform thread if the caller is a virtual thread that can be
   * pinned.
   */
  public static <T> T callBlocking(Supplier<T> blocking) {
    return canBePinned() ? callOnPlatformThread(blocking) : blocking.get();
  }

  /** Makes a blocking call on a thread that an interrupt of the caller does not reach. */
  static <T> T callOnPlatformThread(Supplier<T> blocking) {
    return new Call<>(blocking).await();
  }

  private static final class Call<T> implements Runnable {
    private final Supplier<T> blocking;
    private boolean isDone;
    private T result;
    private Throwable failure;

    Call(Supplier<T> blocking) {
      this.blocking = blocking;
    }

    @Override
    public void run() {
      try {
        result = blocking.get();
      } catch (RuntimeException | Error error) {
        failure = error;
      } finally {
        synchronized (this) {
          isDone = true;
          notifyAll();
        }
      }
    }

    T await() {
      // The monitor pins this virtual thread, so that it keeps its carrier while it holds or awaits
      // the pool's ReentrantLock.
      synchronized (this) {
        POOL.execute(this);
        waitUninterruptibly(this, () -> isDone);
      }
      if (failure != null) throw Unchecked.rethrow(failure);
      return result;
    }
  }

  /**
   * Waits on a monitor that the caller holds until the condition is true. An interrupt does not end
   * the wait, and the interrupt status is restored afterwards.
   */
  static void waitUninterruptibly(Object monitor, BooleanSupplier condition) {
    boolean wasInterrupted = false;
    while (!condition.getAsBoolean()) {
      try {
        monitor.wait();
      } catch (InterruptedException error) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) Thread.currentThread().interrupt();
  }

  private static boolean canBePinned() {
    try {
      return IS_VIRTUAL != null && (Boolean) IS_VIRTUAL.invoke(Thread.currentThread());
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static Method findIsVirtual() {
    try {
      Method method = Thread.class.getMethod("isVirtual");
      return Integer.getInteger("java.specification.version", 0) < FIRST_JAVA_WITHOUT_PINNING
          ? method
          : null;
    } catch (NoSuchMethodException beforeVirtualThreads) {
      return null;
    }
  }
}
