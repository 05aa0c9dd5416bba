package sessionmesh.tomcat.internal.jvm;

import java.util.function.Supplier;

/**
 * A reentrant lock that may be held for seconds. As with {@code synchronized}, a virtual thread
 * stays pinned to its carrier while it holds the lock. Unlike with {@code synchronized}, other
 * threads wait for the lock in {@code Object.wait}, so the scheduler adds carriers in place of
 * theirs. See {@link CarrierThreadLimiter}.
 */
public final class QueuedMonitor {
  private final Object monitor = new Object();
  private boolean isHeld;

  public void run(Runnable work) {
    call(
        () -> {
          work.run();
          return null;
        });
  }

  public <T> T call(Supplier<T> work) {
    if (Thread.holdsLock(monitor)) return work.get();
    acquire();
    try {
      synchronized (monitor) {
        return work.get();
      }
    } finally {
      release();
    }
  }

  private synchronized void acquire() {
    CarrierThreadLimiter.waitUninterruptibly(this, () -> !isHeld);
    isHeld = true;
  }

  private synchronized void release() {
    isHeld = false;
    notifyAll();
  }
}
