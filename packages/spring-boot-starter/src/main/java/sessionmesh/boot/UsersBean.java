package sessionmesh.boot;

import java.util.List;
import java.util.stream.Stream;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.MeshUsers;
import sessionmesh.tomcat.internal.users.Identity;

/**
 * The {@link MeshUsers} bean. It delegates to the MeshManager, or without one searches Tomcat's
 * standard sessions.
 */
final class UsersBean implements MeshUsers {
  private final EmbeddedTomcat tomcat;
  private final String userAttribute;

  UsersBean(EmbeddedTomcat tomcat, String userAttribute) {
    this.tomcat = tomcat;
    this.userAttribute = userAttribute;
  }

  @Override
  public Sessions sessionsOf(String user) {
    if (tomcat.manager() != null) return tomcat.manager().users().sessionsOf(user);
    if (!tomcat.checkIsWebApplication()) return new Sessions(List.of(), false);
    return new Sessions(standardSessionsOf(user).map(StandardSession::getId).toList(), true);
  }

  @Override
  public Logout logOut(String user) {
    if (tomcat.manager() != null) return tomcat.manager().users().logOut(user);
    if (!tomcat.checkIsWebApplication()) return new Logout(0, false);
    return expire(standardSessionsOf(user));
  }

  @Override
  public boolean end(String id) {
    if (tomcat.manager() != null) return tomcat.manager().users().end(id);
    if (!tomcat.checkIsWebApplication()) return false;
    return expire(tomcat.standardSessions().filter(each -> each.getId().equals(id))).ended() > 0;
  }

  private Stream<StandardSession> standardSessionsOf(String user) {
    return tomcat
        .standardSessions()
        .filter(
            each -> {
              Identity found = Identity.of(each::getAttribute, userAttribute, each.getPrincipal());
              return user.equals(found.user) || user.equals(found.actor.user);
            });
  }

  private static Logout expire(Stream<StandardSession> sessions) {
    List<StandardSession> all = sessions.toList();
    all.forEach(StandardSession::expire);
    return new Logout(all.size(), true);
  }
}
