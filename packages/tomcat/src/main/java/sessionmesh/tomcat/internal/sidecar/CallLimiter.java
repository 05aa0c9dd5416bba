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
  private static final int PINGS_PER_TURN = 8;

  private static final long PING_PAUSE_MS = 5;

  private final Clock clock;
  private final Deque<Turn> running = new ArrayDeque<>();
  private final Deque<Turn> waiting = new ArrayDeque<>();
  private boolean isPinging;
  private long pingedAtNanos;

  /** A round trip to the sidecar that is sent without a permit. */
  interface Ping {
    void run() throws IOException;
  }

  /** One call's entry in the wait queue and, once granted, its permission to run. */
  static final class Turn {
    private volatile boolean hasBegun;
    private long beganAtNanos;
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
  Turn take(Ping ping) throws IOException {
    Turn turn = new Turn();
    synchronized (this) {
      waiting.add(turn);
      admit();
    }
    boolean isTaken = false;
    try {
      while (!turn.hasBegun) {
        if (beginPing(turn)) releaseSlowCalls(ping);
        else turn.sleep(isFirst(turn) ? PING_PAUSE_MS : 0);
      }
      isTaken = true;
      return turn;
    } finally {
      if (!isTaken) end(turn);
      if (turn.wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  synchronized void end(Turn turn) {
    (turn.hasBegun ? running : waiting).remove(turn);
    admit();
    wakeFirst();
  }

  private synchronized boolean isFirst(Turn turn) {
    return waiting.peek() == turn;
  }

  private synchronized boolean beginPing(Turn turn) {
    boolean isDue = clock.nanos() - pingedAtNanos >= TimeUnit.MILLISECONDS.toNanos(PING_PAUSE_MS);
    if (isPinging || !isDue || !isFirst(turn)) return false;
    isPinging = true;
    return true;
  }

  private void releaseSlowCalls(Ping ping) throws IOException {
    long fromNanos = clock.nanos();
    try {
      ping.run();
      synchronized (this) {
        pingedAtNanos = clock.nanos();
        long turnNanos = PINGS_PER_TURN * (pingedAtNanos - fromNanos);
        running.removeIf(each -> pingedAtNanos - each.beganAtNanos > turnNanos);
        admit();
      }
    } finally {
      synchronized (this) {
        isPinging = false;
        wakeFirst();
      }
    }
  }

  private void admit() {
    while (running.size() < CALLS_MAX && !waiting.isEmpty()) {
      Turn turn = waiting.remove();
      running.add(turn);
      turn.beganAtNanos = clock.nanos();
      turn.hasBegun = true;
      turn.wake();
    }
  }

  private void wakeFirst() {
    if (!isPinging && !waiting.isEmpty()) waiting.element().wake();
  }
}
