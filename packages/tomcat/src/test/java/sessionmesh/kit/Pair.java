package sessionmesh.kit;

/** Two sidecars for one test alone, with a network between them that it can cut. */
public final class Pair {
  public final Sidecar near;
  public final Sidecar far;
  private final int nearPort = Ports.next();
  private final int farPort = Ports.next();
  private final Link toNear = Link.to(nearPort);
  private final Link toFar = Link.to(farPort);

  /** `flags` are those of `session-mesh serve`, for both. */
  public Pair(String... flags) throws Exception {
    near = start(nearPort, toNear, toFar, flags);
    far = start(farPort, toFar, toNear, flags);
    heal();
  }

  private static Sidecar start(int port, Link own, Link other, String... flags) throws Exception {
    String places =
        "--listen.port %d --redis.listen 127.0.0.1:%d ".formatted(port, Ports.next())
            + "--advertise 127.0.0.1:%d --seeds 127.0.0.1:%d ".formatted(own.port(), other.port());
    return Sidecar.start((places + String.join(" ", flags)).split(" "));
  }

  /** Returns when both know of it. */
  public void cut() throws Exception {
    toNear.cut();
    toFar.cut();
    near.awaitPeers(0);
    far.awaitPeers(0);
  }

  public void heal() throws Exception {
    toNear.leadTo(nearPort);
    toFar.leadTo(farPort);
    near.awaitPeers(1);
    far.awaitPeers(1);
  }
}
