package sessionmesh.tomcat.internal.drain;

import java.util.function.LongSupplier;

/** The Manager's options that limit the phases of a stop or a redeploy. Immutable. */
public final class DrainTimeouts {
  static final DrainTimeouts NONE = new DrainTimeouts(0, true, 0, 0);

  /** How many failed checks most load balancers need before they take a server out. */
  private static final int FAILURE_THRESHOLD = 3;

  private static final long MARGIN_MS = 2_000;

  /** What a stop leaves to the applications' own listeners. */
  private static final long DESTROY_MS = 3_000;

  /** How long a load balancer may still send requests after the last successful health check. */
  final long noticeMs;

  /** Whether the administrator has chosen {@code noticeMs}, so that nothing may lengthen it. */
  final boolean isNoticeSet;

  /** How long a stop waits for running requests. With 0, no request is awaited or held. */
  final long drainMs;

  /** How long a request waits for its application to be redeployed. */
  final long holdMs;

  public DrainTimeouts(long noticeMs, boolean isNoticeSet, long drainMs, long holdMs) {
    this.noticeMs = noticeMs;
    this.isNoticeSet = isNoticeSet;
    this.drainMs = drainMs;
    this.holdMs = holdMs;
  }

  DrainTimeouts max(DrainTimeouts other) {
    return new DrainTimeouts(
        Math.max(noticeMs, other.noticeMs),
        isNoticeSet && other.isNoticeSet,
        Math.max(drainMs, other.drainMs),
        Math.max(holdMs, other.holdMs));
  }

  /** Whether a load balancer that checks at this interval may miss a stop. */
  boolean isTooShortFor(long intervalMs) {
    return FAILURE_THRESHOLD * intervalMs > noticeMs;
  }

  /**
   * Lengthens the notice for a load balancer that checks at this interval.
   *
   * @param stopMs the time after which a stopping Tomcat is killed. The drain must still fit in.
   */
  DrainTimeouts lengthenedFor(long intervalMs, LongSupplier stopMs) {
    if (isNoticeSet || !isTooShortFor(intervalMs)) return this;
    long boundedMs = Math.min(intervalMs, CheckIntervals.BALANCER_INTERVAL_MS_MAX);
    long fittingMs =
        Math.min(
            FAILURE_THRESHOLD * boundedMs + MARGIN_MS, stopMs.getAsLong() - drainMs - DESTROY_MS);
    return new DrainTimeouts(Math.max(noticeMs, fittingMs), false, drainMs, holdMs);
  }
}
