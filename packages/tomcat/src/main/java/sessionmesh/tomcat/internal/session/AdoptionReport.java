package sessionmesh.tomcat.internal.session;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import sessionmesh.tomcat.internal.report.LogText;

/**
 * Counts what becomes of the saved sessions. If `tomcat install --keep-sessions` waits for that, it
 * has created a file beside them. That file gets a line each second and at the end, with tabs
 * between the fields:
 *
 * <pre>
 *   running|ended  SAVED  ADOPTED  EXPIRED  KNOWN  REASON
 * </pre>
 */
final class AdoptionReport {
  private static final String FILE = "session-mesh-adoption";
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** `KNOWN`: the cluster has that session already, or has ended it. */
  enum Fate {
    ADOPTED,
    EXPIRED,
    KNOWN
  }

  private final int[] counts = new int[Fate.values().length];
  private final OutputStream out;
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

  void begin(int savedCount) {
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

  int adopted() {
    return counts[Fate.ADOPTED.ordinal()];
  }

  private void showProgress() {
    if (System.nanoTime() - writtenAtNanos >= PAUSE_NANOS) write("running");
  }

  @SuppressWarnings("PMD.EmptyCatchBlock") // reason: a report must not end the adoption
  private void write(String state) {
    if (out == null) return;
    writtenAtNanos = System.nanoTime();
    StringJoiner line = new StringJoiner("\t", "", "\n").add(state).add(String.valueOf(saved));
    for (int count : counts) line.add(String.valueOf(count));
    try {
      out.write(line.add(reason).toString().getBytes(StandardCharsets.UTF_8));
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
