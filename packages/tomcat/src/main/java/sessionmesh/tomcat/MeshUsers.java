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
  /**
   * The name of the ServletContext attribute that holds this object once the Manager has started.
   */
  String ATTRIBUTE = "sessionmesh.tomcat.MeshUsers";

  /**
   * Lists the user's live sessions, without resetting their idle time.
   *
   * @param user the user's name, which is compared exactly, including its case
   */
  Sessions sessionsOf(String user);

  /**
   * Ends all existing logins of the user, including any that {@link #sessionsOf} cannot list. With
   * {@link MeshSingleSignOn}, it also ends the user's sign-ons, and their sessions in other
   * applications.
   *
   * @param user the user's name, which is compared exactly, including its case
   */
  Logout logOut(String user);

  /**
   * Ends one session.
   *
   * @param id a session id, such as one from {@link #sessionsOf}
   * @return false if no session has this id, as after a change of the id
   */
  boolean end(String id);

  /** The result of {@link #sessionsOf}. */
  final class Sessions {
    private final List<String> ids;
    private final boolean isComplete;

    public Sessions(List<String> ids, boolean isComplete) {
      this.ids = Collections.unmodifiableList(ids);
      this.isComplete = isComplete;
    }

    /**
     * Returns the session ids, with the latest login first. An id gives access to its session, so
     * keep it out of pages and logs.
     */
    public List<String> ids() {
      return ids;
    }

    /**
     * Returns whether {@link #ids} has all of the user's sessions. It is false if a machine is
     * unreachable, if the user has more than 10,000 sessions, if the call was made outside a web
     * application, or if the application has its own login and needs {@code userAttribute}.
     */
    public boolean isComplete() {
      return isComplete;
    }
  }

  /** The result of {@link #logOut}. */
  final class Logout {
    private final int ended;
    private final boolean isConfirmed;

    public Logout(int ended, boolean isConfirmed) {
      this.ended = ended;
      this.isConfirmed = isConfirmed;
    }

    /** Returns the number of ended sessions. It counts only those that this machine knew of. */
    public int ended() {
      return ended;
    }

    /**
     * Returns whether all machines have confirmed the logout. An unreachable machine keeps serving
     * the user until it reconnects. The result is also false where the call ends nothing: outside a
     * web application, and in one that has its own login and needs {@code userAttribute}.
     */
    public boolean isConfirmed() {
      return isConfirmed;
    }
  }
}
