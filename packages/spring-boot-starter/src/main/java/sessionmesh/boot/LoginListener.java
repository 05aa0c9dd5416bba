package sessionmesh.boot;

import org.springframework.context.ApplicationListener;
import org.springframework.security.authentication.event.InteractiveAuthenticationSuccessEvent;
import org.springframework.security.core.Authentication;

/** Notes each login, because a filter chain without `maximumSessions` tells no registry of it. */
final class LoginListener implements ApplicationListener<InteractiveAuthenticationSuccessEvent> {
  private final EmbeddedTomcat tomcat;

  LoginListener(EmbeddedTomcat tomcat) {
    this.tomcat = tomcat;
  }

  @Override
  public void onApplicationEvent(InteractiveAuthenticationSuccessEvent event) {
    SessionLogin login = tomcat.manager() == null ? null : SessionLogin.ofRequest(tomcat.manager());
    Authentication user = event.getAuthentication();
    // A stateless chain authenticates only the request.
    if (login == null || !login.holds(user)) return;
    String name = SessionLogin.nameOf(user.getPrincipal());
    login.begin(name == null ? user.getName() : name, user.getPrincipal(), false);
  }

  /** Only the request's thread knows its session. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
