package shop;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import sessionmesh.tomcat.MeshUsers;

/** Any name can log in. Names that begin with "single" may have one session, "double" two. */
@RestController
class Accounts {
  private final ObjectProvider<SessionRegistry> registry;
  private final MeshUsers users;
  private final CountDownLatch loading = new CountDownLatch(1);
  private final Map<String, Phaser> gates = new ConcurrentHashMap<>();

  Accounts(ObjectProvider<SessionRegistry> registry, MeshUsers users) {
    this.registry = registry;
    this.users = users;
  }

  private static int sessionsMax(String name) {
    if (name.startsWith("single")) return 1;
    return name.startsWith("double") ? 2 : -1;
  }

  @Bean
  UserDetailsService everybody() {
    return name -> {
      var current = (ServletRequestAttributes) RequestContextHolder.currentRequestAttributes();
      String gate = current.getRequest().getParameter("gate");
      if (gate != null) {
        meet(gate);
        meet(gate);
      }
      return User.withUsername(name).password("{noop}demo").build();
    };
  }

  /** A test calls this twice: to wait until a login is at its gate, and to let it go on. */
  @GetMapping("/admin/meet")
  void meet(String gate) {
    gates.computeIfAbsent(gate, name -> new Phaser(2)).arriveAndAwaitAdvance();
  }

  @Bean
  SecurityFilterChain chain(HttpSecurity http) throws Exception {
    return http.authorizeHttpRequests(
            all ->
                all.requestMatchers("/admin/*", "/actuator/**", "/error")
                    .permitAll()
                    .anyRequest()
                    .authenticated())
        .formLogin(Customizer.withDefaults())
        .oauth2Login(Customizer.withDefaults())
        .oidcLogout(logout -> logout.backChannel(Customizer.withDefaults()))
        .sessionManagement(
            sessions ->
                sessions.sessionConcurrency(
                    limit ->
                        limit
                            .maximumSessions(user -> sessionsMax(user.getName()))
                            .expiredUrl("/expired")))
        .build();
  }

  @Bean
  @Profile("memory")
  SessionRegistry ownRegistry() {
    return new SessionRegistryImpl();
  }

  @Bean
  @Profile("memory")
  OidcSessionRegistry ownOidcRegistry() {
    return new InMemoryOidcSessionRegistry();
  }

  @Bean
  @Profile("loading")
  ApplicationRunner load() {
    return arguments -> loading.await();
  }

  @GetMapping("/admin/loaded")
  void loaded() {
    loading.countDown();
  }

  @GetMapping("/admin/expire")
  int expire(String name) {
    List<SessionInformation> all =
        registry.getObject().getAllSessions(everybody().loadUserByUsername(name), false);
    all.forEach(SessionInformation::expireNow);
    return all.size();
  }

  @GetMapping("/admin/online")
  long online(String name) {
    return registry.getObject().getAllPrincipals().stream()
        .filter(each -> each instanceof UserDetails user && user.getUsername().equals(name))
        .count();
  }

  /** Finds a user's sessions as code for Spring's own registry does. */
  @GetMapping("/admin/list")
  String list(String name, boolean ends) {
    List<SessionInformation> all =
        registry.getObject().getAllPrincipals().stream()
            .filter(each -> nameOf(each).replace("@example", "").equals(name))
            .flatMap(each -> registry.getObject().getAllSessions(each, false).stream())
            .toList();
    if (ends) all.forEach(SessionInformation::expireNow);
    return all.stream()
        .map(SessionInformation::getPrincipal)
        .map(Accounts::nameOf)
        .toList()
        .toString();
  }

  private static String nameOf(Object principal) {
    return new TestingAuthenticationToken(principal, "").getName();
  }

  /** Ends all logins of the caller, and logs this device in again. */
  @PostMapping("/device/password")
  void changePassword(boolean renames, HttpServletRequest request, HttpServletResponse response) {
    String name = request.getRemoteUser();
    if (renames) request.changeSessionId();
    users.logOut(name);
    new Devices(everybody()).become(name, request, response);
  }

  /** A login by code that registers itself, and shows the user's sessions. */
  @PostMapping("/device/register")
  String register(String name, HttpServletRequest request, HttpServletResponse response) {
    new Devices(everybody()).become(name, request, response);
    String id = request.getSession().getId();
    if (registry.getObject().getSessionInformation(id) == null) {
      registry.getObject().registerNewSession(id, everybody().loadUserByUsername(name));
    }
    return list(name, false);
  }

  @PostMapping("/device/leave")
  String leave(HttpServletRequest request) {
    users.logOut(request.getRemoteUser());
    return request.getSession(false) == null ? "ended" : "alive";
  }

  @GetMapping("/admin/logout")
  String logOut(String name) {
    MeshUsers.Logout logout = users.logOut(name);
    return logout.ended() + (logout.isConfirmed() ? " confirmed" : " unconfirmed");
  }
}
