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
 * Counts the outcomes of adopting the saved sessions. If {@code tomcat install --keep-sessions} is
 * waiting for the result, it has created a report file beside the sessions file. This class appends
 * a line of tab-separated fields to that file about once a second, and at the end:
 *
 * <pre>
 *   running|ended  SAVED  ADOPTED  EXPIRED  KNOWN  REASON  packed|plain  (SESSIONS  VALUE)...
 * </pre>
 *
 * Each pair names a value that was left out, and counts the sessions that lost it. An empty name
 * stands for all values beyond {@code LABELS_MAX}.
 *
 * <p>This object's monitor guards {@code omittedCounts}, which the worker threads update. Only the
 * thread that runs the adoption uses the other fields.
 */
final class AdoptionReport {
  private static final String FILE_NAME = "session-mesh-adoption";
  private static final int LABELS_MAX = 100;
  private static final int LABEL_LENGTH_MAX = 400;
  private static final long WRITE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * What became of a saved session. {@code KNOWN} means that the cluster already has the session,
   * or has ended it.
   */
  enum Outcome {
    ADOPTED,
    EXPIRED,
    KNOWN
  }

  private final int[] counts = new int[Outcome.values().length];
  private final OutputStream out;
  private final Map<String, Integer> omittedCounts = new HashMap<>();
  private boolean isPacked = true;
  private int savedSessionCount;
  private String failureReason = "";
  private long writtenAtNanos = System.nanoTime();

  AdoptionReport(Path sessionsFile) {
    out = open(sessionsFile.resolveSibling(FILE_NAME));
  }

  /**
   * Opens the report file, or returns null if no command has created one. The file is deleted at
   * once, because the command reads it through a descriptor that it already has open.
   */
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
    savedSessionCount = savedCount;
    write("running");
  }

  void count(Outcome outcome) {
    counts[outcome.ordinal()]++;
    showProgress();
  }

  /** Records a failure. Only the latest reason is kept, because a fatal error always comes last. */
  void fail(String message) {
    failureReason = LogText.oneLine(message);
    showProgress();
  }

  /** Counts one session from which this value was left out. Called by the worker threads. */
  synchronized void countOmittedValue(String label) {
    String line = LogText.oneLine(label);
    String truncated = line.substring(0, Math.min(line.length(), LABEL_LENGTH_MAX));
    boolean fits = omittedCounts.size() < LABELS_MAX || omittedCounts.containsKey(truncated);
    omittedCounts.merge(fits ? truncated : "", 1, Integer::sum);
  }

  int adoptedCount() {
    return counts[Outcome.ADOPTED.ordinal()];
  }

  private void showProgress() {
    if (System.nanoTime() - writtenAtNanos >= WRITE_INTERVAL_NANOS) write("running");
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: a report must not end the adoption
  private synchronized void write(String state) {
    if (out == null) return;
    writtenAtNanos = System.nanoTime();
    StringJoiner line =
        new StringJoiner("\t", "", "\n").add(state).add(String.valueOf(savedSessionCount));
    for (int count : counts) line.add(String.valueOf(count));
    line.add(failureReason).add(isPacked ? "packed" : "plain");
    omittedCounts.forEach((label, count) -> line.add(String.valueOf(count)).add(label));
    try {
      out.write(line.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException diskIsFull) {
      // Ignored: the waiting command reports it if the final line never arrives.
    }
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: a report must not end the adoption
  void end() {
    write("ended");
    try {
      if (out != null) out.close();
    } catch (IOException diskIsFull) {
      // Ignored, like a failed write.
    }
  }
}
