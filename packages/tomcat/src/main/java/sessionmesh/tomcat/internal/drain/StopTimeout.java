package sessionmesh.tomcat.internal.drain;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * Asks systemd how long this process may take to stop. Only a Tomcat with slow health checks asks.
 *
 * <p>Guarded by its own monitor.
 */
final class StopTimeout {
  private static final Log LOG = LogFactory.getLog(StopTimeout.class);

  /** systemd's default, which applies until systemd has answered. */
  private static final long DEFAULT_MS = 90_000;

  /** What shutdown.sh waits without an argument. */
  private static final long SCRIPT_SECONDS = 5;

  private static final long ANSWER_MS = 2_000;

  private static final Pattern UNIT =
      Pattern.compile(":/system\\.slice/(?:.*/)?([^/\\n]+\\.service)$", Pattern.MULTILINE);
  private static final Pattern TIMEOUT = Pattern.compile("(?m)^TimeoutStopUSec=(.+)");
  private static final Pattern TIME_PART = Pattern.compile("([\\d.]+)([a-z]+)");
  private static final Pattern SCRIPT =
      Pattern.compile("argv\\[]=[^;]*(?:shutdown\\.sh|catalina\\.sh stop)(?: (\\d{1,9}))?");
  private static final List<String> TIME_UNITS = Arrays.asList("us", "ms", "s", "min");
  private static final double[] TIME_UNITS_MS = {0.001, 1, 1_000, 60_000};

  private long knownMs;
  private Deadline askedAt = Deadline.afterMs(Integer.MIN_VALUE);

  /**
   * Keeps its last answer if systemd gives none, as while the machine shuts down. Returns 0 without
   * a unit, because a container or a script may then kill Tomcat at any time.
   */
  synchronized long ms(long ageMsMax) {
    if (askedAt.elapsedMs() < ageMsMax) return knownMs;
    try {
      byte[] groups = Files.readAllBytes(Paths.get("/proc/self/cgroup"));
      Optional<String> unit = unitIn(new String(groups, StandardCharsets.UTF_8));
      if (unit.isPresent())
        knownMs = msIn(show(unit.get())).orElse(hasUnit() ? knownMs : DEFAULT_MS);
    } catch (IOException | SecurityException error) {
      LOG.debug("[session-mesh] the time to stop is not known", error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
    askedAt = Deadline.afterMs(0);
    return knownMs;
  }

  /** False until {@link #ms} has found one. */
  synchronized boolean hasUnit() {
    return knownMs > 0;
  }

  static Optional<String> unitIn(String controlGroups) {
    Matcher unit = UNIT.matcher(controlGroups);
    return unit.find() ? Optional.of(unit.group(1)) : Optional.empty();
  }

  /** If ExecStop is Tomcat's script, the signal that follows the script's wait ends Java. */
  static OptionalLong msIn(String properties) {
    Matcher timeout = TIMEOUT.matcher(properties);
    if (!timeout.find()) return OptionalLong.empty();
    double ms = 0;
    for (Matcher part = TIME_PART.matcher(timeout.group(1)); part.find(); ) {
      int at = TIME_UNITS.indexOf(part.group(2));
      ms += at < 0 ? Long.MAX_VALUE : Double.parseDouble(part.group(1)) * TIME_UNITS_MS[at];
    }
    long timeoutMs = ms > 0 ? (long) ms : Long.MAX_VALUE;
    Matcher script = SCRIPT.matcher(properties);
    if (!script.find()) return OptionalLong.of(timeoutMs);
    long seconds = script.group(1) == null ? SCRIPT_SECONDS : Long.parseLong(script.group(1));
    return OptionalLong.of(Math.min(timeoutMs, TimeUnit.SECONDS.toMillis(seconds)));
  }

  private static String show(String unit) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("systemctl", "show", "--property=TimeoutStopUSec,ExecStop", "--", unit)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      if (!process.waitFor(ANSWER_MS, TimeUnit.MILLISECONDS)) return "";
      return output.lines().collect(Collectors.joining("\n"));
    } finally {
      process.destroyForcibly();
    }
  }
}
