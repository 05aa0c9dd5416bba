package sessionmesh.tomcat.internal.users;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The hashed names under which the sidecar indexes one user's login. */
final class UserHashes {
  static final UserHashes NONE = new UserHashes(Collections.emptyList(), Collections.emptyList());

  final List<String> all;

  /** The user's name hashed for this application and for all applications. Empty if no user. */
  final List<String> user;

  /** The hashes of the OpenID provider's identifiers for the login. */
  final List<String> aliases;

  UserHashes(List<String> user, List<String> aliases) {
    this.user = user;
    this.aliases = aliases;
    all = new ArrayList<>(user);
    all.addAll(aliases);
  }

  /** Returns the user's hash for this application, or "-" if there is no user. */
  String primaryHash() {
    return user.isEmpty() ? "-" : user.get(0);
  }

  UserHashes withFallbackAliases(UserHashes earlier) {
    return aliases.isEmpty() ? new UserHashes(user, earlier.aliases) : this;
  }
}
