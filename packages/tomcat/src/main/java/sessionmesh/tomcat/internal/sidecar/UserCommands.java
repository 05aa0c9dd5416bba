package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.tomcat.internal.sidecar.Replies.number;

import java.util.ArrayList;
import java.util.List;
import sessionmesh.tomcat.MeshUnavailableException;

/** The sidecar's commands for the user index, which finds sessions by hashed user name. */
public final class UserCommands {
  private final MeshClient client;

  /** The answer to MESH.SESSIONS. */
  public static final class Listed {
    public final List<String> ids;
    public final boolean isComplete;

    Listed(List<String> ids, boolean isComplete) {
      this.ids = ids;
      this.isComplete = isComplete;
    }
  }

  /** The answer to MESH.REVOKE. */
  public static final class Revoked {
    public final int ended;
    public final boolean isConfirmed;

    Revoked(int ended, boolean isConfirmed) {
      this.ended = ended;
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
    return askTimeMs(String.join(" ", names));
  }

  /**
   * Returns the login time to store when these names are added to an existing login:
   * {@code sinceMs}, or a new timestamp if one of the names has been logged out since then.
   */
  public long keptTimeMs(List<String> names, long sinceMs) {
    return askTimeMs(String.join(" ", names) + " since=" + sinceMs);
  }

  private long askTimeMs(String words) {
    return number(client.call(("MESH.LOGINTIME " + words).split(" ")));
  }

  public Listed sessions(String name) {
    return sessionsIn(client.call("MESH.SESSIONS", name));
  }

  public Revoked revoke(String name) {
    return logoutIn(client.call("MESH.REVOKE", name));
  }

  /**
   * Like {@link #revoke(String)}, but the mesh need only remember the logout for
   * {@code retentionMs}. An earlier login that is replicated after that may survive.
   */
  public Revoked revoke(String name, long keptMs) {
    return logoutIn(client.call("MESH.REVOKE", name, Long.toString(keptMs)));
  }

  /** Whether the exception stands for an error reply, as opposed to an unreachable sidecar. */
  public static boolean isRefusal(MeshUnavailableException error) {
    return Replies.isRefusal(error);
  }

  private Listed sessionsIn(Object reply) {
    Object[] parts = Replies.array(reply, 2);
    String prefix = client.keyOf("");
    List<String> ids = new ArrayList<>();
    for (String key : Replies.texts(parts[0])) {
      if (key.startsWith(prefix)) ids.add(key.substring(prefix.length()));
    }
    return new Listed(ids, number(parts[1]) != 0);
  }

  private static Revoked logoutIn(Object reply) {
    Object[] parts = Replies.array(reply, 2);
    return new Revoked((int) number(parts[0]), number(parts[1]) != 0);
  }
}
