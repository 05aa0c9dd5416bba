package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCheckMonitorTest {
  /** Times are in seconds. A check that ends with ! was answered "not ready". */
  @ParameterizedTest
  @CsvSource({
    "a single request, 0, 600, -1",
    "a person, 0 3 6, 600, -1",
    "a script that waits for a start, 0! 1! 2! 3! 4! 5! 6, 600, -1",
    "checks that go on, 0 2 4 6 8, 12, 0",
    "checks that fail, 0 2 4 6 8 10! 12! 14! 16!, 17, 0",
    "slow checks, 0 30 60 90 120, 200, 0",
    "two balancers, 0 0 10 10 20 20, 45, 0",
    "checks that have slowed down, 0 2 4 6 8 38 68, 97, 0",
    "checks that have stopped, 0 2 4 6 8, 15, 7",
    "a single request since, 0 2 4 6 8 60, 61, 53",
    "checks that are back, 0 2 4 6 8 600 602, 603, 0",
  })
  void reportsHowLongRegularHealthChecksHaveBeenMissing(
      String name, String checks, long now, long expected) {
    HealthCheckMonitor pace = new HealthCheckMonitor();
    for (String each : checks.split(" ")) {
      pace.recordCheck(Long.parseLong(each.replace("!", "")) * 1_000, !each.endsWith("!"));
    }
    assertEquals(expected * 1_000, pace.uncheckedMs(now * 1_000).orElse(-1_000), name);
  }

  @Test
  void adaptsWhenTheLoadBalancerShortensItsCheckInterval() {
    HealthCheckMonitor pace = new HealthCheckMonitor();
    for (long atMs = 0; atMs <= 70_000; atMs += atMs < 60_000 ? 10_000 : 1_000)
      pace.recordCheck(atMs, true);
    assertEquals(5_000, pace.uncheckedMs(75_000).getAsLong());
  }
}
