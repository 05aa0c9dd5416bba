package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of concurrent calls to the sidecar, like a fair semaphore. Further calls wait
 * in arrival order; each blocks a Tomcat thread, which bounds the queue. The sidecar is
 * single-threaded, so more concurrent calls would only delay its replies to peers, health checks
 * and new connections.
 *
 * <p>A call for which the sidecar awaits a peer or a disk causes no load, and must not block other
 * calls. To detect such calls, the first waiting thread pings the sidecar. A call that has taken
 * many times as long as that ping loses its permit, and continues without one. The ping also
 * detects a frozen sidecar.
 *
 * <p>This object's monitor guards the queues and the ping state.
 */
final class CallLimiter {
  static final int CALLS_MAX = 24;

  /**
   * A call loses its permit after this many ping round trips. A write normally takes about four
   * iterations of a busy sidecar's event loop, and a ping takes one.
   */
  private static final int SLOW_CALL_PINGS = 8;

  private static final long PING_INTERVAL_MS = 5;

  private final Clock clock;
  private final Deque<Permit> running = new ArrayDeque<>();
  private final Deque<Permit> waiting = new ArrayDeque<>();
  private boolean isPinging;
  private long pingedAtNanos;

  /** A round trip to the sidecar that is sent without a permit. */
  interface Ping {
    void run() throws IOException;
  }

  /** One call's entry in the wait queue and, once granted, its permission to run. */
  static final class Permit {
    private volatile boolean isGranted;
    private long grantedAtNanos;
    private boolean isWoken;
    private boolean wasInterrupted;

    private synchronized void wake() {
      isWoken = true;
      notifyAll();
    }

    /**
     * Waits until {@link #wake} is called or {@code ms} have passed; 0 means no timeout. An
     * interrupt is only recorded: it does not abort a call, just as it does not abort a socket
     * read.
     */
    private synchronized void sleep(long ms) {
      try {
        if (!isWoken) wait(ms);
      } catch (InterruptedException error) {
        wasInterrupted = true;
      }
      isWoken = false;
    }
  }

  CallLimiter(Clock clock) {
    this.clock = clock;
    pingedAtNanos = clock.nanos();
  }

  /**
   * Waits for a permit, which the caller must pass to {@link #release}.
   *
   * @throws IOException if this thread pings the sidecar while it waits, and the ping fails
   */
  Permit acquire(Ping ping) throws IOException {
    Permit permit = new Permit();
    synchronized (this) {
      waiting.add(permit);
      admitWaiting();
    }
    boolean isAcquired = false;
    try {
      while (!permit.isGranted) {
        if (tryBeginPing(permit)) pingAndReleaseSlowCalls(ping);
        else permit.sleep(isFirst(permit) ? PING_INTERVAL_MS : 0);
      }
      isAcquired = true;
      return permit;
    } finally {
      if (!isAcquired) release(permit);
      if (permit.wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  synchronized void release(Permit permit) {
    (permit.isGranted ? running : waiting).remove(permit);
    admitWaiting();
    wakeFirst();
  }

  private synchronized boolean isFirst(Permit permit) {
    return waiting.peek() == permit;
  }

  private synchronized boolean tryBeginPing(Permit permit) {
    boolean isDue =
        clock.nanos() - pingedAtNanos >= TimeUnit.MILLISECONDS.toNanos(PING_INTERVAL_MS);
    if (isPinging || !isDue || !isFirst(permit)) return false;
    isPinging = true;
    return true;
  }

  private void pingAndReleaseSlowCalls(Ping ping) throws IOException {
    long pingStartNanos = clock.nanos();
    try {
      ping.run();
      synchronized (this) {
        pingedAtNanos = clock.nanos();
        long slowCallNanos = SLOW_CALL_PINGS * (pingedAtNanos - pingStartNanos);
        running.removeIf(each -> pingedAtNanos - each.grantedAtNanos > slowCallNanos);
        admitWaiting();
      }
    } finally {
      synchronized (this) {
        isPinging = false;
        wakeFirst();
      }
    }
  }

  private void admitWaiting() {
    while (running.size() < CALLS_MAX && !waiting.isEmpty()) {
      Permit permit = waiting.remove();
      running.add(permit);
      permit.grantedAtNanos = clock.nanos();
      permit.isGranted = true;
      permit.wake();
    }
  }

  private void wakeFirst() {
    if (!isPinging && !waiting.isEmpty()) waiting.element().wake();
  }
}
