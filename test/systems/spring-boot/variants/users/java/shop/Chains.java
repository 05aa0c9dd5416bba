package shop;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.oauth2.client.OidcBackChannelLogoutHandler;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.oauth2.client.web.HttpSessionOAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.client.web.OAuth2AuthorizedClientRepository;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.access.intercept.AuthorizationFilter;
import org.springframework.security.web.authentication.AuthenticationSuccessHandler;
import org.springframework.security.web.authentication.switchuser.SwitchUserFilter;
import org.springframework.security.web.context.HttpSessionSecurityContextRepository;
import org.springframework.security.web.session.HttpSessionEventPublisher;

/** Configurations of Spring Security. A request chooses one with the header "chain". */
@Configuration
class Chains {
  private static final AuthenticationSuccessHandler WELCOME =
      (request, response, user) -> response.sendRedirect("/in");

  private final UserDetailsService users;

  /** Spring's registry compares principals, and those of two OpenID logins differ by default. */
  private static final class NamedUser extends DefaultOidcUser {
    NamedUser(OidcIdToken token) {
      super(null, token, "email");
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof NamedUser user && user.getName().equals(getName());
    }

    @Override
    public int hashCode() {
      return getName().hashCode();
    }
  }

  Chains(UserDetailsService users) {
    this.users = users;
  }

  private HttpSecurity named(String name, HttpSecurity http) throws Exception {
    SwitchUserFilter switching = new SwitchUserFilter();
    switching.setUserDetailsService(users);
    switching.setTargetUrl("/switched");
    switching.setSecurityContextRepository(new HttpSessionSecurityContextRepository());
    switching.afterPropertiesSet();
    return http.securityMatcher(request -> name.equals(request.getHeader("chain")))
        .csrf(csrf -> csrf.disable())
        .authorizeHttpRequests(
            all ->
                all.requestMatchers("/device/become", "/device/register", "/error")
                    .permitAll()
                    .anyRequest()
                    .authenticated())
        .addFilterAfter(switching, AuthorizationFilter.class)
        .formLogin(login -> login.successHandler(WELCOME))
        .oauth2Login(
            login ->
                login
                    .successHandler(WELCOME)
                    .userInfoEndpoint(
                        info -> info.oidcUserService(asked -> new NamedUser(asked.getIdToken()))))
        .oidcLogout(logout -> logout.backChannel(Customizer.withDefaults()));
  }

  @Bean
  @Order(0)
  SecurityFilterChain displacing(HttpSecurity http) throws Exception {
    return named("displacing", http).sessionManagement(all -> all.maximumSessions(1)).build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain refusing(HttpSecurity http) throws Exception {
    return named("refusing", http)
        .sessionManagement(all -> all.maximumSessions(1).maxSessionsPreventsLogin(true))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain migrating(HttpSecurity http) throws Exception {
    return named("migrating", http)
        .sessionManagement(all -> all.sessionFixation(id -> id.migrateSession()).maximumSessions(1))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain fixed(HttpSecurity http) throws Exception {
    return named("fixed", http)
        .sessionManagement(all -> all.sessionFixation(id -> id.none()).maximumSessions(1))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain remembering(HttpSecurity http) throws Exception {
    return named("remembering", http)
        .rememberMe(remember -> remember.key("key").alwaysRemember(true))
        .sessionManagement(all -> all.maximumSessions(1))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain implicit(HttpSecurity http) throws Exception {
    return named("implicit", http)
        .securityContext(context -> context.requireExplicitSave(false))
        .sessionManagement(all -> all.maximumSessions(-1))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain replacing(HttpSecurity http) throws Exception {
    return named("replacing", http)
        .oauth2Login(
            login ->
                login.successHandler(
                    (request, response, user) ->
                        new Devices(users).become("own-" + user.getName(), request, response)))
        .build();
  }

  @Bean
  @Order(0)
  SecurityFilterChain keyed(HttpSecurity http) throws Exception {
    var contexts = new HttpSessionSecurityContextRepository();
    contexts.setSpringSecurityContextKey("STAFF");
    return named("keyed", http)
        .securityContext(context -> context.securityContextRepository(contexts))
        .build();
  }

  @Bean
  static OAuth2AuthorizedClientRepository clients() {
    return new HttpSessionOAuth2AuthorizedClientRepository();
  }

  /** Spring's own registries need it. Ours must work with and without it. */
  @Bean
  @Profile({"memory", "loading"})
  static HttpSessionEventPublisher sessionEvents() {
    return new HttpSessionEventPublisher();
  }

  /** The default one needs a CSRF token. */
  @Bean
  @Profile("memory")
  OidcBackChannelLogoutHandler backChannel(OidcSessionRegistry registry) {
    return new OidcBackChannelLogoutHandler(registry);
  }
}
