package sessionmesh.boot;

import org.springframework.context.ApplicationListener;
import org.springframework.security.authentication.event.InteractiveAuthenticationSuccessEvent;
import org.springframework.security.core.Authentication;

/**
 * Records each login in its session. Spring Security reports a login to the SessionRegistry only if
 * the filter chain has {@code maximumSessions}.
 */
final class LoginListener implements ApplicationListener<InteractiveAuthenticationSuccessEvent> {
  private final EmbeddedTomcat tomcat;

  LoginListener(EmbeddedTomcat tomcat) {
    this.tomcat = tomcat;
  }

  @Override
  public void onApplicationEvent(InteractiveAuthenticationSuccessEvent event) {
    SessionLogin login = tomcat.manager() == null ? null : SessionLogin.ofRequest(tomcat.manager());
    Authentication user = event.getAuthentication();
    // Ignore a login that is not stored in the session, as with a stateless filter chain.
    if (login == null || !login.holdsAuthentication(user)) return;
    String name = SessionLogin.nameOf(user.getPrincipal());
    login.recordLogin(name == null ? user.getName() : name, user.getPrincipal(), false);
  }

  /** Returns false, because the request's session can only be found on the request's thread. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
