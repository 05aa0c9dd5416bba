package sessionmesh.kit;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports that stay free until a test starts its server. They are below those that the system hands
 * out. Maven runs several JVMs at once, so each reserves a block by listening on its first port.
 */
public final class Ports {
  private static final int BLOCK = 100;

  /** Keeps the sockets from being collected, which would close them. */
  private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

  private static int candidate = 7_000;

  private Ports() {}

  public static synchronized int next() throws IOException {
    while (true) {
      int port = candidate++;
      boolean startsBlock = port % BLOCK == 0;
      try {
        ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        if (startsBlock) {
          RESERVATIONS.add(socket);
        } else {
          socket.close();
          return port;
        }
      } catch (BindException taken) {
        if (startsBlock) {
          candidate = port + BLOCK;
        }
      }
    }
  }
}
