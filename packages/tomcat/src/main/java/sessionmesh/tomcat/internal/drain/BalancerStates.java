package sessionmesh.tomcat.internal.drain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads what HAProxy tells a server with {@code http-check send-state}, as in {@code UP;
 * name=shop/one; node=lb; weight=1/2}. The weights are the server's own, and the sum of those in
 * use.
 *
 * <p>A drained server is told UP and its old weight, so only the sum shows a drain. A server beside
 * a backup is told {@code 1/1} too. So a server with all the weight counts as alone, unless one of
 * these suggests a backup:
 *
 * <ul>
 *   <li>The sum was above 0 when this server was last DOWN, so another one took the users.
 *   <li>HAProxy has started anew, and so has forgotten its drains. With a state file it keeps them,
 *       but its first check then says a plain UP.
 * </ul>
 *
 * <p>During {@code slowstart}, HAProxy adds {@code throttle=N%}, and rounds both weights up, so two
 * servers in use are each told {@code 1/1}. Such a server counts like one beside a backup: it is
 * alone only if another Tomcat says so too.
 *
 * <p>Not thread-safe: the lock of {@link HealthChecks} guards it.
 */
final class BalancerStates {
  private static final Pattern STATE =
      Pattern.compile("([^;]*);.* (name=.*); weight=(\\d{1,9})/(\\d{1,9})\\b.*");

  /** The state at the first check of a new HAProxy process, and after one failed check. */
  private static final String FIRST_STATE = "UP 1/";

  private static final int BALANCERS_MAX = 64;
  private static final int HEADER_LENGTH_MAX = 1_000;

  /** A balancer's word counts until it has missed this many checks. */
  private static final int MISSED_CHECKS_MAX = 3;

  private static final long INTERVAL_MS_MIN = 1_000;
  private static final long INTERVAL_MS_MAX = 60_000;

  /** What the checks so far suggest about the other servers. */
  private enum Others {
    UNKNOWN,
    ACTIVE,
    BACKUP
  }

  private static final class Balancer {
    long checkedAtMs;
    long intervalMs;
    long earlierIntervalMs;
    Others others = Others.UNKNOWN;
    boolean hasFailed;
    boolean hasAllWeight;
    boolean isUnused;
    boolean isAlone;

    /** Two balancers can have one name, and their checks then alternate. */
    boolean wasAlone;

    void learn(String state, int own, int sum, boolean isReady, boolean isThrottled) {
      // An unanswered check looks like a new process, so it cannot undo a drain that was seen.
      boolean hasSeenDrain = isAlone && others == Others.ACTIVE;
      boolean isNewProcess = state.startsWith(FIRST_STATE) && !hasFailed && !hasSeenDrain;
      if (state.startsWith("DOWN")) others = sum > 0 ? Others.BACKUP : Others.UNKNOWN;
      else if (sum > own) others = Others.ACTIVE;
      else if (isNewProcess) others = Others.BACKUP;
      isUnused = own == 0;
      hasAllWeight = state.startsWith("UP") && own > 0 && sum == own;
      wasAlone = isAlone;
      // With a sum of 0, the first server to return will be the only one.
      boolean isExplained = others == Others.BACKUP || isThrottled;
      isAlone = (hasAllWeight && !isExplained) || (isReady && own > 0 && sum == 0);
      hasFailed = !isReady;
    }

    boolean isCurrent(long nowMs) {
      long usualMs = Math.max(Math.max(intervalMs, earlierIntervalMs), INTERVAL_MS_MIN);
      return nowMs - checkedAtMs <= MISSED_CHECKS_MAX * Math.min(usualMs, INTERVAL_MS_MAX);
    }
  }

  private final Map<String, Balancer> balancers = new HashMap<>();

  void record(String header, boolean isReady, long nowMs) {
    Matcher told = STATE.matcher(header);
    if (header.length() > HEADER_LENGTH_MAX || !told.matches()) return;
    if (balancers.size() >= BALANCERS_MAX) balancers.clear();
    Balancer known = balancers.get(told.group(2));
    Balancer balancer = known == null ? new Balancer() : known;
    balancers.put(told.group(2), balancer);
    balancer.earlierIntervalMs = balancer.intervalMs;
    balancer.intervalMs = known == null ? 0 : nowMs - balancer.checkedAtMs;
    balancer.checkedAtMs = nowMs;

    int own = Integer.parseInt(told.group(3));
    int sum = Integer.parseInt(told.group(4));
    balancer.learn(told.group(1), own, sum, isReady, header.contains("; throttle="));
  }

  /**
   * Returns "alone" if any balancer uses only one server, which may be this one, or "backed" if
   * each such balancer seems to have a backup. Returns "unused" if all give this server no weight.
   */
  Optional<String> verdict(long nowMs) {
    List<Balancer> current =
        balancers.values().stream()
            .filter(each -> each.isCurrent(nowMs))
            .collect(Collectors.toList());
    if (current.stream().anyMatch(each -> each.isAlone || each.wasAlone))
      return Optional.of("alone");
    if (current.stream().anyMatch(each -> each.hasAllWeight)) return Optional.of("backed");
    boolean isUnused = !current.isEmpty() && current.stream().allMatch(each -> each.isUnused);
    return isUnused ? Optional.of("unused") : Optional.empty();
  }
}
