package sessionmesh.tomcat.internal.sidecar;

import java.io.File;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Jar;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;

/**
 * Reports an application's state to the sidecar, with MESH.REPORT and MESH.FACTS. It has its own
 * connections, so that it can also report an application that failed to start.
 */
public final class ReportClient implements AutoCloseable {
  private static final Timeouts TIMEOUTS = new Timeouts(1_000, 5_000, 0);

  /** A sidecar's node name, and the number of peers that respond to it. */
  public static final class Node {
    public final String name;
    public final long peers;

    private Node(String name, long peers) {
      this.name = name;
      this.peers = peers;
    }
  }

  /** The reply to MESH.NAMESAKE. */
  public static final class Comparison {
    public final String fingerprint;
    public final String node;

    /** Where a different application runs with the same keys, or empty if none does. */
    public final String stranger;

    /** Whether either application is too small to be sure that they differ. */
    public final boolean isUncertain;

    private Comparison(Object[] reply) {
      fingerprint = Replies.text(reply[0]);
      node = Replies.text(reply[1]);
      stranger = Replies.text(reply[2]);
      isUncertain = reply.length > 3 && Replies.number(reply[3]) == 1;
    }
  }

  private final RespPool pool;
  private final String application;
  private final Warnings warnings;
  private volatile boolean haveHealthChecksStopped;

  public ReportClient(
      InetSocketAddress address, String password, String application, Warnings warnings) {
    pool = new RespPool(address, password, TIMEOUTS);
    this.application = application;
    this.warnings = warnings;
  }

  public void send(
      String instance, String state, long stateDurationMs, String release, List<Object> facts) {
    List<Object> words = new ArrayList<>();
    Collections.addAll(
        words, "MESH.REPORT", instance, application, state, stateDurationMs, release, Jar.VERSION);
    warnings
        .localAttributes
        .byName()
        .forEach((name, count) -> Collections.addAll(words, "LOCAL", name, count));
    warnings
        .unreadableAttributes
        .byName()
        .forEach((name, count) -> Collections.addAll(words, "UNREADABLE", name, count));
    call(words);
    if (facts.isEmpty()) return;
    List<Object> factsCommand = new ArrayList<>(Arrays.asList("MESH.FACTS", instance));
    factsCommand.addAll(facts);
    haveHealthChecksStopped = "UNCHECKED".equals(Replies.text(call(factsCommand)));
  }

  /** Whether the sidecar's last reply said that this Tomcat's health checks have stopped. */
  public boolean haveHealthChecksStopped() {
    return haveHealthChecksStopped;
  }

  /** Asks the sidecar for its name and peer count. Returns empty if it does not answer. */
  public Optional<Node> fetchNode() {
    try {
      Object[] info = Replies.array(call(Collections.singletonList("MESH.INFO")), 6);
      return Optional.of(new Node(Replies.text(info[1]), Replies.number(info[5])));
    } catch (MeshUnavailableException error) {
      return Optional.empty();
    }
  }

  /**
   * Asks whether every running Tomcat of the application has the keys with these digests. Returns
   * empty if the sidecar does not answer, or cannot tell.
   */
  public Optional<Boolean> isKeyShared(String digests) {
    try {
      Object reply = pool.call(bytesOf(Arrays.asList("MESH.HASKEY", application, digests)));
      return Optional.ofNullable(reply).map(answer -> Replies.number(answer) == 1);
    } catch (MeshUnavailableException error) {
      return Optional.empty();
    }
  }

  /**
   * Compares the application with the running ones that have its key prefix. Returns empty if the
   * sidecar does not answer, or cannot compare.
   */
  public Optional<Comparison> compare(
      String keyPrefix, File catalinaBase, String displayName, List<String> files) {
    List<Object> words = new ArrayList<>();
    Collections.addAll(
        words, "MESH.NAMESAKE", keyPrefix, String.valueOf(catalinaBase), displayName);
    words.addAll(files);
    try {
      return Optional.of(new Comparison(Replies.array(pool.call(bytesOf(words)), 3)));
    } catch (MeshUnavailableException error) {
      return Optional.empty();
    }
  }

  private static List<byte[]> bytesOf(List<?> words) {
    return words.stream()
        .map(word -> word.toString().getBytes(StandardCharsets.UTF_8))
        .collect(Collectors.toList());
  }

  private Object call(List<?> words) {
    try {
      return pool.call(bytesOf(words));
    } catch (MeshUnavailableException error) {
      // Warn here: requests may still work with an older sidecar, so nothing else would log this.
      if (Replies.isErrorReply(error, RespPool.UNKNOWN_COMMAND)) {
        warnings.warnOnce(Problem.SM_TOMCAT_OLD_SIDECAR, pool.address());
      }
      throw error;
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
