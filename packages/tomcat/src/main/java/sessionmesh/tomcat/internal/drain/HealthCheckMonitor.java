package sessionmesh.tomcat.internal.drain;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * Detects that regular health checks have stopped. Behind a proxy, load balancers and people share
 * one address, so it ignores addresses and uses the longest recent interval between any two checks.
 *
 * <p>Not thread-safe: the lock of {@link HealthChecks} guards it.
 */
final class HealthCheckMonitor {
  /** Checks count as regular after this many intervals, which a manual test rarely reaches. */
  private static final int PAUSES_MIN = 4;

  private static final int PAUSES_MAX = 6;
  private static final long PAUSE_MS_MAX = 120_000;

  /** Checks count as stopped after this many intervals without one. */
  private static final int MISSED_MAX = 3;

  private final Deque<Long> pauses = new ArrayDeque<>();
  private boolean wasAsked;
  private long askedAtMs;
  private long regularAtMs;

  /** The longest recent interval between regular checks. It is 0 until checks have been regular. */
  private long paceMs;

  void note(long nowMs, boolean isReady) {
    long pauseMs = wasAsked ? nowMs - askedAtMs : Long.MAX_VALUE;
    wasAsked = true;
    askedAtMs = nowMs;
    boolean isExpected = pauseMs <= MISSED_MAX * Math.max(paceMs, longestPauseMs());
    // Count only successful checks. A script that waits for a start also polls regularly, but it
    // stops at the first success.
    if (isReady) pauses.add(pauseMs);
    if (pauses.size() > PAUSES_MAX) pauses.remove();
    if (pauseMs > PAUSE_MS_MAX) pauses.clear();
    if (!isExpected) return;
    regularAtMs = nowMs;
    if (pauses.size() >= PAUSES_MIN) paceMs = longestPauseMs();
  }

  /**
   * Returns the time since the last regular check if checks have stopped, 0 if they continue, and
   * empty if they have never been regular.
   */
  OptionalLong uncheckedMs(long nowMs) {
    if (paceMs == 0) return OptionalLong.empty();
    long silenceMs = nowMs - regularAtMs;
    return OptionalLong.of(silenceMs > MISSED_MAX * paceMs ? silenceMs : 0);
  }

  private long longestPauseMs() {
    return pauses.stream().reduce(0L, Math::max);
  }
}
