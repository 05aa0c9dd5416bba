package sessionmesh.tomcat.internal.users;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.UserCommands;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/** Indexes the single sign-ons of one valve by user name, in the sidecar's user index. */
public final class SignOnIndex {
  private final UserCommands commands;
  private final String scope;

  /** Creates the index for the sign-ons that are stored under the key prefix of {@code client}. */
  public SignOnIndex(MeshClient client) {
    commands = new UserCommands(client);
    scope = client.keyOf("") + "\nsign-on";
  }

  /**
   * Adds an index entry with a new login time to {@code change}, unless the stored entry already
   * names this user.
   *
   * @param stored the sign-on's current index entry, or null
   */
  public void addTo(Change change, byte[] stored, String user) {
    if (user == null || user.isEmpty()) return;
    List<String> names =
        Arrays.asList(
            UserIndex.hashOf(scope, user), UserIndex.hashOf(UserIndex.ALL_APPLICATIONS, user));
    if (IndexEntry.parse(stored).names.equals(names)) return;
    change.put(UnsealedFields.USER, new IndexEntry(commands.loginTimeMs(names), names).bytes());
  }

  /**
   * Whether a logout by user covers any of these index entries of sessions. One call usually rules
   * that out for all of them.
   */
  public boolean isAnyLoggedOut(List<byte[]> fields) {
    List<IndexEntry> entries = new ArrayList<>();
    List<String> names = new ArrayList<>();
    long earliestMs = Long.MAX_VALUE;
    for (byte[] field : fields) {
      IndexEntry entry = IndexEntry.parse(field);
      if (entry.names.isEmpty()) continue;
      entries.add(entry);
      names.addAll(entry.names);
      earliestMs = Math.min(earliestMs, entry.loginTimeMs);
    }
    return !entries.isEmpty()
        && isLoggedOut(new IndexEntry(earliestMs, names))
        && entries.stream().anyMatch(this::isLoggedOut);
  }

  private boolean isLoggedOut(IndexEntry entry) {
    return commands.loginTimeForAddedNamesMs(entry.names, entry.loginTimeMs) != entry.loginTimeMs;
  }

  /** Returns the ids of the user's sign-ons that the sidecar knows of, newest first. */
  public List<String> idsOf(String user) {
    return commands.sessions(UserIndex.hashOf(scope, user)).ids;
  }

  /** Ends all of the user's existing sign-ons. Returns whether all machines have confirmed that. */
  public boolean logOut(String user) {
    return commands.revoke(UserIndex.hashOf(scope, user)).isConfirmed;
  }
}
