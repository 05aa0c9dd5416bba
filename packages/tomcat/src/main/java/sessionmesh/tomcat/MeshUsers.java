package sessionmesh.tomcat;

import java.util.Collections;
import java.util.List;

/**
 * Finds and ends the sessions of one application by their user, on all servers.
 *
 * <pre>
 *   MeshUsers users = (MeshUsers) servletContext.getAttribute(MeshUsers.ATTRIBUTE);
 *   users.logOut("ada");
 * </pre>
 *
 * With the starter for Spring Boot, it is also a bean. Each method throws {@link
 * MeshUnavailableException} if the sidecar does not answer.
 */
public interface MeshUsers {
  /** Its name in the ServletContext, once the Manager has started. */
  String ATTRIBUTE = "sessionmesh.tomcat.MeshUsers";

  /** The user's live sessions. Listing them does not renew them. */
  Sessions sessionsOf(String user);

  /**
   * Ends every login of the user so far, including those that no list here shows. With {@link
   * MeshSingleSignOn}, it also ends the user's sign-ons, and their sessions in other applications.
   */
  Logout logOut(String user);

  /** Ends one session. Returns whether it was found. */
  boolean end(String id);

  /** The answer of {@link #sessionsOf}. */
  final class Sessions {
    private final List<String> ids;
    private final boolean isComplete;

    public Sessions(List<String> ids, boolean isComplete) {
      this.ids = Collections.unmodifiableList(ids);
      this.isComplete = isComplete;
    }

    /** The latest login first. An id is a cookie, so keep it out of pages and logs. */
    public List<String> ids() {
      return ids;
    }

    /** False if a machine is out of reach, above 10,000 sessions, and outside a web application. */
    public boolean isComplete() {
      return isComplete;
    }
  }

  /** The answer of {@link #logOut}. */
  final class Logout {
    private final int ended;
    private final boolean isConfirmed;

    public Logout(int ended, boolean isConfirmed) {
      this.ended = ended;
      this.isConfirmed = isConfirmed;
    }

    /** How many sessions this machine knew of. */
    public int ended() {
      return ended;
    }

    /**
     * False if a machine is out of reach, which serves the user until it reconnects. Also false
     * outside a web application, where the call ends nothing.
     */
    public boolean isConfirmed() {
      return isConfirmed;
    }
  }
}
