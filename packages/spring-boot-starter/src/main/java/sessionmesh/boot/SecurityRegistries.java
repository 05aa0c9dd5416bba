package sessionmesh.boot;

import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.session.ConcurrentSessionFilter;
import org.springframework.util.ClassUtils;

/**
 * Supplies Spring Security's SessionRegistry and OidcSessionRegistry, and warns if the application
 * defines in-memory ones of its own.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(SecurityFilterChain.class)
class SecurityRegistries {
  private static final String AUTHORIZATION_SERVER =
      "org.springframework.security.oauth2.server.authorization.token.JwtGenerator";

  /**
   * Supplies the registry even if a parent context has a MeshSessionRegistry, because that one does
   * not know this context's Tomcat.
   */
  @Bean
  @ConditionalOnMissingBean(value = SessionRegistry.class, ignored = MeshSessionRegistry.class)
  SessionRegistryImpl sessionMeshSessionRegistry(EmbeddedTomcat tomcat, ApplicationContext beans) {
    return new MeshSessionRegistry(
        tomcat, registry -> registriesInFilters(beans).anyMatch(registry::equals));
  }

  @Bean
  LoginListener sessionMeshLoginListener(EmbeddedTomcat tomcat) {
    return new LoginListener(tomcat);
  }

  @Bean
  ApplicationListener<ApplicationStartedEvent> sessionMeshRegistryCheck(
      EmbeddedTomcat tomcat, ApplicationContext beans) {
    return event -> {
      if (tomcat.manager() == null) return;
      Stream.concat(
              beans.getBeanProvider(SessionRegistry.class).stream(), registriesInFilters(beans))
          .filter(each -> each instanceof SessionRegistryImpl)
          .filter(each -> !(each instanceof MeshSessionRegistry))
          .findAny()
          .ifPresent(each -> Problem.SM_BOOT_REGISTRY.warn("SessionRegistry"));
      if (ClassUtils.isPresent(AUTHORIZATION_SERVER, beans.getClassLoader())
          && registriesInFilters(beans).anyMatch(MeshSessionRegistry.class::isInstance)) {
        Problem.SM_BOOT_AUTH_TIME.warn();
      }
    };
  }

  /** Returns the registries of all ConcurrentSessionFilters. These registries need not be beans. */
  private static Stream<Object> registriesInFilters(ApplicationContext beans) {
    return beans.getBeanProvider(SecurityFilterChain.class).stream()
        .flatMap(chain -> chain.getFilters().stream())
        .filter(ConcurrentSessionFilter.class::isInstance)
        .map(DirectFieldAccessor::new)
        .filter(fields -> fields.isReadableProperty("sessionRegistry"))
        .map(fields -> fields.getPropertyValue("sessionRegistry"));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(OidcSessionRegistry.class)
  static class WithOpenId {
    @Bean
    @ConditionalOnMissingBean(ignored = MeshOidcSessionRegistry.class)
    OidcSessionRegistry sessionMeshOidcSessionRegistry(EmbeddedTomcat tomcat) {
      return new MeshOidcSessionRegistry(tomcat);
    }

    @Bean
    ApplicationListener<ApplicationStartedEvent> sessionMeshOidcRegistryCheck(
        EmbeddedTomcat tomcat, ApplicationContext beans) {
      return event -> {
        if (tomcat.manager() == null) return;
        if (beans.getBeanProvider(OidcSessionRegistry.class).stream()
            .anyMatch(InMemoryOidcSessionRegistry.class::isInstance)) {
          Problem.SM_BOOT_REGISTRY.warn("OidcSessionRegistry");
        }
      };
    }
  }
}
