package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configuration.EnableWebSecurity;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Patience;

/** Spring Authorization Server gives out `getLastRequest` as the time of the login. */
@ExtendWith(Cleanup.class)
class LastRequestTest {
  private final App.Site site = new App.Site();
  private final Browser user = new Browser();

  @EnableWebSecurity
  @RestController
  static class Security {
    @Autowired private SessionRegistry registry;

    @GetMapping("/last")
    String last(HttpSession session) {
      return Long.toString(
          registry.getSessionInformation(session.getId()).getLastRequest().getTime());
    }

    @Bean
    SecurityFilterChain chain(HttpSecurity http, @Value("${limit:0}") int limit) throws Exception {
      if (limit > 0) http.sessionManagement(sessions -> sessions.maximumSessions(limit));
      return http.csrf(csrf -> csrf.disable()).formLogin(Customizer.withDefaults()).build();
    }

    @Bean
    UserDetailsService users() {
      return name -> User.withUsername(name).password("{noop}pw").build();
    }
  }

  @Test
  void lastRequestIsTheLoginTimeOnEveryInstanceUntilItIsRefreshed() throws Exception {
    App one = site.start(Security.class);
    App two = site.start(Security.class);
    one.get(user, "/set?name=x&value=1");
    long beforeMs = laterMs();
    logIn(one);
    long loginMs = lastRequest(one);
    assertTrue(loginMs >= beforeMs && loginMs < laterMs());
    assertEquals("ok", two.get(user, "/set?name=x&value=2"));
    assertEquals(loginMs, lastRequest(two));

    two.bean(SessionRegistry.class).refreshLastRequest(user.id());
    long refreshedMs = lastRequest(two);
    assertTrue(refreshedMs > loginMs);
    laterMs();
    two.bean(SessionRegistry.class).refreshLastRequest(user.id());
    assertEquals("ada", one.get(user, "/me"));
    assertEquals(
        refreshedMs, lastRequest(one), "A second note within a minute is a needless write");
  }

  @Test
  void lastRequestAdvancesWithoutASaveWhenMaximumSessionsIsSet() throws Exception {
    site.properties.put("limit", 1);
    App app = site.start(Security.class);
    logIn(app);
    app.get(user, "/me");
    long saves = app.bean(EmbeddedTomcat.class).manager().getSaves();
    long sinceMs = laterMs();
    Patience.until("it has moved", () -> lastRequest(app) >= sinceMs);
    assertEquals(saves, app.bean(EmbeddedTomcat.class).manager().getSaves());
  }

  private void logIn(App app) throws Exception {
    assertEquals(302, user.post(app.url("/login"), "username=ada&password=pw").status());
    assertEquals("ada", app.get(user, "/me"));
  }

  private long lastRequest(App app) throws Exception {
    return Long.parseLong(app.get(user, "/last"));
  }

  /** A time that lies between all before and all after, although the sidecar has its own clock. */
  private static long laterMs() throws InterruptedException {
    Thread.sleep(50);
    long nowMs = System.currentTimeMillis();
    Thread.sleep(50);
    return nowMs;
  }
}
