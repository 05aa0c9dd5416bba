package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutPolicyTest {
  /** A number in the steps lets so many milliseconds pass. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "an idle time is no silence        | 2000 | 0 | 2000",
        "a frozen sidecar                  | 2000 | 2000 | 0",
        "silence counts in the line too    | 2000 | 1500 send | 500",
        "a long line that moves            | 2000 | 60000 answer send | 2000",
        "other calls are answered          | 2000 | 5000 answer 500 | 1500",
        "but this one never is             | 2000 | 10000 answer | 0",
        "this JVM may have paused          | 2000 | 5000 send | 250",
        "another call has found it frozen  | 2000 | 2000 down send | 0",
        "it restarts                       | 2000 | gone 3000 | 9000",
        "it is known to be down            | 2000 | gone down | 2000",
        "it was back before it restarted   | 2000 | down answer gone | 12000",
        "there is no time-out              | 0    | 60000 | 2147483647",
      })
  void timeoutIsExtendedWhileTheSidecarMakesProgress(
      String name, int timeoutMs, String steps, int leftMs) {
    ManualClock clock = new ManualClock();
    TimeoutPolicy patience = new TimeoutPolicy(new Timeouts(500, timeoutMs, 10_000), clock);
    clock.pass(60_000);
    long queuedAt = clock.nanos();
    long sentAt = queuedAt;
    for (String step : steps.split(" ")) {
      if ("send".equals(step)) sentAt = clock.nanos();
      else if ("answer".equals(step)) patience.onReply();
      else if ("gone".equals(step)) patience.onDisconnected();
      else if ("down".equals(step)) patience.onDown();
      else clock.pass(Long.parseLong(step));
    }
    assertEquals(leftMs, patience.remainingMs(queuedAt, sentAt), name);
  }
}
