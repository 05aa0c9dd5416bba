package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import org.junit.jupiter.api.Test;

class HealthChecksTest {
  private static final long NOTICE_MS = 600_000;

  @Test
  void podWaitsAtItsStopAlthoughNobodyAskedOurRoute() {
    HealthChecks checks =
        new HealthChecks(Collections.singletonMap("KUBERNETES_SERVICE_HOST", "localhost"));
    assertFalse(checks.stopNoticedAt(NOTICE_MS).hasPassed());
    assertTrue(checks.stopNoticedAt(0).hasPassed());
  }

  @Test
  void machineWaitsOnlyIfItWasAsked() {
    HealthChecks checks = new HealthChecks(Collections.emptyMap());
    assertTrue(checks.stopNoticedAt(NOTICE_MS).hasPassed());
    checks.note("balancer", true, NOTICE_MS);
    assertFalse(checks.stopNoticedAt(NOTICE_MS).hasPassed());
  }
}
