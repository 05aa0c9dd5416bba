package sessionmesh.boot;

import java.util.List;
import org.springframework.security.oauth2.client.oidc.authentication.logout.OidcLogoutToken;
import org.springframework.security.oauth2.client.oidc.session.InMemoryOidcSessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionInformation;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.internal.users.Identity;

/**
 * Carries out an OpenID provider's back-channel logout on all servers. It ends the sessions itself,
 * and returns none to Spring. Spring would post a logout for each returned session, and so miss the
 * sessions on the other side of a network partition.
 */
final class MeshOidcSessionRegistry implements OidcSessionRegistry {
  private final EmbeddedTomcat tomcat;

  /** Spring's default registry, which is used if the sessions are not in the mesh. */
  private final OidcSessionRegistry inMemoryRegistry = new InMemoryOidcSessionRegistry();

  MeshOidcSessionRegistry(EmbeddedTomcat tomcat) {
    this.tomcat = tomcat;
  }

  @Override
  public void saveSessionInformation(OidcSessionInformation information) {
    if (tomcat.manager() == null) {
      inMemoryRegistry.saveSessionInformation(information);
      return;
    }
    SessionLogin login = SessionLogin.find(tomcat.manager(), information.getSessionId());
    Identity identity =
        Identity.of(information.getPrincipal().getSubject(), information.getPrincipal());
    if (login != null) login.session().register(user -> user.link(identity));
  }

  @Override
  public OidcSessionInformation removeSessionInformation(String id) {
    return inMemoryRegistry.removeSessionInformation(id);
  }

  @Override
  public Iterable<OidcSessionInformation> removeSessionInformation(OidcLogoutToken token) {
    MeshManager manager = tomcat.manager();
    if (manager == null) return inMemoryRegistry.removeSessionInformation(token);
    String claim = token.getSessionId() == null ? "sub" : "sid";
    for (String client : token.getAudience()) {
      manager.userIndex().logOutAlias(Identity.aliasOf(token.getClaims(), client, claim));
    }
    return List.of();
  }
}
