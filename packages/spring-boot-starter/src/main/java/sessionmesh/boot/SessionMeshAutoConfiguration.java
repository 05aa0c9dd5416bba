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

/** Keeps the sessions of an embedded Tomcat in the mesh. One jar serves Spring Boot 3.5 and 4. */
@AutoConfiguration
public class SessionMeshAutoConfiguration {
  private static final String ENABLED = "session-mesh.enabled";
  private static final String TOMCAT = "org.apache.catalina.Context";

  /** The rule of Actuator's own annotation, which Boot 3 and 4 have in different packages. */
  private static final String HEALTH =
      "'${management.health.session-mesh.enabled:${management.health.defaults.enabled:true}}'"
          + ".equalsIgnoreCase('true')";

  /** Applications inject these beans, so they exist while the starter is switched off. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = TOMCAT)
  @Import({UsersConfiguration.class, SecurityRegistries.class})
  static class WithTomcat {
    @Bean
    EmbeddedTomcat sessionMeshEmbeddedTomcat(ApplicationContext application) {
      boolean isOff = "false".equalsIgnoreCase(application.getEnvironment().getProperty(ENABLED));
      return new EmbeddedTomcat(application, isOff ? Mode.OFF : Mode.ON);
    }

    @Bean
    @ConditionalOnProperty(name = ENABLED, matchIfMissing = true)
    static ReadinessGroup sessionMeshReadinessGroup() {
      return new ReadinessGroup();
    }
  }

  /** The same code may run as a batch job. A child of a web application uses its parent's beans. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnNotWebApplication
  @ConditionalOnClass(name = TOMCAT)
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
  @ConditionalOnMissingClass(TOMCAT)
  @ConditionalOnProperty(name = ENABLED, matchIfMissing = true)
  static class WithoutTomcat {
    @Bean
    WebServerFactoryCustomizer<WebServerFactory> sessionMeshOtherServer() {
      return factory -> Problem.SM_BOOT_OTHER_SERVER.warn(factory.getClass().getSimpleName());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = {TOMCAT, "org.springframework.boot.actuate.health.Health"})
  @ConditionalOnExpression(HEALTH)
  @ConditionalOnProperty(name = ENABLED, matchIfMissing = true)
  static class HealthOfBoot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator sessionMeshHealthIndicator(
        EmbeddedTomcat tomcat) {
      return () -> org.springframework.boot.actuate.health.Health.status(tomcat.health()).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = {TOMCAT, "org.springframework.boot.health.contributor.Health"})
  @ConditionalOnExpression(HEALTH)
  @ConditionalOnProperty(name = ENABLED, matchIfMissing = true)
  static class HealthOfBoot4 {
    @Bean
    org.springframework.boot.health.contributor.HealthIndicator sessionMeshHealthIndicator(
        EmbeddedTomcat tomcat) {
      return () ->
          org.springframework.boot.health.contributor.Health.status(tomcat.health()).build();
    }
  }
}
