package sessionmesh.tomcat.internal.drain;

/** The options of a Manager that bound the phases of a stop. */
public final class DrainTimeouts {
  static final DrainTimeouts NONE = new DrainTimeouts(0, 0, 0);

  /** How long requests can come after the last answer "ready". */
  final long noticeMs;

  /** How long running requests have after that. With 0, none is awaited or held. */
  final long drainMs;

  /** How long a request waits for the successor of its application. */
  final long holdMs;

  public DrainTimeouts(long noticeMs, long drainMs, long holdMs) {
    this.noticeMs = noticeMs;
    this.drainMs = drainMs;
    this.holdMs = holdMs;
  }

  DrainTimeouts longest(DrainTimeouts other) {
    return new DrainTimeouts(
        Math.max(noticeMs, other.noticeMs),
        Math.max(drainMs, other.drainMs),
        Math.max(holdMs, other.holdMs));
  }
}
