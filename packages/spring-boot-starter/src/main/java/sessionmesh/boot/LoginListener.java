package sessionmesh.boot;

import org.springframework.context.ApplicationListener;
import org.springframework.security.authentication.event.InteractiveAuthenticationSuccessEvent;
import org.springframework.security.core.Authentication;
import sessionmesh.tomcat.internal.session.MeshSession;

/** Notes each login, because a filter chain without `maximumSessions` tells no registry of it. */
final class LoginListener implements ApplicationListener<InteractiveAuthenticationSuccessEvent> {
  private final EmbeddedTomcat tomcat;

  LoginListener(EmbeddedTomcat tomcat) {
    this.tomcat = tomcat;
  }

  @Override
  public void onApplicationEvent(InteractiveAuthenticationSuccessEvent event) {
    MeshSession session = tomcat.manager() == null ? null : tomcat.manager().sessionOfRequest();
    if (session == null) return;
    SessionLogin login = new SessionLogin(session);
    Authentication user = event.getAuthentication();
    // A stateless chain authenticates only the request.
    if (login.authentication() != event.getSource()) return;
    String name = SessionLogin.nameOf(user.getPrincipal());
    login.begin(name == null ? user.getName() : name, user.getPrincipal(), false);
  }

  /** Only the request's thread knows its session. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
