package sessionmesh.tomcat.internal.sidecar;

/** How long a call waits for the sidecar. */
public final class Timeouts {
  final int connectMs;
  final int replyMs;

  /** How long to keep reconnecting while the sidecar restarts. */
  final int reconnectMs;

  public Timeouts(int connectMs, int replyMs, int reconnectMs) {
    this.connectMs = connectMs;
    this.replyMs = replyMs;
    this.reconnectMs = reconnectMs;
  }
}
