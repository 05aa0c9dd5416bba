package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.tomcat.internal.sidecar.Replies.number;

import java.util.ArrayList;
import java.util.List;
import sessionmesh.tomcat.MeshUnavailableException;

/** The sidecar's commands for the user index, which finds sessions by hashed user name. */
public final class UserCommands {
  private final MeshClient client;

  /** The answer to MESH.SESSIONS. */
  public static final class SessionList {
    public final List<String> ids;
    public final boolean isComplete;

    SessionList(List<String> ids, boolean isComplete) {
      this.ids = ids;
      this.isComplete = isComplete;
    }
  }

  /** The answer to MESH.REVOKE. */
  public static final class RevokeResult {
    public final int endedCount;
    public final boolean isConfirmed;

    RevokeResult(int endedCount, boolean isConfirmed) {
      this.endedCount = endedCount;
      this.isConfirmed = isConfirmed;
    }
  }

  public UserCommands(MeshClient client) {
    this.client = client;
  }

  /**
   * Returns the timestamp for a new login under these hashed names. The sidecar makes it later than
   * the user's last logout, even if this machine's clock is behind.
   */
  public long loginTimeMs(List<String> names) {
    return fetchLoginTimeMs(String.join(" ", names));
  }

  /**
   * Returns the login time to store when these names are added to an existing login: {@code
   * sinceMs}, or a new timestamp if one of the names has been logged out since then.
   */
  public long loginTimeForAddedNamesMs(List<String> names, long sinceMs) {
    return fetchLoginTimeMs(String.join(" ", names) + " since=" + sinceMs);
  }

  private long fetchLoginTimeMs(String arguments) {
    return number(client.call(("MESH.LOGINTIME " + arguments).split(" ")));
  }

  public SessionList sessions(String name) {
    return parseSessionList(client.call("MESH.SESSIONS", name));
  }

  public RevokeResult revoke(String name) {
    return parseRevokeResult(client.call("MESH.REVOKE", name));
  }

  /**
   * Like {@link #revoke(String)}, but the mesh need only remember the logout for {@code
   * retentionMs}. An earlier login that is replicated after that may survive.
   */
  public RevokeResult revoke(String name, long retentionMs) {
    return parseRevokeResult(client.call("MESH.REVOKE", name, Long.toString(retentionMs)));
  }

  /** Whether the exception stands for an error reply, as opposed to an unreachable sidecar. */
  public static boolean isErrorReply(MeshUnavailableException error) {
    return Replies.isErrorReply(error);
  }

  private SessionList parseSessionList(Object reply) {
    Object[] parts = Replies.array(reply, 2);
    String prefix = client.keyOf("");
    List<String> ids = new ArrayList<>();
    for (String key : Replies.texts(parts[0])) {
      if (key.startsWith(prefix)) ids.add(key.substring(prefix.length()));
    }
    return new SessionList(ids, number(parts[1]) != 0);
  }

  private static RevokeResult parseRevokeResult(Object reply) {
    Object[] parts = Replies.array(reply, 2);
    return new RevokeResult((int) number(parts[0]), number(parts[1]) != 0);
  }
}
