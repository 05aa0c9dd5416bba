package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * The file through which a running {@code tomcat deploy} gives instructions to Tomcat. It is in the
 * appBase, so that HTTP clients cannot give such instructions, and so that they survive a restart.
 * The command and Tomcat both append lines, and the last value of a name applies.
 *
 * <pre>
 *   context=/shop            the application that is being deployed
 *   before=START_ID          the start before the deploy; any later one fails health checks
 *   isNew=true               the application is new, so the rest of Tomcat stays ready
 *   isLast=true              no other Tomcat can take the users, so health checks keep passing
 *   isLeaving=true           health checks fail already, so that users leave before the stop
 *   isFailing=true           requests wait already, because this release would fail them
 *   stop=wait|reached|go     the stop pauses while the command backs up the application's files
 *   start=wait|reached|go    the start pauses while the command restores those files
 * </pre>
 */
final class DeployFile {
  private static final Log LOG = LogFactory.getLog(DeployFile.class);

  /**
   * The command writes to the file every second. After this long without a write, it counts as
   * dead.
   */
  private static final long COMMAND_TIMEOUT_MS = 5_000;

  private static final long POLL_INTERVAL_MS = 20;
  private static final long BYTES_MAX = 1 << 20;

  private final File file;

  DeployFile(File appBase) {
    file = new File(appBase, ".session-mesh-deploy");
  }

  /** Returns the command's instructions, which are empty unless the command is running. */
  Properties instructions() {
    boolean isCommandRunning =
        Math.abs(System.currentTimeMillis() - file.lastModified()) < COMMAND_TIMEOUT_MS;
    return isCommandRunning ? read() : new Properties();
  }

  /** Waits at the step "stop" or "start", if the command has asked for that. */
  void pauseIfRequested(String context, String step) {
    Properties instructions = instructions();
    if (!context.equals(instructions.get("context")) || !"wait".equals(instructions.get(step)))
      return;
    try {
      byte[] line = (step + "=reached\n").getBytes(StandardCharsets.UTF_8);
      Files.write(file.toPath(), line, StandardOpenOption.APPEND);
      while ("reached".equals(instructions().get(step))) Thread.sleep(POLL_INTERVAL_MS);
    } catch (IOException error) {
      LOG.warn(Problem.SM_TOMCAT_DEPLOY_FILE.message(error));
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Removes the symbolic links in {@code directory} if the command has died after replacing the
   * WAR. Tomcat is about to delete that directory, and would also empty the links' targets. The
   * command's backup still has the links.
   */
  void detachLinksIfAbandoned(String startId, File directory) {
    Properties instructions = read();
    if (!startId.equals(instructions.get("before"))
        || "go".equals(instructions.getProperty("stop", "go"))) return;
    try (Stream<Path> all = Files.walk(directory.toPath())) {
      for (Path link : all.filter(Files::isSymbolicLink).toArray(Path[]::new)) Files.delete(link);
    } catch (IOException | UncheckedIOException error) {
      LOG.warn(Problem.SM_TOMCAT_DEPLOY_FILE.message(error));
    }
  }

  private Properties read() {
    Properties instructions = new Properties();
    if (!file.isFile() || file.length() > BYTES_MAX) return instructions;
    try (Reader in = Files.newBufferedReader(file.toPath())) {
      instructions.load(in);
    } catch (IOException | IllegalArgumentException error) {
      LOG.debug("[session-mesh] the deploy has just ended", error);
    }
    return instructions;
  }
}
