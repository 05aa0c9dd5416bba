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
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.SidecarOutcomes;
import sessionmesh.tomcat.internal.value.Sealer;

class MeshClientTest {
  private final SidecarOutcomes outcomes = new SidecarOutcomes(() -> true);

  @Test
  void aLogoutCountsAsASaveAndAsDegradedIfTheSidecarSaysSo() throws Exception {
    logOut("*2\r\n:1\r\n:0\r\n");
    logOut("*2\r\n:0\r\n:1\r\n");
    assertEquals(2, outcomes.saves());
    assertEquals(1, outcomes.degradedSaves());
  }

  @Test
  void aLogoutThatTheSidecarRefusesFails() {
    assertThrows(MeshUnavailableException.class, () -> logOut("-NOREPLICAS too few\r\n"));
    assertEquals(0, outcomes.saves());
  }

  @Test
  void malformedReplyCountsAsAnOutageButAnInternalExceptionDoesNot() {
    assertThrows(MeshUnavailableException.class, () -> logOut("*2\r\n:1\r\n$-1\r\n"));
    MeshClient broken = new MeshClient(null, "tomcat:/:", null);
    assertThrows(NullPointerException.class, () -> broken.destroy("id", false));
  }

  @Test
  void saveReturnsEveryVersionCookieOfTheReply() {
    Object saved = List.of("committed", "first", "1", 0, 0, List.of("second", "2"), "", 0);
    MeshClient client =
        new MeshClient(new ScriptedSidecar(words -> saved), "", ScriptedSidecar.NO_SEAL);
    assertEquals(
        Map.of("first", "1", "second", "2"),
        client.save("id", MeshClient.Mode.UPDATE, new MeshClient.SaveOptions()).cookies);
  }

  /** Logs out through a server that gives this reply. */
  private void logOut(String reply) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(new FutureTask<>(() -> answer(server, reply))).start();
      InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
      RespPool pool = new RespPool(address, "", new Timeouts(30_000, 30_000, 0));
      try {
        Sealer sealer = new Sealer(Collections.emptyList(), false);
        outcomes.onSaved(new MeshClient(pool, "tomcat:/:", sealer).destroy("id", false));
      } finally {
        pool.close();
      }
    }
  }

  private static long answer(ServerSocket server, String reply) throws IOException {
    try (Socket socket = server.accept()) {
      socket.getInputStream().read();
      socket.getOutputStream().write(reply.getBytes(StandardCharsets.US_ASCII));
      // Until the client closes.
      return socket.getInputStream().skip(Long.MAX_VALUE);
    }
  }
}
