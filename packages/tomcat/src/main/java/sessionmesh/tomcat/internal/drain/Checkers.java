package sessionmesh.tomcat.internal.drain;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tells a load balancer's health checks from a monitor's, which go on while the server is in
 * maintenance. Both come through one proxy, so only their headers differ. This Tomcat reports the
 * kind that checks it, and the commands compare that with the other Tomcats.
 *
 * <p>Not thread-safe: the lock of {@link HealthChecks} guards it.
 */
final class Checkers {
  /** The kind that is most surely a load balancer comes first. */
  enum Kind {
    /** It sends HAProxy's state. */
    HAPROXY,
    /** It sends no User-Agent, like HAProxy by default, and unlike most monitors. */
    NAMELESS,
    OTHER
  }

  /** For so long after a check, a kind that has never been regular may be about to become so. */
  private static final long UNDECIDED_MS = 60_000;

  private static final class Checker {
    final HealthCheckMonitor monitor = new HealthCheckMonitor();
    long checkedAtMs;
  }

  private final Map<Kind, Checker> checkers = new EnumMap<>(Kind.class);

  void record(Kind kind, long nowMs, boolean isReady) {
    if (kind == Kind.OTHER) return;
    Checker checker = checkers.computeIfAbsent(kind, key -> new Checker());
    checker.monitor.recordCheck(nowMs, isReady);
    checker.checkedAtMs = nowMs;
  }

  /** Given that checks are regular, returns the first kind that sends them, if that is known. */
  Optional<String> regularKind(long nowMs) {
    for (Map.Entry<Kind, Checker> each : checkers.entrySet()) {
      OptionalLong uncheckedMs = each.getValue().monitor.uncheckedMs(nowMs);
      if (uncheckedMs.orElse(-1) == 0) return nameOf(each.getKey());
      boolean isRecent = nowMs - each.getValue().checkedAtMs < UNDECIDED_MS;
      if (!uncheckedMs.isPresent() && isRecent) return Optional.empty();
    }
    return nameOf(Kind.OTHER);
  }

  private static Optional<String> nameOf(Kind kind) {
    return Optional.of(kind.name().toLowerCase(Locale.ROOT));
  }
}
