package sessionmesh.tomcat.internal.users;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The hashes under which the sidecar knows one user's login. */
final class UserHashes {
  static final UserHashes NONE = new UserHashes(Collections.emptyList(), Collections.emptyList());

  final List<String> all;

  /** The user in this application, and in any. Empty for nobody. */
  final List<String> user;

  /** What an OpenID provider calls the login. */
  final List<String> aliases;

  UserHashes(List<String> user, List<String> aliases) {
    this.user = user;
    this.aliases = aliases;
    all = new ArrayList<>(user);
    all.addAll(aliases);
  }

  /** One word for the user, also for none. */
  String word() {
    return user.isEmpty() ? "-" : user.get(0);
  }

  UserHashes orAliasesOf(UserHashes earlier) {
    return aliases.isEmpty() ? new UserHashes(user, earlier.aliases) : this;
  }
}
