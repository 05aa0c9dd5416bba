package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the calls that the sidecar works on at once. Further calls wait in the order of their
 * arrival; each is a thread of Tomcat, which bounds their number. A sidecar has one thread, so more
 * calls at once would only make it late for its peers, for health checks and for new connections.
 *
 * <p>A call that waits for a peer or a disk is no work for the sidecar, and must not hold others
 * up. So the first in line pings the sidecar. Calls that have taken many times as long as that ping
 * lose their turns, and continue without. The ping also finds a sidecar that is frozen.
 */
final class CallLimiter {
  static final int CALLS_MAX = 24;

  /** A write takes about four rounds of a busy sidecar's event loop, and a ping takes one. */
  private static final int PINGS_PER_TURN = 8;

  private static final long PING_PAUSE_MS = 5;

  private final Clock clock;
  private final Deque<Turn> running = new ArrayDeque<>();
  private final Deque<Turn> waiting = new ArrayDeque<>();
  private boolean isPinging;
  private long pingedAtNanos;

  /** A round trip to the sidecar, which needs no turn. */
  interface Ping {
    void run() throws IOException;
  }

  /** One call's place in the line, and then its turn. */
  static final class Turn {
    private volatile boolean hasBegun;
    private long beganAtNanos;
    private boolean isWoken;
    private boolean wasInterrupted;

    private synchronized void wake() {
      isWoken = true;
      notifyAll();
    }

    /** 0 is no limit. An interrupt does not end a call, as it does not end a read of a socket. */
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

  /** Waits for a turn, which the caller has to {@link #end}. Throws if its ping fails. */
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
