package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.tomcat.internal.sidecar.Replies.number;

import java.util.ArrayList;
import java.util.List;
import sessionmesh.tomcat.MeshUnavailableException;

/** The sidecar's commands for its index of logins. */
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

  /** The sidecar dates a login after the user's last logout, even if this clock is behind. */
  public long loginTimeMs(List<String> names) {
    return askTimeMs(String.join(" ", names));
  }

  /** Returns `sinceMs`, or the time of a new login if one of the names was logged out since. */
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

  /** Earlier logins that turn up are ended only for `keptMs`. */
  public Revoked revoke(String name, long keptMs) {
    return logoutIn(client.call("MESH.REVOKE", name, Long.toString(keptMs)));
  }

  /** Whether the sidecar has answered, but with an error. */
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
