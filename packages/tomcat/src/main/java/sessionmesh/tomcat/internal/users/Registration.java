package sessionmesh.tomcat.internal.users;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * The session field that records the last login that Spring Security reported. If the application
 * stored the security context itself, the record has no names.
 *
 * <pre>
 *   u   SINCE_MS IS_LIMITED ID ACTOR [NAME,NAME] [ALIAS,...]
 * </pre>
 *
 * A stored field can date from before another user's login. To detect such a login, ID and ACTOR
 * hold hashes of the session id and the acting user at the time when the field was written.
 */
final class Registration {
  static final String FIELD = "u";

  private static final Pattern FORMAT =
      Pattern.compile("\\d{1,15} (true|false)( [\\w-]+){2}( [\\w,-]*){2}");

  final long loginTimeMs;

  /** Whether the login was registered with the SessionRegistry, for {@code maximumSessions}. */
  final boolean isLimited;

  final UserHashes names;
  private final String idHash;
  private final String actorHash;

  /** Creates an unsaved registration, which has no login time, id or actor yet. */
  Registration(UserHashes names, boolean isLimited) {
    this(0, isLimited, "", "", names);
  }

  private Registration(
      long loginTimeMs, boolean isLimited, String idHash, String actorHash, UserHashes names) {
    this.loginTimeMs = loginTimeMs;
    this.isLimited = isLimited;
    this.idHash = idHash;
    this.actorHash = actorHash;
    this.names = names;
  }

  /** Parses the field, or returns null if it is absent or unreadable. */
  static Registration parse(byte[] field) {
    String text = Sealer.textOf(field);
    if (text == null || !FORMAT.matcher(text).matches()) return null;
    List<String> words = Arrays.asList(text.split(" ", -1));
    UserHashes names = new UserHashes(parseList(words.get(4)), parseList(words.get(5)));
    return new Registration(
        Long.parseLong(words.get(0)),
        Boolean.parseBoolean(words.get(1)),
        words.get(2),
        words.get(3),
        names);
  }

  private static List<String> parseList(String word) {
    return word.isEmpty() ? Collections.emptyList() : Arrays.asList(word.split(","));
  }

  byte[] bytes() {
    String head = loginTimeMs + " " + isLimited + " " + idHash + " " + actorHash + " ";
    return (head + String.join(",", names.user) + " " + String.join(",", names.aliases))
        .getBytes(StandardCharsets.US_ASCII);
  }

  Registration withLoginTime(long atMs) {
    return new Registration(atMs, isLimited, idHash, actorHash, names);
  }

  Registration withIdHash(String newIdHash) {
    return new Registration(loginTimeMs, isLimited, newIdHash, actorHash, names);
  }

  /**
   * Returns this registration with a new acting user. If the session has lost its user, the result
   * drops the user's names and no longer counts for {@code maximumSessions}. It keeps the OpenID
   * aliases, because the application may restore the user later; without aliases, it is null.
   */
  Registration withActor(UserHashes newActor) {
    boolean hasLostUser =
        newActor.all.isEmpty() && !actorHash.isEmpty() && !actorHash.equals(newActor.primaryHash());
    if (!hasLostUser)
      return new Registration(loginTimeMs, isLimited, idHash, newActor.primaryHash(), names);
    if (names.aliases.isEmpty()) return null;
    return new Registration(
        loginTimeMs, false, idHash, newActor.primaryHash(), newActor.withFallbackAliases(names));
  }

  boolean matchesUser(UserHashes user) {
    return names.primaryHash().equals(user.primaryHash()) || actorHash.equals(user.primaryHash());
  }

  /**
   * Whether a login seems to have been stored without an update of this stored record: the session
   * id has changed, and the record has no names or does not match the acting user.
   */
  boolean isOutdated(String currentIdHash, UserHashes currentActor) {
    return !idHash.equals(currentIdHash) && (names.all.isEmpty() || !matchesUser(currentActor));
  }
}
