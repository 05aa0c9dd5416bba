package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.MeshUnavailableException;

class RespPoolTest {
  @Test
  void aRequestWaitsForASidecarThatHasRestarted() throws IOException, InterruptedException {
    assertEquals(1L, callLateSidecar(true));
  }

  @Test
  void callToAnUnresponsiveSidecarFailsAfterTheTimeout() {
    assertThrows(MeshUnavailableException.class, () -> callLateSidecar(false));
  }

  private static Object callLateSidecar(boolean restarts) throws IOException, InterruptedException {
    Timeouts timeouts = new Timeouts(30_000, 700, 3_000);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(new FutureTask<>(() -> answerLate(server, restarts))).start();
      RespPool pool =
          new RespPool((InetSocketAddress) server.getLocalSocketAddress(), "", timeouts);
      try {
        // A new pool takes its sidecar for one that may be starting.
        Thread.sleep(timeouts.reconnectMs);
        return pool.call(Collections.emptyList());
      } finally {
        pool.close();
      }
    }
  }

  private static long answerLate(ServerSocket server, boolean restarts)
      throws IOException, InterruptedException {
    if (restarts) server.accept().close();
    try (Socket socket = server.accept()) {
      socket.getInputStream().read();
      Thread.sleep(2_000);
      socket.getOutputStream().write(":1\r\n".getBytes(StandardCharsets.US_ASCII));
      // Until the client closes.
      return socket.getInputStream().skip(Long.MAX_VALUE);
    }
  }
}
