package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;

@ExtendWith(Cleanup.class)
class HealthChecksTest {
  private static final long NOTICE_MS = 600_000;

  @Test
  void stopInKubernetesWaitsEvenWithoutAPreviousHealthCheck() {
    HealthChecks checks =
        new HealthChecks(Collections.singletonMap("KUBERNETES_SERVICE_HOST", "localhost"));
    assertFalse(checks.stopNoticedAt(NOTICE_MS).hasPassed());
    assertTrue(checks.stopNoticedAt(0).hasPassed());
  }

  @Test
  void stopOutsideKubernetesWaitsOnlyAfterAHealthCheck() {
    HealthChecks checks = new HealthChecks(Collections.emptyMap());
    assertTrue(checks.stopNoticedAt(NOTICE_MS).hasPassed());
    checks.recordCheck("balancer", true, NOTICE_MS);
    assertFalse(checks.stopNoticedAt(NOTICE_MS).hasPassed());
  }

  @Test
  void reportsTheCheckIntervalOfARepeatClientUntilManyOthersEvictIt() throws Exception {
    HealthChecks checks = new HealthChecks(Map.of());
    assertEquals(List.of(), checks.facts());
    checks.recordCheck("balancer", true, 0);
    assertEquals(
        List.of("checkedAgoMs"), checks.facts().stream().filter(String.class::isInstance).toList());
    Patience.until(
        "it knows the pace",
        () -> {
          checks.recordCheck("balancer", true, 0);
          return checks.facts().containsAll(List.of("checkIntervalMs", "uncheckedMs"));
        });
    for (int asker = 0; asker < 64; asker++) checks.recordCheck("stranger " + asker, true, 0);
    assertFalse(checks.facts().contains("checkIntervalMs"));
  }

  @Test
  void checksCountAsStoppedIfTheSidecarSaysSoUntilTheNextCheckArrives() {
    HealthChecks checks = new HealthChecks(Map.of());
    checks.recordResponse(true);
    assertEquals("unknown", checks.state(false));
    assertEquals("stopped", checks.state(true));
    checks.recordCheck("balancer", true, 0);
    assertEquals("unknown", checks.state(true));
  }

  @Test
  void reportsBothIntervalsIfOneClientChecksMuchMoreOftenThanAnother() throws Exception {
    HealthChecks checks = new HealthChecks(Map.of());
    Patience.until(
        "it knows both intervals",
        () -> {
          checks.recordCheck("monitor", true, 0);
          for (int i = 0; i < 8; i++) {
            Thread.sleep(5);
            checks.recordCheck("balancer", true, 0);
          }
          return checks.facts().containsAll(List.of("checkIntervalMs", "fastestCheckMs"));
        });
  }

  @Test
  void warnsOnceIfHealthChecksAreTooInfrequentForTheNoticePeriod() throws Exception {
    Logs logs = new Logs();
    HealthChecks checks = new HealthChecks(Map.of());
    Callable<Integer> ask =
        () -> {
          Thread.sleep(50);
          checks.recordCheck("balancer", true, 100);
          return logs.with("SM_TOMCAT_SLOW_CHECKS").size();
        };
    untilEquals(1, ask);
    assertEquals(1, ask.call());
  }
}
