package sessionmesh.tomcat.internal.drain;

/** The Manager's options that limit the phases of a stop or a redeploy. Immutable. */
public final class DrainTimeouts {
  static final DrainTimeouts NONE = new DrainTimeouts(0, 0, 0);

  /** How long a load balancer may still send requests after the last successful health check. */
  final long noticeMs;

  /** How long a stop waits for running requests. With 0, no request is awaited or held. */
  final long drainMs;

  /** How long a request waits for its application to be redeployed. */
  final long holdMs;

  public DrainTimeouts(long noticeMs, long drainMs, long holdMs) {
    this.noticeMs = noticeMs;
    this.drainMs = drainMs;
    this.holdMs = holdMs;
  }

  DrainTimeouts max(DrainTimeouts other) {
    return new DrainTimeouts(
        Math.max(noticeMs, other.noticeMs),
        Math.max(drainMs, other.drainMs),
        Math.max(holdMs, other.holdMs));
  }
}
