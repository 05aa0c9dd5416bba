package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.MeshUsers;

/** Spring Security's SessionRegistry, and MeshUsers, across two instances. */
@ExtendWith(Cleanup.class)
class RegistryTest {
  private final App.Site site = new App.Site();

  @EnableWebSecurity
  static class Accounts {
    @Bean
    UserDetailsService accounts() {
      return RegistryTest::account;
    }
  }

  static class Unlimited {
    @Bean
    SecurityFilterChain chain(HttpSecurity http) throws Exception {
      return http.csrf(csrf -> csrf.disable()).formLogin(Customizer.withDefaults()).build();
    }
  }

  static class TwoLogins {
    @Bean
    SecurityFilterChain chain(HttpSecurity http, SessionRegistry registry) throws Exception {
      http.sessionManagement(sessions -> sessions.maximumSessions(2).sessionRegistry(registry));
      return new Unlimited().chain(http);
    }
  }

  static class InMemory {
    @Bean
    SessionRegistry ownRegistry() {
      return new SessionRegistryImpl();
    }
  }

  @Test
  void exceedingMaximumSessionsExpiresTheOldestLoginOnAnyInstance() throws Exception {
    App one = site.start(Accounts.class, TwoLogins.class);
    App two = site.start(Accounts.class, TwoLogins.class);
    Browser bob = logIn(one, "bob");
    Browser oldest = logIn(one, "ada");
    Browser middle = logIn(two, "ada");
    // The second instance knows a rounded time for this request, and an exact one for the next.
    assertEquals("ok", one.get(oldest, "/set?name=theme&value=dark"));
    assertEquals("ada", two.get(middle, "/me"));
    Browser latest = logIn(two, "ada");
    assertTrue(one.get(oldest, "/me").contains("This session has been expired"));
    assertEquals("nobody", two.get(oldest, "/me"));
    assertEquals("ada ada", one.get(middle, "/me") + " " + one.get(latest, "/me"));
    assertEquals("bob", two.get(bob, "/me"));
  }

  @Test
  void sessionRegistryAndMeshUsersCanLogOutUsersOfAnotherInstance() throws Exception {
    App one = site.start(Accounts.class, Unlimited.class);
    App two = site.start(Accounts.class, Unlimited.class);
    Browser ada = logIn(one, "ada");
    Browser bob = logIn(one, "bob");
    SessionRegistry registry = two.bean(SessionRegistry.class);
    assertEquals(Set.of(account("ada"), account("bob")), Set.copyOf(registry.getAllPrincipals()));
    List<SessionInformation> logins = registry.getAllSessions(account("ada"), false);
    assertEquals(List.of(ada.id()), logins.stream().map(SessionInformation::getSessionId).toList());

    logins.get(0).expireNow();
    assertEquals("nobody bob", one.get(ada, "/me") + " " + one.get(bob, "/me"));
    assertEquals(1, two.bean(MeshUsers.class).logOut("bob").ended());
    assertEquals("nobody", one.get(bob, "/me"));
  }

  @Test
  void inMemorySessionRegistryLogsAWarning() throws Exception {
    Logs logs = new Logs();
    site.start(Accounts.class, TwoLogins.class);
    assertEquals(List.of(), logs.with("SM_BOOT_REGISTRY"));
    site.start(Accounts.class, TwoLogins.class, InMemory.class);
    assertEquals(1, logs.with("SM_BOOT_REGISTRY").size());
  }

  private static UserDetails account(String name) {
    return User.withUsername(name).password("{noop}secret").roles("USER").build();
  }

  private static Browser logIn(App app, String name) throws Exception {
    Browser user = new Browser();
    user.post(app.url("/login"), "username=" + name + "&password=secret");
    assertEquals(name, app.get(user, "/me"));
    return user;
  }
}
