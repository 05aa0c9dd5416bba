package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sessionmesh.tomcat.MeshUnavailableException;

/** All of a Tomcat's threads call one pool, with the default time-out for replies. */
@Timeout(60)
class CrowdTest {
  private static final int THREADS = 200;
  private static final int TIMEOUT_MS = 2_000;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger connections = new AtomicInteger();
  private final CountDownLatch released = new CountDownLatch(1);
  private ServerSocket server;
  private RespPool pool;

  private interface Answer {
    String to(String command) throws Exception;
  }

  @AfterEach
  void close() throws IOException {
    pool.close();
    server.close();
    threads.shutdownNow();
  }

  @Test
  void slowSidecarServesAllConcurrentCallsOverFewConnections() throws Exception {
    ExecutorService loop = Executors.newSingleThreadExecutor();
    listen(
        command ->
            loop.submit(
                    () -> {
                      Thread.sleep(15);
                      return ":1";
                    })
                .get());
    for (Future<String> each : crowd()) assertEquals("1", each.get());
    loop.shutdown();
    assertTrue(connections.get() < THREADS / 2, connections + " connections");
  }

  @Test
  void sendCallbackRunsBeforeTheSidecarReceivesTheCommand() throws Exception {
    AtomicInteger turns = new AtomicInteger();
    listen(command -> ":" + turns.get());
    assertEquals(1L, pool.send(List.of(new byte[] {'X'}), false, turns::incrementAndGet));
  }

  @Test
  void callsWaitingForAPeerNeitherBlockOthersNorTimeOut() throws Exception {
    CountDownLatch arrived = new CountDownLatch(THREADS);
    listen(
        command -> {
          if (!"CROWD".equals(command)) return ":2";
          arrived.countDown();
          released.await();
          return ":1";
        });
    List<Future<String>> calls = crowd();
    arrived.await();
    for (int ms = 0; ms <= TIMEOUT_MS; ms += 100) {
      assertEquals("2", call("OTHER"));
      Thread.sleep(100);
    }
    released.countDown();
    for (Future<String> each : calls) assertEquals("1", each.get());
  }

  @Test
  void slowCallDoesNotTimeOutWhileTheSidecarAnswersBackgroundCalls() throws Exception {
    listen(
        command -> {
          if ("LOAD".equals(command)) released.await();
          return ":1";
        });
    Future<String> load = threads.submit(() -> call("LOAD"));
    RespPool background = pool.newFailFastPool();
    for (int ms = 0; ms <= TIMEOUT_MS + 500; ms += 100) {
      background.call(Collections.singletonList("PING".getBytes(StandardCharsets.UTF_8)));
      Thread.sleep(100);
    }
    background.close();
    released.countDown();
    assertEquals("1", load.get());
  }

  @Test
  void concurrentCallsToAFrozenSidecarTimeOutTogether() throws Exception {
    listen(
        command -> {
          released.await();
          return ":1";
        });
    List<Future<String>> calls = crowd();
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3 * TIMEOUT_MS);
    for (Future<String> each : calls) {
      String message = each.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      assertTrue(message.endsWith("(SM_TOMCAT_BUSY)"), message);
    }
    released.countDown();
    for (Future<String> each : crowd()) assertEquals("1", each.get());
  }

  @Test
  void writeRejectedAsTooLateIsRetriedOnce() throws IOException {
    AtomicInteger count = new AtomicInteger();
    listen(command -> count.incrementAndGet() == 2 ? ":1" : "-TOOLATE");
    assertEquals("1", call("SAVE"));
    assertTrue(call("SAVE").endsWith("(SM_TOMCAT_BUSY)"));
    assertEquals(4, count.get());
  }

  @Test
  void callsSucceedIfTheSidecarAcceptsTheirConnectionsLate() throws Exception {
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
    pool = new RespPool(address, "", new Timeouts(50, 30_000, 30_000));
    List<Future<String>> calls = new ArrayList<>();
    while (calls.size() < 8) {
      calls.add(threads.submit(() -> call("CROWD")));
      Thread.sleep(100);
    }
    accept(command -> ":1");
    for (Future<String> each : calls) assertEquals("1", each.get());
  }

  private List<Future<String>> crowd() {
    List<Future<String>> calls = new ArrayList<>();
    while (calls.size() < THREADS) calls.add(threads.submit(() -> call("CROWD")));
    return calls;
  }

  /** The reply, or the message of the failure. */
  private String call(String command) {
    try {
      return pool.call(Collections.singletonList(command.getBytes(StandardCharsets.UTF_8)))
          .toString();
    } catch (MeshUnavailableException error) {
      return error.getMessage();
    }
  }

  private void listen(Answer answer) throws IOException {
    server = new ServerSocket(0, 2 * THREADS, InetAddress.getLoopbackAddress());
    InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();
    pool = new RespPool(address, "", new Timeouts(30_000, TIMEOUT_MS, 0));
    accept(answer);
  }

  private void accept(Answer answer) {
    threads.submit(
        () -> {
          while (true) {
            Socket socket = server.accept();
            connections.incrementAndGet();
            threads.submit(() -> serve(socket, answer));
          }
        });
  }

  private static Void serve(Socket socket, Answer answer) throws Exception {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!Character.isLetter(line.charAt(0))) continue;
        socket.getOutputStream().write((answer.to(line) + "\r\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    return null;
  }
}
