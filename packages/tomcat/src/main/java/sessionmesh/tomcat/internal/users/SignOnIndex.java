package sessionmesh.tomcat.internal.users;

import java.util.Arrays;
import java.util.List;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.UserCommands;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/** The single sign-ons of one valve in the sidecar's index of logins, by their principal's name. */
public final class SignOnIndex {
  private final UserCommands commands;
  private final String scope;

  /** `client` is that of the valve's sign-ons. */
  public SignOnIndex(MeshClient client) {
    commands = new UserCommands(client);
    scope = client.keyOf("") + "\nsign-on";
  }

  /** Adds the entry to a change of the user. `stored` may be null. Only a new user is dated. */
  public void addTo(Change change, byte[] stored, String user) {
    if (user == null || user.isEmpty()) return;
    List<String> names =
        Arrays.asList(
            UserIndex.nameOf(scope, user), UserIndex.nameOf(UserIndex.ALL_APPLICATIONS, user));
    if (IndexEntry.in(stored).names.equals(names)) return;
    change.put(UnsealedFields.USER, new IndexEntry(commands.loginTimeMs(names), names).bytes());
  }

  /** The user's sign-ons in reach, the latest first. */
  public List<String> idsOf(String user) {
    return commands.sessions(UserIndex.nameOf(scope, user)).ids;
  }

  /** Ends the user's sign-ons so far. Returns whether all machines have confirmed that. */
  public boolean logOut(String user) {
    return commands.revoke(UserIndex.nameOf(scope, user)).isConfirmed;
  }
}
