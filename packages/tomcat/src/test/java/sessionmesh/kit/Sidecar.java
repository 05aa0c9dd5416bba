package sessionmesh.kit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The built sidecar, as a process. None of its deadlines passes on a busy machine. */
public final class Sidecar {
  /** From the folder of a module, where Maven and IDEs run tests. */
  private static final String BUILT = "../../apps/cli/dist/main.js";

  /** `.ci/run` names a bundle, which starts faster. */
  private static final Path MAIN =
      Path.of(System.getenv().getOrDefault("TEST_SIDECAR", BUILT)).toAbsolutePath();

  private static final String REMEDY =
      " These tests need real sidecars. Install Node, and run `npm run setup && npm run build`"
          + " in the root of the repository.";

  /** The pipe closes with this JVM, even if that is killed. */
  private static final String END_WITH_PARENT =
      "data:text/javascript,process.stdin.on('end',()=>process.exit()).resume().unref()";

  private static final String CONFIG =
      """
      { "warmUpMs": 0, "ackDeadlineMs": 60000, "redis": { "listen": "127.0.0.1:0" },
        "limits": { "suspectFloorMs": 60000, "pullDeadlineMs": 60000, "tokenDeadlineMs": 60000,
                    "rangeDeadlineMs": 60000, "regenerateGraceMs": 60000, "redialDelayMsMax": 100 } }
      """;

  private static final Pattern PLACES =
      Pattern.compile("\"mesh\":\"[^\"]*:(\\d+)\".*\"redis\":\\[\"[^\"]*:(\\d+)\"");

  private static List<Sidecar> shared;
  private static Sidecar small;

  /** Where Tomcats connect. */
  public final int port;

  /** Where other sidecars connect: the port that it advertises. */
  public final int meshPort;

  private final String[] flags;
  private final Path directory;
  private final Process process;

  private Sidecar(String... flags) throws IOException {
    if (!Files.exists(MAIN)) throw new IllegalStateException("The sidecar is not built." + REMEDY);
    this.flags = flags.clone();
    directory = Files.createTempDirectory("session-mesh-");
    Path config = Files.writeString(directory.resolve("sidecar.json"), CONFIG);
    Path log = directory.resolve("log");
    List<String> words = new ArrayList<>(List.of("node", "--import", END_WITH_PARENT));
    words.addAll(List.of(MAIN.toString(), "serve", "--config", config.toString()));
    words.addAll(List.of(flags));
    ProcessBuilder builder = new ProcessBuilder(words).redirectError(log.toFile());
    builder.environment().keySet().retainAll(List.of("PATH", "HOME"));
    builder.environment().put("SESSION_MESH_CONTROL_DIR", directory.resolve("c").toString());
    builder.environment().put("NODE_COMPILE_CACHE", "target/node-cache");
    try {
      process = builder.start();
    } catch (IOException error) {
      throw new IllegalStateException("Cannot run `node`." + REMEDY, error);
    }
    Matcher places = PLACES.matcher(String.valueOf(process.inputReader().readLine()));
    if (!places.find()) throw new IllegalStateException("No sidecar: " + Files.readString(log));
    meshPort = Integer.parseInt(places.group(1));
    port = Integer.parseInt(places.group(2));
  }

  /** One of two linked sidecars that all tests share. A test leaves them running. */
  public static synchronized Sidecar shared(int index) throws Exception {
    if (shared == null) {
      Sidecar first = forAllTests();
      Sidecar second = forAllTests("--seeds", "127.0.0.1:" + first.meshPort);
      first.awaitPeers(1);
      second.awaitPeers(1);
      shared = List.of(first, second);
    }
    return shared.get(index);
  }

  /**
   * One for all tests that list sessions. The jar reuses the listing of a sidecar with many keys.
   */
  public static synchronized Sidecar small() throws Exception {
    if (small == null) {
      small = forAllTests();
      small.awaitPeers(0);
    }
    return small;
  }

  private static Sidecar forAllTests(String... flags) throws IOException {
    Sidecar sidecar = new Sidecar(flags);
    Runtime.getRuntime().addShutdownHook(new Thread(sidecar::remove));
    return sidecar;
  }

  /** Starts one for this test alone, with further flags of `session-mesh serve`. */
  public static Sidecar start(String... flags) throws IOException {
    Sidecar sidecar = new Sidecar(flags);
    Cleanup.whenOver(sidecar::remove);
    return sidecar;
  }

  /** Stops one of a {@link Pair} as an upgrade does, and returns its successor. */
  public Sidecar restart() throws Exception {
    signal("TERM");
    process.waitFor();
    Sidecar next = start(flags);
    next.awaitPeers(1);
    return next;
  }

  /** Waits until it is ready, and linked to so many others. */
  public void awaitPeers(long count) throws Exception {
    Patience.untilEquals(
        List.of(1L, count),
        () -> {
          List<?> info = (List<?>) ask("MESH.INFO");
          return List.of(info.get(3), info.get(info.indexOf("peers") + 1));
        });
  }

  /** Suspends it until {@link #resume}, or until the test is over. */
  public void pause() throws Exception {
    signal("STOP");
    Cleanup.whenOver(this::resume);
  }

  public void resume() throws Exception {
    if (process.isAlive()) signal("CONT");
  }

  public void signal(String name) throws Exception {
    String command = "kill -" + name + " " + process.pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor());
  }

  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  private void remove() {
    kill();
    try {
      Cleanup.delete(directory);
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }

  /** One Redis command. The reply is null, a Long, a List, or a String with a char a byte. */
  public Object ask(String... words) throws IOException {
    StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
    for (String each : words) command.append("$" + each.length() + "\r\n" + each + "\r\n");
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Patience.MS);
      socket.getOutputStream().write(command.toString().getBytes(ISO_8859_1));
      return reply(new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)));
    }
  }

  /**
   * Use this to repeat a command that asks the peers. A peer answers only 64 questions in a second,
   * and a Tomcat's own question must not be the one that it drops.
   */
  public Object poll(String... words) throws Exception {
    Thread.sleep(50);
    return ask(words);
  }

  private static Object reply(BufferedReader in) throws IOException {
    char kind = (char) in.read();
    String line = in.readLine();
    if (kind == '+') return line;
    if (kind == '-') throw new IOException(new String(line.getBytes(ISO_8859_1), UTF_8));
    long number = Long.parseLong(line);
    if (kind == ':') return number;
    if (number < 0) return null;
    if (kind == '*') {
      List<Object> items = new ArrayList<>();
      while (items.size() < number) items.add(reply(in));
      return items;
    }
    StringBuilder text = new StringBuilder();
    while (text.length() < number) text.append((char) in.read());
    in.readLine();
    return text.toString();
  }
}
