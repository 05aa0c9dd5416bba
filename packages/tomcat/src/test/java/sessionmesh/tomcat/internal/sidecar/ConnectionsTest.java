package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.MS;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Jar;
import sessionmesh.tomcat.internal.report.Warnings;

/** The jar's sockets, with the test in the place of the sidecar. */
@ExtendWith(Cleanup.class)
class ConnectionsTest {
  private static final List<byte[]> PING = List.of("PING".getBytes(StandardCharsets.UTF_8));
  private static final Timeouts PATIENT = new Timeouts(MS, MS, 0);

  private ServerSocket server;
  private InetSocketAddress address;

  @BeforeEach
  void listen() throws IOException {
    server = Cleanup.whenOver(new ServerSocket(0, 5, InetAddress.getLoopbackAddress()));
    server.setSoTimeout(MS);
    address = (InetSocketAddress) server.getLocalSocketAddress();
  }

  @ParameterizedTest
  @CsvSource({
    "$67108865|, 67108865 bytes",
    "*1000001|, 1000001 elements",
    "$5|ab, ended within a reply",
    ":1x|, not a number",
    "$1|abc, lacks its CRLF",
    "+LONG|, too long",
    "HTTP, not a RESP2 reply",
    "'', closed the connection"
  })
  void malformedReplyIsRejected(String reply, String reason) throws Exception {
    RespConnection connection = Cleanup.whenOver(new RespConnection(address, PATIENT));
    Task<?> call = Task.call(() -> connection.call(PING, MS, () -> 0));
    answer(accept(), "PING", reply.replace("LONG", "x".repeat(66_000))).shutdownOutput();
    assertFails(reason, call);
  }

  @Test
  void connectionAuthenticatesOnceAndIsReusedUntilThePoolCloses() throws Exception {
    RespPool pool = new RespPool(address, "sesame", PATIENT);
    Task<?> calls = Task.call(() -> Arrays.asList(pool.call(PING), pool.call(PING)));
    Socket socket = answer(accept(), "AUTH sesame", "+OK|");
    answer(socket, "PING", ":-12|");
    answer(socket, "PING", "*-1|");
    assertEquals(Arrays.asList(-12L, null), calls.result());
    pool.close();
    assertClosed(socket);

    Task<?> late = Task.call(() -> pool.call(PING));
    assertClosed(answer(answer(accept(), "AUTH sesame", "+OK|"), "PING", ":1|"));
    assertEquals(1L, late.result());
  }

  @Test
  void limitsAreReadOnceForEachConnectionOfEitherPool() throws Exception {
    RespPool pool = RespPool.forSessions(address, "", PATIENT);
    RespPool failFast = pool.newFailFastPool();
    Cleanup.whenOver(pool::close);
    Cleanup.whenOver(failFast::close);
    assertEquals(Integer.MAX_VALUE, pool.valueBytesMax());
    Task<?> calls = Task.call(() -> List.of(pool.call(PING), pool.call(PING)));
    answer(answer(acceptWithLimit(4), "PING", ":1|"), "PING", ":2|");
    calls.result();
    assertEquals(4, pool.valueBytesMax());

    Task<?> background = Task.call(() -> failFast.call(PING));
    answer(acceptWithLimit(5), "PING", ":1|");
    background.result();
    assertEquals(5, pool.valueBytesMax());
  }

  @Test
  void valueAboveTheSidecarsLimitIsNotSent() throws Exception {
    RespPool pool = RespPool.forSessions(address, "", PATIENT);
    Task<?> write = Task.call(() -> pool.write(List.of(new byte[5])));
    assertClosed(answer(acceptWithLimit(4), "PING", "+PONG|"));
    assertFails("a value has 5 bytes, above `redis.bulkBytesMax` of 4", write);
  }

  @Test
  void valueIsSentIfItExactlyFitsTheLimitOfARestartedSidecar() throws Exception {
    RespPool pool = RespPool.forSessions(address, "", PATIENT);
    Cleanup.whenOver(pool::close);
    Task<?> write = Task.call(() -> pool.write(List.of("value".getBytes(StandardCharsets.UTF_8))));
    acceptWithLimit(4).shutdownOutput();
    Socket socket = acceptWithLimit(5);
    String expected = "*3\r\n$5\r\nvalue";
    byte[] sent = socket.getInputStream().readNBytes(expected.length());
    assertEquals(expected, new String(sent, StandardCharsets.UTF_8));
    socket.getOutputStream().write(":1\r\n".getBytes(StandardCharsets.UTF_8));
    assertEquals(1L, write.result());
  }

  @Test
  void aWrongPasswordClosesItsConnection() throws Exception {
    Task<?> call = Task.call(() -> new RespPool(address, "wrong", PATIENT).call(PING));
    assertClosed(answer(accept(), "AUTH wrong", "-WRONGPASS|"));
    assertFails("SM_TOMCAT_REFUSED", call);
  }

  @Test
  void connectionIsReplacedAfterAnExtraOrMalformedReply() throws Exception {
    RespPool pool = new RespPool(address, "", PATIENT);
    Cleanup.whenOver(pool::close);
    Task<?> calls = Task.call(() -> List.of(pool.call(PING), pool.call(PING)));
    assertClosed(answer(accept(), "PING", ":1|:9|"));
    assertClosed(answer(accept(), "PING", "?"));
    answer(accept(), "PING", ":2|");
    assertEquals(List.of(1L, 2L), calls.result());
  }

  @ParameterizedTest
  @CsvSource({
    "TOOLARGE, 1, SM_TOMCAT_SESSION_FULL",
    "ERR unknown command, 1, SM_TOMCAT_OLD_SIDECAR",
    "TOOLATE, 2, SM_TOMCAT_BUSY"
  })
  void eachErrorReplyMapsToItsOwnErrorCode(String refusal, int tries, String problem)
      throws Exception {
    RespPool pool = new RespPool(address, "", PATIENT);
    Cleanup.whenOver(pool::close);
    Task<?> call = Task.call(() -> pool.call(PING));
    Socket socket = accept();
    for (int left = tries; left > 0; left--) answer(socket, "PING", "-" + refusal + "|");
    assertFails(problem, call);
  }

  @Test
  void notificationSocketAuthenticatesOnceAndNeverBlocks() throws Exception {
    SignalSocket signals = new SignalSocket(address, "sesame");
    Patience.until("it is connected", signals::connect);
    assertTrue(signals.connect());
    signals.send("PING");
    Socket socket = answer(answer(accept(), "AUTH sesame", ""), "PING", "");
    assertEquals(0, Task.call(() -> signals.read(new byte[1])).result());
    assertThrows(IOException.class, () -> signals.send("x".repeat(16 << 20)));
    signals.disconnect();
    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  @Test
  void closingTheClientClosesBothConnectionPools() throws Exception {
    Sidecar sidecar = new Sidecar(address, "", PATIENT, "", ScriptedSidecar.NO_SEAL, false);
    List<Socket> sockets = new ArrayList<>();
    for (MeshClient each : List.of(sidecar.client, sidecar.failFastClient)) {
      Task<?> ping = Task.run(each::ping);
      sockets.add(answer(acceptWithLimit(4), "MESH.INFO", ":1|"));
      ping.result();
    }
    sidecar.close();
    for (Socket each : sockets) assertClosed(each);
  }

  @Test
  void reportToTheSidecarListsUnsharedAndUnreadableAttributes() throws Exception {
    Warnings warnings = new Warnings();
    warnings.localAttributes.add("socket");
    warnings.unreadableAttributes.add("cart");
    Task<?> report =
        Task.run(
            () -> {
              try (ReportClient client = new ReportClient(address, "", "/", warnings)) {
                client.send("one", "gone", 5, "1.2", List.of());
              }
            });
    assertClosed(
        answer(
            accept(),
            "MESH.REPORT one / gone 5 1.2 " + Jar.VERSION + " LOCAL socket 1 UNREADABLE cart 1",
            "+OK|"));
    report.result();
  }

  @Test
  void failedReconnectPreservesTheInterruptFlag() throws Exception {
    InetSocketAddress closing = new InetSocketAddress(address.getAddress(), new Link().port());
    RespPool pool = new RespPool(closing, "", new Timeouts(MS, MS, 200));
    Thread.currentThread().interrupt();
    assertThrows(MeshUnavailableException.class, () -> pool.call(PING));
    assertTrue(Thread.interrupted());
  }

  private Socket accept() throws IOException {
    Socket socket = Cleanup.whenOver(server.accept());
    socket.setSoTimeout(MS);
    return socket;
  }

  private Socket acceptWithLimit(int bytes) throws IOException {
    return answer(accept(), "CONFIG GET *-max*", "*2|+proto-max-bulk-len|+" + bytes + "|");
  }

  /** Expects the command, and sends the reply, in which a bar ends a line. */
  private static Socket answer(Socket socket, String command, String reply) throws IOException {
    byte[] expected =
        RespConnection.encode(
            Stream.of(command.split(" "))
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toList());
    Assertions.assertArrayEquals(expected, socket.getInputStream().readNBytes(expected.length));
    socket.getOutputStream().write(reply.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  private static void assertClosed(Socket socket) throws IOException {
    assertEquals(-1, socket.getInputStream().read());
  }

  private static void assertFails(String reason, Task<?> call) {
    String message = assertThrows(ExecutionException.class, call::result).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
