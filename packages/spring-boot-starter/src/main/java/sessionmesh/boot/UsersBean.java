package sessionmesh.boot;

import java.util.List;
import java.util.stream.Stream;
import org.apache.catalina.Context;
import org.apache.catalina.session.StandardSession;
import org.apache.commons.logging.LogFactory;
import sessionmesh.tomcat.MeshUsers;
import sessionmesh.tomcat.internal.container.Application;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.users.Identity;
import sessionmesh.tomcat.internal.users.LoginEvidence;

/**
 * The {@link MeshUsers} bean. It delegates to the MeshManager, or without one searches Tomcat's
 * standard sessions.
 */
final class UsersBean implements MeshUsers {
  private final EmbeddedTomcat tomcat;
  private final String userAttribute;
  private final LoginEvidence evidence;

  UsersBean(EmbeddedTomcat tomcat, String userAttribute) {
    this.tomcat = tomcat;
    this.userAttribute = userAttribute;
    evidence = new LoginEvidence(userAttribute);
  }

  @Override
  public Sessions sessionsOf(String user) {
    if (tomcat.manager() != null) return tomcat.manager().users().sessionsOf(user);
    if (!tomcat.checkIsWebApplication()) return new Sessions(List.of(), false);
    List<String> ids = standardSessionsOf(user).map(StandardSession::getId).toList();
    return new Sessions(ids, checkKnowsUsers());
  }

  @Override
  public Logout logOut(String user) {
    if (tomcat.manager() != null) return tomcat.manager().users().logOut(user);
    if (!tomcat.checkIsWebApplication()) return new Logout(0, false);
    int ended = expire(standardSessionsOf(user));
    return new Logout(ended, checkKnowsUsers());
  }

  @Override
  public boolean end(String id) {
    if (tomcat.manager() != null) return tomcat.manager().users().end(id);
    if (!tomcat.checkIsWebApplication()) return false;
    return expire(tomcat.standardSessions().filter(each -> each.getId().equals(id))) > 0;
  }

  /** A test with MockMvc has no Context, and no session that could be missed. */
  private boolean checkKnowsUsers() {
    Context context = tomcat.standardContext();
    if (context == null || evidence.knowsUsers(context)) return true;
    LogFactory.getLog(UsersBean.class)
        .warn(Problem.SM_TOMCAT_NO_USERS.message(Application.nameOf(context, "")));
    return false;
  }

  private Stream<StandardSession> standardSessionsOf(String user) {
    return tomcat
        .standardSessions()
        .filter(
            each -> {
              Identity found = Identity.of(each::getAttribute, userAttribute, each.getPrincipal());
              if (found.user != null) evidence.onLogin();
              return user.equals(found.user) || user.equals(found.actor.user);
            });
  }

  private static int expire(Stream<StandardSession> sessions) {
    List<StandardSession> all = sessions.toList();
    all.forEach(StandardSession::expire);
    return all.size();
  }
}
