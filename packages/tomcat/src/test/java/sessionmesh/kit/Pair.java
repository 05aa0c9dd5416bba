package sessionmesh.kit;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Two sidecars for one test alone, with a network between them that it can cut. */
public final class Pair {
  /** Below the ports that the system hands out, so that nothing takes one before its sidecar. */
  private static int lastPort = ThreadLocalRandom.current().nextInt(7_000, 9_000);

  public final Sidecar near;
  public final Sidecar far;
  private final int nearPort = freePort();
  private final int farPort = freePort();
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
        "--listen.port %d --redis.listen 127.0.0.1:%d ".formatted(port, freePort())
            + "--advertise 127.0.0.1:%d --seeds 127.0.0.1:%d ".formatted(own.port(), other.port());
    return Sidecar.start((places + String.join(" ", flags)).split(" "));
  }

  private static synchronized int freePort() throws IOException {
    while (true) {
      try (ServerSocket probe = new ServerSocket(++lastPort, 1, InetAddress.getLoopbackAddress())) {
        return probe.getLocalPort();
      } catch (BindException taken) {
        continue;
      }
    }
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
