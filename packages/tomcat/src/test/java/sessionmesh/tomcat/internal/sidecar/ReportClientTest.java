package sessionmesh.tomcat.internal.sidecar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Warnings;

@ExtendWith(Cleanup.class)
class ReportClientTest {
  private static final String CODE = "SM_TOMCAT_OLD_SIDECAR";

  private final Logs logs = new Logs();

  @Test
  void aSidecarThatLacksACommandIsLoggedOnce() throws IOException {
    assertTrue(reportTwice("-ERR unknown command 'MESH.FACTS'").contains(CODE));
    assertEquals(1, logs.with(CODE).size());
  }

  @Test
  void otherErrorsAreNotReportedAsAnOutdatedSidecar() throws IOException {
    assertTrue(reportTwice("-ERR no such instance").contains("SM_TOMCAT_REFUSED"));
    assertEquals(List.of(), logs.with(CODE));
  }

  /** The server takes each report, and refuses its facts. Returns the message of the failure. */
  private static String reportTwice(String refusal) throws IOException {
    ServerSocket server =
        Cleanup.whenOver(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    Task.run(
        () -> {
          try (Socket socket = server.accept()) {
            byte[] command = new byte[4096];
            while (socket.getInputStream().read(command) > 0) {
              String reply = new String(command, US_ASCII).contains("MESH.FACTS") ? refusal : "+OK";
              socket.getOutputStream().write((reply + "\r\n").getBytes(US_ASCII));
            }
          }
        });
    InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
    try (ReportClient client = new ReportClient(address, "", "/", new Warnings())) {
      Executable send = () -> client.send("one", "serving", 0, "", List.of("host", "a"));
      assertThrows(MeshUnavailableException.class, send);
      return assertThrows(MeshUnavailableException.class, send).getMessage();
    }
  }
}
