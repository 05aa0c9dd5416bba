package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.kit.Patience.MS;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import sessionmesh.kit.Cleanup;

/** The jar's client, for tests that need a real sidecar but no Tomcat. */
public final class Clients {
  private Clients() {}

  /** It does not wait for a sidecar that is down, and closes when the test is over. */
  public static MeshClient at(int port, String prefix) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Timeouts timeouts = new Timeouts(MS, MS, 0);
    return Cleanup.whenOver(
            new Sidecar(address, "", timeouts, prefix, ScriptedSidecar.NO_SEAL, false))
        .client;
  }

  public static void create(MeshClient client, String id, Map<String, byte[]> fields) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = 600_000;
    options.change.set.putAll(fields);
    client.save(id, MeshClient.Mode.CREATE, options);
  }
}
