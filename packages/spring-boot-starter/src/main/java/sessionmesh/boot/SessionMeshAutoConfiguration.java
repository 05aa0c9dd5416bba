package sessionmesh.boot;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnNotWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.server.WebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import sessionmesh.boot.EmbeddedTomcat.Mode;

/**
 * Auto-configuration that keeps the sessions of an embedded Tomcat in the mesh, for Spring Boot 3.5
 * and 4.
 *
 * <p>Each option of {@link sessionmesh.tomcat.ManagerOptions} is a property under {@code
 * session-mesh}, such as {@code session-mesh.key-file}. With {@code session-mesh.enabled=false},
 * Tomcat keeps its standard sessions.
 *
 * <p>It supplies a {@link sessionmesh.tomcat.MeshUsers} bean, session registries if Spring Security
 * is present, and a health indicator if Actuator is present.
 */
@AutoConfiguration
public class SessionMeshAutoConfiguration {
  private static final String ENABLED_PROPERTY = "session-mesh.enabled";
  private static final String TOMCAT_CLASS = "org.apache.catalina.Context";

  /**
   * The condition of Actuator's {@code @ConditionalOnEnabledHealthIndicator}. It is repeated here
   * because Boot 3 and 4 have that annotation in different packages.
   */
  private static final String HEALTH_ENABLED =
      "'${management.health.session-mesh.enabled:${management.health.defaults.enabled:true}}'"
          + ".equalsIgnoreCase('true')";

  /**
   * The beans for a web application. Applications inject them, so they exist even if the starter is
   * disabled.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = TOMCAT_CLASS)
  @Import({UsersConfiguration.class, SecurityRegistries.class})
  static class WithTomcat {
    @Bean
    EmbeddedTomcat sessionMeshEmbeddedTomcat(ApplicationContext application) {
      boolean isOff =
          "false".equalsIgnoreCase(application.getEnvironment().getProperty(ENABLED_PROPERTY));
      return new EmbeddedTomcat(application, isOff ? Mode.OFF : Mode.ON);
    }

    @Bean
    @ConditionalOnProperty(name = ENABLED_PROPERTY, matchIfMissing = true)
    static ReadinessGroup sessionMeshReadinessGroup() {
      return new ReadinessGroup();
    }
  }

  /**
   * Supplies the same beans outside a web application, so that its code can also run as a batch
   * job. A child context of a web application uses its parent's beans instead.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnNotWebApplication
  @ConditionalOnClass(name = TOMCAT_CLASS)
  @ConditionalOnMissingBean(name = "sessionMeshEmbeddedTomcat")
  @Import({UsersConfiguration.class, SecurityRegistries.class})
  static class WithoutWeb {
    @Bean
    EmbeddedTomcat sessionMeshEmbeddedTomcat(ApplicationContext application) {
      return new EmbeddedTomcat(application, Mode.NO_WEB);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnMissingClass(TOMCAT_CLASS)
  @ConditionalOnProperty(name = ENABLED_PROPERTY, matchIfMissing = true)
  static class WithoutTomcat {
    @Bean
    WebServerFactoryCustomizer<WebServerFactory> sessionMeshOtherServer() {
      return factory -> Problem.SM_BOOT_OTHER_SERVER.warn(factory.getClass().getSimpleName());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = {TOMCAT_CLASS, "org.springframework.boot.actuate.health.Health"})
  @ConditionalOnExpression(HEALTH_ENABLED)
  @ConditionalOnProperty(name = ENABLED_PROPERTY, matchIfMissing = true)
  static class HealthOfBoot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator sessionMeshHealthIndicator(
        EmbeddedTomcat tomcat) {
      return () -> org.springframework.boot.actuate.health.Health.status(tomcat.health()).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = {TOMCAT_CLASS, "org.springframework.boot.health.contributor.Health"})
  @ConditionalOnExpression(HEALTH_ENABLED)
  @ConditionalOnProperty(name = ENABLED_PROPERTY, matchIfMissing = true)
  static class HealthOfBoot4 {
    @Bean
    org.springframework.boot.health.contributor.HealthIndicator sessionMeshHealthIndicator(
        EmbeddedTomcat tomcat) {
      return () ->
          org.springframework.boot.health.contributor.Health.status(tomcat.health()).build();
    }
  }
}
