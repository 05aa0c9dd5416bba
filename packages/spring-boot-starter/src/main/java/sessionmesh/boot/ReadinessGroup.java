package sessionmesh.boot;

import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Adds the sidecar to Actuator's readiness probe, by properties that Boot 3 and 4 share. */
final class ReadinessGroup implements BeanFactoryPostProcessor {
  private static final String GROUP = "management.endpoint.health.group.readiness";

  /** Defines the readiness group. Like Boot's default group, it shows only the overall status. */
  private static final Map<String, Object> PROPERTIES =
      Map.of(
          GROUP + ".include", "readinessState,sessionMesh",
          GROUP + ".show-components", "never",
          GROUP + ".show-details", "never");

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    // Check that both members exist, because Actuator refuses to start if a group lacks one.
    if (!beans.containsBean("availabilityProbesHealthEndpointGroupsPostProcessor")) return;
    if (!beans.containsBean("sessionMeshHealthIndicator")) return;
    ConfigurableEnvironment environment = beans.getBean(ConfigurableEnvironment.class);
    boolean isDefined =
        Binder.get(environment).bind(GROUP, Bindable.mapOf(String.class, String.class)).isBound();
    if (isDefined || new ManagerProperties(environment).servesWithoutSidecar()) return;
    environment.getPropertySources().addLast(new MapPropertySource("sessionMesh", PROPERTIES));
  }
}
