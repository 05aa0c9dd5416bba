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
  private static final int INTERVALS_MIN = 4;

  private static final int INTERVALS_MAX = 6;
  private static final long INTERVAL_MS_MAX = 120_000;

  /** Checks count as stopped after this many intervals without one. */
  private static final int MISSED_CHECKS_MAX = 3;

  private final Deque<Long> intervals = new ArrayDeque<>();
  private boolean wasChecked;
  private long lastCheckAtMs;
  private long lastRegularCheckAtMs;

  /** The longest recent interval between regular checks. It is 0 until checks have been regular. */
  private long regularIntervalMs;

  void recordCheck(long nowMs, boolean isReady) {
    long intervalMs = wasChecked ? nowMs - lastCheckAtMs : Long.MAX_VALUE;
    wasChecked = true;
    lastCheckAtMs = nowMs;
    boolean isExpected =
        intervalMs <= MISSED_CHECKS_MAX * Math.max(regularIntervalMs, longestIntervalMs());
    // Count only successful checks. A script that waits for a start also polls regularly, but it
    // stops at the first success.
    if (isReady) intervals.add(intervalMs);
    if (intervals.size() > INTERVALS_MAX) intervals.remove();
    if (intervalMs > INTERVAL_MS_MAX) intervals.clear();
    if (!isExpected) return;
    lastRegularCheckAtMs = nowMs;
    if (intervals.size() >= INTERVALS_MIN) regularIntervalMs = longestIntervalMs();
  }

  /**
   * Returns the time since the last regular check if checks have stopped, 0 if they continue, and
   * empty if they have never been regular.
   */
  OptionalLong uncheckedMs(long nowMs) {
    if (regularIntervalMs == 0) return OptionalLong.empty();
    long silenceMs = nowMs - lastRegularCheckAtMs;
    return OptionalLong.of(silenceMs > MISSED_CHECKS_MAX * regularIntervalMs ? silenceMs : 0);
  }

  private long longestIntervalMs() {
    return intervals.stream().reduce(0L, Math::max);
  }
}
