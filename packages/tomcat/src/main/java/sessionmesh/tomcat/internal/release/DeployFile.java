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
 * What a running `tomcat deploy` asks of Tomcat. It is a file in the appBase, so no visitor can ask
 * the same, and it outlasts a restart. Both sides append lines, and the last value of a name holds.
 *
 * <pre>
 *   context=/shop            the application
 *   before=MARK              each other start is not ready
 *   isNew=true               it has no users yet, so the rest of Tomcat stays ready
 *   isLast=true              no other Tomcat takes its users, so its replacement fails no check
 *   stop=wait|reached|go     its stop waits while the command saves its files
 *   start=wait|reached|go    its start waits while the command puts them back
 * </pre>
 */
final class DeployFile {
  private static final Log LOG = LogFactory.getLog(DeployFile.class);

  /** The command writes every second. After this long, it has died. */
  private static final long SILENCE_MS = 5_000;

  private static final long LOOK_MS = 20;
  private static final long BYTES_MAX = 1 << 20;

  private final File file;

  DeployFile(File appBase) {
    file = new File(appBase, ".session-mesh-deploy");
  }

  /** Empty unless a command is running. */
  Properties orders() {
    boolean isLive = Math.abs(System.currentTimeMillis() - file.lastModified()) < SILENCE_MS;
    return isLive ? read() : new Properties();
  }

  /** Waits at the step "stop" or "start", if the command has asked for that. */
  void pause(String context, String step) {
    Properties orders = orders();
    if (!context.equals(orders.get("context")) || !"wait".equals(orders.get(step))) return;
    try {
      byte[] line = (step + "=reached\n").getBytes(StandardCharsets.UTF_8);
      Files.write(file.toPath(), line, StandardOpenOption.APPEND);
      while ("reached".equals(orders().get(step))) Thread.sleep(LOOK_MS);
    } catch (IOException error) {
      LOG.warn(Problem.SM_TOMCAT_DEPLOY_FILE.message(error));
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * If the command has died after replacing the WAR, Tomcat is about to delete `directory`, and
   * would empty each folder that is linked into it. The command's copy has those links.
   */
  void detachLinksIfAbandoned(String mark, File directory) {
    Properties orders = read();
    if (!mark.equals(orders.get("before")) || "go".equals(orders.getProperty("stop", "go"))) return;
    try (Stream<Path> all = Files.walk(directory.toPath())) {
      for (Path link : all.filter(Files::isSymbolicLink).toArray(Path[]::new)) Files.delete(link);
    } catch (IOException | UncheckedIOException error) {
      LOG.warn(Problem.SM_TOMCAT_DEPLOY_FILE.message(error));
    }
  }

  private Properties read() {
    Properties orders = new Properties();
    if (!file.isFile() || file.length() > BYTES_MAX) return orders;
    try (Reader in = Files.newBufferedReader(file.toPath())) {
      orders.load(in);
    } catch (IOException | IllegalArgumentException error) {
      LOG.debug("[session-mesh] the deploy has just ended", error);
    }
    return orders;
  }
}
