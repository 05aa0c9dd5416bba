package sessionmesh.tomcat.embedded.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import javax.servlet.http.HttpSession;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.embedded.Server;

/** One request, whose servlet and the test take turns. A place is the index of a step. */
final class Click {
  /** `born` tells the session, as in {@link Shop#BORN}. A removal has no value. */
  record Write(int place, String born, String name, String value) {}

  /** By the client's port, because a FORM login replaces the headers and the query. */
  private static final Map<Integer, Click> OPEN = new ConcurrentHashMap<>();

  final Machine machine;
  final int firstPlace;

  /** The places at which it changed the id. */
  final List<Integer> changes = new ArrayList<>();

  /** The places at which it ended a session, and whether that had the mark. */
  final Map<Integer, Boolean> logouts = new HashMap<>();

  /** What its servlet has written, in order. */
  final List<Write> writes = new ArrayList<>();

  /** On the plain Tomcat: what its session held at its arrival, and around each action. */
  final List<Map<String, String>> states = new ArrayList<>();

  /** Of its latest step. */
  int place;

  /** The id in its response's cookie; null if it has none, or the browser has dropped it. */
  String leftWith;

  /** Whether Tomcat has logged a user in for it. The Manager knows of no other login here. */
  boolean hasLoggedIn;

  /** Whether Tomcat has answered its password with a 408, and ended its session. */
  boolean isRefused;

  String cameWith;
  boolean hasOldId;
  boolean isOver;

  /** Only of a request that was delayed: whether it found a session. */
  Boolean hasSession;

  boolean isDelayed;

  /** Whether it got a copy from before a login on its own Tomcat. */
  boolean hasCopy;

  HttpSession session;

  private final BlockingQueue<String> actions = new LinkedBlockingQueue<>();
  private final BlockingQueue<Map<String, String>> results = new LinkedBlockingQueue<>();
  private final CompletableFuture<Map<String, String>> cookies = new CompletableFuture<>();

  Click(Machine machine, int place) {
    this.machine = machine;
    this.place = place;
    firstPlace = place;
  }

  static Click from(int port) {
    return OPEN.get(port);
  }

  Map<String, String> send(String path, Browser user) throws IOException {
    open(path, user);
    Map<String, String> result = nextResult();
    boolean isPassword = path.endsWith("_check");
    isRefused = isPassword && result.containsValue("408");
    hasLoggedIn = isPassword && !isRefused;
    if (isRefused && !hasOldId) logouts.put(place, false);
    if (hasLoggedIn || result.containsValue("/login")) changes.add(place);
    return result;
  }

  void open(String path, Browser user) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), machine.port());
    OPEN.put(socket.getLocalPort(), this);
    boolean isPassword = path.endsWith("_check");
    String line =
        isPassword
            ? "POST " + path + "?j_username=ada&j_password=" + Server.PASSWORD
            : "GET " + path;
    String head = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nCookie: ";
    socket
        .getOutputStream()
        .write((line + head + user.cookieHeader() + "\r\n\r\n").getBytes(ISO_8859_1));
    Machine.THREADS.submit(() -> results.add(Map.of("status", receive(socket))));
  }

  boolean hasResult() {
    return !results.isEmpty();
  }

  /** Tomcat closes the connection when it has done with the request. */
  private String receive(Socket socket) throws IOException {
    try (socket) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      String status = in.readLine().split(" ")[1];
      Map<String, String> set = new HashMap<>();
      for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
        String[] words = line.split("[ =;]");
        if ("Set-Cookie:".equals(words[0])) set.put(words[1], words[2]);
      }
      cookies.complete(set);
      in.transferTo(Writer.nullWriter());
      OPEN.remove(socket.getLocalPort());
      return status;
    }
  }

  Map<String, String> perform(String action, int at) {
    if (isOver) return Map.of();
    place = at;
    actions.add(action);
    return nextResult();
  }

  /** Like {@link #perform}, for an action that may wait. {@link #nextResult} has its result. */
  void begin(String action) {
    actions.add(action);
  }

  /** Waits for the headers. */
  Map<String, String> cookies() throws Exception {
    return cookies.get(Patience.MS, MILLISECONDS);
  }

  /** The servlet's side: hands in a result, and returns the next action. */
  String report(Map<String, String> result) {
    results.add(result);
    return next(actions);
  }

  /** Whether the two ran at the same time, on two Tomcats or as if. */
  boolean crosses(Click other) {
    boolean isApart = !machine.equals(other.machine) || hasCopy || other.hasCopy;
    return isApart && !equals(other) && overlaps(other);
  }

  boolean overlaps(Click other) {
    return firstPlace <= other.place && other.firstPlace <= place;
  }

  Map<String, String> nextResult() {
    Map<String, String> result = next(results);
    isOver = result.containsKey("status");
    return result;
  }

  private static <T> T next(BlockingQueue<T> queue) {
    try {
      return Objects.requireNonNull(queue.poll(Patience.MS, MILLISECONDS), "A request hangs");
    } catch (InterruptedException error) {
      throw new AssertionError(error);
    }
  }
}
