package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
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
    checks.recordCheck("balancer", false, true);
    assertFalse(checks.stopNoticedAt(NOTICE_MS).hasPassed());
  }

  @Test
  void reportsTheCheckIntervalOfARepeatClientUntilManyOthersEvictIt() throws Exception {
    HealthChecks checks = new HealthChecks(Map.of());
    assertEquals(List.of(), checks.facts());
    checks.recordCheck("balancer", false, true);
    assertEquals(
        List.of("checkedAgoMs"), checks.facts().stream().filter(String.class::isInstance).toList());
    Patience.until(
        "it knows the pace",
        () -> {
          checks.recordCheck("balancer", false, true);
          return checks.facts().containsAll(List.of("checkIntervalMs", "uncheckedMs"));
        });
    for (int asker = 0; asker < 64; asker++) checks.recordCheck("stranger " + asker, false, true);
    assertFalse(checks.facts().contains("checkIntervalMs"));
  }

  @Test
  void checksCountAsStoppedIfTheSidecarSaysSoUntilTheNextCheckArrives() {
    HealthChecks checks = new HealthChecks(Map.of());
    checks.recordResponse(true);
    assertEquals("unknown", checks.state(false));
    assertEquals("stopped", checks.state(true));
    checks.recordCheck("balancer", false, true);
    assertEquals("unknown", checks.state(true));
  }

  @Test
  void reportsBothIntervalsIfOneClientChecksMuchMoreOftenThanAnother() throws Exception {
    HealthChecks checks = new HealthChecks(Map.of());
    Patience.until(
        "it knows both intervals",
        () -> {
          checks.recordCheck("monitor", false, true);
          for (int i = 0; i < 8; i++) {
            Thread.sleep(5);
            checks.recordCheck("balancer", false, true);
          }
          return checks.facts().containsAll(List.of("checkIntervalMs", "fastestCheckMs"));
        });
  }
}
