package sessionmesh.tomcat.internal.drain;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Measures the interval of each client's health checks, and chooses the load balancer's.
 *
 * <p>Not thread-safe: the lock of {@link HealthChecks} guards it.
 */
final class CheckIntervals {
  /** Balancers check at least every 30 s by default. Beside one, a slower client is a monitor. */
  static final long BALANCER_INTERVAL_MS_MAX = 31_000;

  private static final int CLIENTS_MAX = 64;
  private static final int INTERVALS_MAX = 6;
  private static final long INTERVAL_MS_MAX = 120_000;

  /** A client counts until it has missed this many checks. */
  private static final int MISSED_CHECKS_MAX = 3;

  private static final class Client {
    final Deque<Long> intervals = new ArrayDeque<>();
    long checkedAtMs;
    boolean isHaproxy;

    /**
     * Returns the longest interval that has occurred twice, or 0. So a single pause does not count,
     * and neither do the short intervals between two balancers that look like one client.
     */
    long intervalMs() {
      return intervals.stream().filter(this::hasRepeated).reduce(0L, Math::max);
    }

    private boolean hasRepeated(long ms) {
      return intervals.stream().filter(each -> each <= ms && each >= ms - ms / 4).count() > 1;
    }
  }

  private final Map<String, Client> clients = new HashMap<>();

  void record(String name, boolean isHaproxy, long nowMs) {
    Client client = clients.get(name);
    if (client == null) {
      if (clients.size() >= CLIENTS_MAX) clients.clear();
      client = new Client();
      clients.put(name, client);
    } else if (nowMs - client.checkedAtMs > INTERVAL_MS_MAX) {
      client.intervals.clear();
    } else {
      if (client.intervals.size() == INTERVALS_MAX) client.intervals.remove();
      client.intervals.add(nowMs - client.checkedAtMs);
    }
    client.checkedAtMs = nowMs;
    client.isHaproxy = isHaproxy;
  }

  /**
   * Returns the load balancer's interval, or 0 if no client checks repeatedly. Only HAProxy's state
   * tells a balancer from a monitor. Without it, the slowest client counts, because a wait that is
   * too long fails no request.
   */
  long balancerMs(long nowMs) {
    return possibleBalancers(nowMs)
        .filter(ms -> ms <= BALANCER_INTERVAL_MS_MAX)
        .max()
        .orElse(balancerMsMin(nowMs));
  }

  /** Returns the shortest interval that may be the load balancer's, or 0. */
  long balancerMsMin(long nowMs) {
    return possibleBalancers(nowMs).min().orElse(0);
  }

  long fastestMs(long nowMs) {
    return current(nowMs, false).min().orElse(0);
  }

  private LongStream possibleBalancers(long nowMs) {
    return current(nowMs, current(nowMs, true).count() > 0);
  }

  private LongStream current(long nowMs, boolean isOnlyHaproxy) {
    return clients.values().stream()
        .filter(each -> each.isHaproxy || !isOnlyHaproxy)
        .filter(each -> nowMs - each.checkedAtMs < MISSED_CHECKS_MAX * each.intervalMs())
        .mapToLong(Client::intervalMs);
  }
}
