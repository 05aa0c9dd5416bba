package sessionmesh.tomcat.internal.sidecar;

import java.util.concurrent.TimeUnit;

/**
 * Decides how much longer a call waits for its reply. The timeout runs only while the sidecar
 * answers no call at all. So calls keep waiting for a busy sidecar, and fail after one timeout if
 * it is frozen.
 *
 * <p>A sidecar that has just started delays commands while it looks for its peers. So the timeout
 * starts no earlier than {@code reconnectMs} after the last closed or refused connection, unless
 * the sidecar is known to be down.
 *
 * <p>All mutable fields are volatile; there is no lock.
 */
final class TimeoutPolicy {
  /**
   * The longest wait for one reply while other replies arrive, in multiples of the timeout. With
   * the defaults, that is twice as long as a sidecar waits for a peer.
   */
  private static final int MAX_WAIT_FACTOR = 5;

  /**
   * A sent call waits at least the timeout divided by this, unless the sidecar is known to be down.
   * The timeout may have been used up by a pause of this JVM, and not by a silent sidecar.
   */
  private static final int MIN_WAIT_DIVISOR = 8;

  private final Timeouts timeouts;
  private final Clock clock;
  private volatile boolean isDown;
  private volatile long lastReplyAtNanos;
  private volatile long disconnectedAtNanos;

  TimeoutPolicy(Timeouts timeouts, Clock clock) {
    this.timeouts = timeouts;
    this.clock = clock;
    disconnectedAtNanos = clock.nanos();
    lastReplyAtNanos = disconnectedAtNanos;
  }

  /** Records any reply, even to a health check. Calls will wait for the next restart again. */
  void onReply() {
    lastReplyAtNanos = clock.nanos();
    isDown = false;
  }

  /** Records a closed or refused connection, which suggests a restart rather than a freeze. */
  void onDisconnected() {
    disconnectedAtNanos = clock.nanos();
  }

  /** Marks the sidecar as down after a call has given up, so that later calls fail sooner. */
  void onDown() {
    isDown = true;
  }

  boolean isDown() {
    return isDown;
  }

  boolean isAnswering() {
    return msSince(lastReplyAtNanos) < timeouts.replyMs;
  }

  /**
   * Returns how much longer a call should wait for its reply, or 0 if it should give up.
   *
   * @param queuedAtNanos when the call began to wait for a permit
   * @param sentAtNanos when its command was sent
   */
  int remainingMs(long queuedAtNanos, long sentAtNanos) {
    long replyMs = timeouts.replyMs;
    if (replyMs == 0) return Integer.MAX_VALUE;
    long silentMs = Math.min(msSince(queuedAtNanos), msSince(lastReplyAtNanos));
    long remainingMs =
        Math.min(replyMs - silentMs, MAX_WAIT_FACTOR * replyMs - msSince(sentAtNanos));
    if (!isDown) {
      remainingMs = Math.max(remainingMs, replyMs / MIN_WAIT_DIVISOR - msSince(sentAtNanos));
      remainingMs =
          Math.max(remainingMs, replyMs + timeouts.reconnectMs - msSince(disconnectedAtNanos));
    }
    return (int) Math.max(0, Math.min(Integer.MAX_VALUE, remainingMs));
  }

  long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - nanos);
  }
}
