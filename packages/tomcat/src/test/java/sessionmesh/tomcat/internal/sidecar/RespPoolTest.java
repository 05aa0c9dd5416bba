package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Ports;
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

  @Test
  void interruptedThreadWaitsForAStartingSidecarAndStaysInterrupted() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next());
    RespPool pool = new RespPool(address, "", new Timeouts(Patience.MS, Patience.MS, Patience.MS));
    AtomicInteger attempts = new AtomicInteger();
    try (ServerSocket server = new ServerSocket()) {
      FutureTask<Long> sidecar = new FutureTask<>(() -> answer(server, 0));
      Runnable startAtThirdAttempt =
          () -> {
            if (attempts.incrementAndGet() != 3) return;
            assertDoesNotThrow(() -> server.bind(address));
            new Thread(sidecar).start();
          };
      Thread.currentThread().interrupt();
      assertEquals(1L, pool.send(Collections.emptyList(), false, startAtThirdAttempt));
      assertTrue(Thread.currentThread().isInterrupted());
    } finally {
      Thread.interrupted();
      pool.close();
    }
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
    return answer(server, 2_000);
  }

  private static long answer(ServerSocket server, long delayMs)
      throws IOException, InterruptedException {
    try (Socket socket = server.accept()) {
      socket.getInputStream().read();
      Thread.sleep(delayMs);
      socket.getOutputStream().write(":1\r\n".getBytes(StandardCharsets.US_ASCII));
      // Until the client closes.
      return socket.getInputStream().skip(Long.MAX_VALUE);
    }
  }
}
