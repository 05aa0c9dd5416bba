package sessionmesh.tomcat.internal.drain;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * Notices that regular health checks have stopped. Behind a proxy, balancers and people share one
 * address, so this goes by the longest recent pause between any two checks.
 */
final class HealthCheckMonitor {
  /** A person does not ask so often. */
  private static final int PAUSES_MIN = 4;

  private static final int PAUSES_MAX = 6;
  private static final long PAUSE_MS_MAX = 120_000;
  private static final int MISSED_MAX = 3;

  private final Deque<Long> pauses = new ArrayDeque<>();
  private boolean wasAsked;
  private long askedAtMs;
  private long regularAtMs;

  /** 0 until checks have been regular. */
  private long paceMs;

  void note(long nowMs, boolean isReady) {
    long pauseMs = wasAsked ? nowMs - askedAtMs : Long.MAX_VALUE;
    wasAsked = true;
    askedAtMs = nowMs;
    boolean isExpected = pauseMs <= MISSED_MAX * Math.max(paceMs, longestPauseMs());
    // A script that waits for a start asks often too, but only until the answer is "ready".
    if (isReady) pauses.add(pauseMs);
    if (pauses.size() > PAUSES_MAX) pauses.remove();
    if (pauseMs > PAUSE_MS_MAX) pauses.clear();
    if (!isExpected) return;
    regularAtMs = nowMs;
    if (pauses.size() >= PAUSES_MIN) paceMs = longestPauseMs();
  }

  /** The time since the last regular check, or 0 while they go on. Empty if there were none. */
  OptionalLong uncheckedMs(long nowMs) {
    if (paceMs == 0) return OptionalLong.empty();
    long silenceMs = nowMs - regularAtMs;
    return OptionalLong.of(silenceMs > MISSED_MAX * paceMs ? silenceMs : 0);
  }

  private long longestPauseMs() {
    return pauses.stream().reduce(0L, Math::max);
  }
}
