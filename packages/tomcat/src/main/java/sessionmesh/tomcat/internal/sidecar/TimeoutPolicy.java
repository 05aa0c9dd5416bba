package sessionmesh.tomcat.internal.sidecar;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a call still waits. The time-out counts only while the sidecar answers no call
 * at all, so a busy sidecar is waited for, and a frozen one costs each call one time-out.
 *
 * <p>A sidecar that has just started holds commands while it looks for its peers, so the time-out
 * begins `reconnectMs` after it was last found gone, unless it is known to be down.
 */
final class TimeoutPolicy {
  /** For one reply, while others arrive. By default that is twice a sidecar's wait for a peer. */
  private static final int TIMEOUTS_MAX = 5;

  /** A pause of this JVM looks like silence. So a call has this part of a time-out to find out. */
  private static final int LAST_CHANCE_ONE_IN = 8;

  private final Timeouts timeouts;
  private final Clock clock;
  private volatile boolean isDown;
  private volatile long answeredAtNanos;
  private volatile long goneAtNanos;

  TimeoutPolicy(Timeouts timeouts, Clock clock) {
    this.timeouts = timeouts;
    this.clock = clock;
    goneAtNanos = clock.nanos();
    answeredAtNanos = goneAtNanos;
  }

  /** The sidecar has answered, perhaps only a health check. Its next restart is waited for. */
  void onAnswer() {
    answeredAtNanos = clock.nanos();
    isDown = false;
  }

  /** The sidecar has closed or refused a connection. A frozen one does neither. */
  void onGone() {
    goneAtNanos = clock.nanos();
  }

  /** A call has given up on the sidecar. */
  void onDown() {
    isDown = true;
  }

  boolean isDown() {
    return isDown;
  }

  boolean isAnswering() {
    return msSince(answeredAtNanos) < timeouts.replyMs;
  }

  /** For a call that joined the line at one time, and was sent at the other. 0: it gives up. */
  int leftMs(long queuedAtNanos, long sentAtNanos) {
    long replyMs = timeouts.replyMs;
    if (replyMs == 0) return Integer.MAX_VALUE;
    long silentMs = Math.min(msSince(queuedAtNanos), msSince(answeredAtNanos));
    long leftMs = Math.min(replyMs - silentMs, TIMEOUTS_MAX * replyMs - msSince(sentAtNanos));
    if (!isDown) {
      leftMs = Math.max(leftMs, replyMs / LAST_CHANCE_ONE_IN - msSince(sentAtNanos));
      leftMs = Math.max(leftMs, replyMs + timeouts.reconnectMs - msSince(goneAtNanos));
    }
    return (int) Math.max(0, Math.min(Integer.MAX_VALUE, leftMs));
  }

  long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - nanos);
  }
}
