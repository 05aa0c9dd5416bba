package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.FOREVER_MS;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;

/** What the readiness route and Actuator report, and the wait before a stop. */
@ExtendWith(Cleanup.class)
class ProbesTest {
  private static final String READY = "/META-INF/session-mesh/ready";

  private final App.Site site = new App.Site();
  private final Browser user = new Browser();

  @Test
  void bothReadinessProbesFailWhenTheSidecarIsDownOrTheApplicationRefusesTraffic()
      throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    site.properties.put("session-mesh.port", link.port());
    site.properties.put("management.endpoint.health.probes.enabled", true);
    App app = site.start();
    assertEquals(List.of(200, 200), probes(app));
    link.cut();
    assertEquals(List.of(503, 503), probes(app));
    assertEquals(200, user.get(app.url("/actuator/health/liveness")).status());
    link.leadTo(Sidecar.shared(0).port);
    untilEquals(List.of(200, 200), () -> probes(app));
    AvailabilityChangeEvent.publish(app.beans(), ReadinessState.REFUSING_TRAFFIC);
    assertEquals(List.of(503, 503), probes(app));
  }

  private List<Integer> probes(App app) throws Exception {
    return List.of(
        user.get(app.url(READY)).status(),
        user.get(app.url("/actuator/health/readiness")).status());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void healthIndicatorFollowsActuatorsDefaultUnlessEnabledExplicitly(boolean hasOwn)
      throws Exception {
    site.properties.put("management.endpoint.health.show-components", "always");
    site.properties.put("management.health.defaults.enabled", false);
    site.properties.put("management.health.ping.enabled", true);
    if (hasOwn) site.properties.put("management.health.session-mesh.enabled", true);
    String health = site.start().get(user, "/actuator/health");
    assertTrue(health.contains("ping"), health);
    assertEquals(hasOwn, health.contains("sessionMesh"), health);
  }

  static class AsyncEvents {
    @Bean
    SimpleApplicationEventMulticaster applicationEventMulticaster() {
      SimpleApplicationEventMulticaster events = new SimpleApplicationEventMulticaster();
      events.setTaskExecutor(new SimpleAsyncTaskExecutor());
      return events;
    }
  }

  @Test
  void shutdownFailsReadinessButKeepsServingEvenWithAsynchronousEvents() throws Exception {
    site.properties.put("session-mesh.notice-ms", FOREVER_MS);
    App app = site.start(AsyncEvents.class);
    untilEquals("ready", () -> app.get(user, READY));
    Task<?> close = Task.run(app.beans()::close);
    untilEquals("503 not ready: Tomcat is stopping", () -> app.get(user, READY));
    close.assertWaits(500);
    assertEquals("ok", app.get(user, "/set?name=x&value=1"));
  }
}
