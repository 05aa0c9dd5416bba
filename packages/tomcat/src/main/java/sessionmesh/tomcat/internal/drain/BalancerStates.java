package sessionmesh.tomcat.internal.drain;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what HAProxy tells a server with {@code http-check send-state}, as in {@code UP;
 * name=shop/one; node=lb; weight=1/2}. The weights are the server's own, and the sum of those in
 * use.
 *
 * <p>A drained server is told UP and its old weight, so only the sum shows a drain. A server beside
 * a backup is also told {@code 1/1}, but always: the sum has never counted another server.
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

  private static final class Balancer {
    long checkedAtMs;
    long intervalMs;
    long earlierIntervalMs;
    boolean hasPassed;
    boolean hasUsedOthers;
    boolean isUnused;
    boolean isAlone;

    /** Two balancers can have one name, and their checks then alternate. */
    boolean wasAlone;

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

    boolean isUp = told.group(1).startsWith("UP");
    int own = Integer.parseInt(told.group(3));
    int sum = Integer.parseInt(told.group(4));
    // A reloaded HAProxy has forgotten its drains, and may have another list of servers.
    if (balancer.hasPassed && told.group(1).startsWith(FIRST_STATE)) balancer.hasUsedOthers = false;
    if (isUp && sum > own) balancer.hasUsedOthers = true;
    balancer.hasPassed = isReady;
    balancer.isUnused = own == 0;
    balancer.wasAlone = balancer.isAlone;
    balancer.isAlone = isUp && own > 0 && sum == own && balancer.hasUsedOthers;
  }

  /**
   * Returns "alone" if any balancer has only one server left, which may be this one, and "unused"
   * if all give this one no weight.
   */
  Optional<String> verdict(long nowMs) {
    boolean isTold = false;
    boolean isUnused = true;
    for (Balancer each : balancers.values()) {
      if (!each.isCurrent(nowMs)) continue;
      if (each.isAlone || each.wasAlone) return Optional.of("alone");
      isTold = true;
      isUnused &= each.isUnused;
    }
    return isTold && isUnused ? Optional.of("unused") : Optional.empty();
  }
}
