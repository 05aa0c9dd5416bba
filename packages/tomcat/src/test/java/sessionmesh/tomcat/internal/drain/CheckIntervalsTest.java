package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckIntervalsTest {
  private static final long NOW_MS = 1_000_000;

  private final CheckIntervals intervals = new CheckIntervals();

  private void checkEvery(int seconds, String client) {
    for (int ago = 6; ago >= 0; ago--)
      intervals.record(client, "haproxy".equals(client), NOW_MS - ago * seconds * 1_000L);
  }

  @ParameterizedTest
  @CsvSource({
    "0 10, 0",
    "0 10 20, 10",
    "0 7 30 35, 0",
    "0 2 4 60 62 64, 2",
    "0 1 10 11 20 21, 9",
    "0 10 20 200, 0"
  })
  void intervalIsTheLongestThatHasRepeated(String times, long seconds) {
    long nowMs = 0;
    for (String each : times.split(" ")) {
      nowMs = Long.parseLong(each) * 1_000;
      intervals.record("balancer", false, nowMs);
    }
    assertEquals(seconds * 1_000, intervals.balancerMs(nowMs));
  }

  @ParameterizedTest
  @CsvSource({"other, 10, 1, 10", "other, 2, 60, 2", "haproxy, 2, 15, 2", "other, 60, 90, 60"})
  void monitorCountsOnlyIfItMayBeASlowerBalancer(String name, int own, int monitor, long seconds) {
    checkEvery(own, name);
    checkEvery(monitor, "monitor");
    assertEquals(seconds * 1_000, intervals.balancerMs(NOW_MS));
  }

  @ParameterizedTest
  @CsvSource({"other, 2, 25, 2", "other, 25, 2, 2", "haproxy, 25, 2, 25"})
  void fastestPossibleBalancerDecidesARefusal(String name, int own, int monitor, long seconds) {
    checkEvery(own, name);
    checkEvery(monitor, "monitor");
    assertEquals(seconds * 1_000, intervals.balancerMsMin(NOW_MS));
  }

  @Test
  void clientCountsUntilItHasMissedThreeChecks() {
    checkEvery(10, "balancer");
    assertEquals(10_000, intervals.balancerMs(NOW_MS + 29_000));
    assertEquals(0, intervals.balancerMs(NOW_MS + 30_000));
  }
}
