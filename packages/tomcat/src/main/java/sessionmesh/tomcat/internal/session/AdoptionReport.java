package sessionmesh.tomcat.internal.session;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import sessionmesh.tomcat.internal.report.LogText;

/**
 * Counts what becomes of the saved sessions. If `tomcat install --keep-sessions` waits for that, it
 * has created a file beside them. That file gets a line each second and at the end, with tabs
 * between the fields:
 *
 * <pre>
 *   running|ended  SAVED  ADOPTED  EXPIRED  KNOWN  REASON  packed|plain  (SESSIONS  VALUE)...
 * </pre>
 *
 * The pairs name the values that were left out. An empty name stands for all beyond the limit.
 */
final class AdoptionReport {
  private static final String FILE = "session-mesh-adoption";
  private static final int LABELS_MAX = 100;
  private static final int LABEL_LENGTH_MAX = 400;
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** `KNOWN`: the cluster has that session already, or has ended it. */
  enum Fate {
    ADOPTED,
    EXPIRED,
    KNOWN
  }

  private final int[] counts = new int[Fate.values().length];
  private final OutputStream out;
  private final Map<String, Integer> leftOut = new HashMap<>();
  private boolean isPacked = true;
  private int saved;
  private String reason = "";
  private long writtenAtNanos = System.nanoTime();

  AdoptionReport(Path sessions) {
    out = open(sessions.resolveSibling(FILE));
  }

  /** Null if no command waits. It reads through its own descriptor, so the name can go at once. */
  private static OutputStream open(Path file) {
    try {
      OutputStream opened = Files.newOutputStream(file, StandardOpenOption.APPEND);
      Files.deleteIfExists(file);
      return opened;
    } catch (IOException absent) {
      return null;
    }
  }

  void begin(int savedCount, boolean isFromPacked) {
    isPacked = isFromPacked;
    saved = savedCount;
    write("running");
  }

  void count(Fate fate) {
    counts[fate.ordinal()]++;
    showProgress();
  }

  /** The latest reason stands for all, because one that spoils the rest of the file comes last. */
  void fail(String why) {
    reason = LogText.oneLine(why);
    showProgress();
  }

  /** The adopting threads call it, once for each session that lacks this value. */
  synchronized void leaveOut(String label) {
    String line = LogText.oneLine(label);
    String shown = line.substring(0, Math.min(line.length(), LABEL_LENGTH_MAX));
    boolean fits = leftOut.size() < LABELS_MAX || leftOut.containsKey(shown);
    leftOut.merge(fits ? shown : "", 1, Integer::sum);
  }

  int adopted() {
    return counts[Fate.ADOPTED.ordinal()];
  }

  private void showProgress() {
    if (System.nanoTime() - writtenAtNanos >= PAUSE_NANOS) write("running");
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: a report must not end the adoption
  private synchronized void write(String state) {
    if (out == null) return;
    writtenAtNanos = System.nanoTime();
    StringJoiner line = new StringJoiner("\t", "", "\n").add(state).add(String.valueOf(saved));
    for (int count : counts) line.add(String.valueOf(count));
    line.add(reason).add(isPacked ? "packed" : "plain");
    leftOut.forEach((label, count) -> line.add(String.valueOf(count)).add(label));
    try {
      out.write(line.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException diskIsFull) {
      // The command says that it has not heard of the end.
    }
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: a report must not end the adoption
  void end() {
    write("ended");
    try {
      if (out != null) out.close();
    } catch (IOException diskIsFull) {
      // As for a write.
    }
  }
}
