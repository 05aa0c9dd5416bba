package sessionmesh.tomcat.internal.jvm;

import java.util.function.Supplier;

/**
 * A reentrant lock that may be held for seconds. As with `synchronized`, a virtual thread keeps its
 * carrier while it holds the lock. But threads queue for it in `Object.wait`, so that the scheduler
 * replaces their {@link CarrierThreadLimiter}.
 */
public final class QueuedMonitor {
  private final Object monitor = new Object();
  private boolean isTaken;

  public void run(Runnable work) {
    call(
        () -> {
          work.run();
          return null;
        });
  }

  public <T> T call(Supplier<T> work) {
    if (Thread.holdsLock(monitor)) return work.get();
    take();
    try {
      synchronized (monitor) {
        return work.get();
      }
    } finally {
      release();
    }
  }

  private synchronized void take() {
    CarrierThreadLimiter.waitUntil(this, () -> !isTaken);
    isTaken = true;
  }

  private synchronized void release() {
    isTaken = false;
    notifyAll();
  }
}
