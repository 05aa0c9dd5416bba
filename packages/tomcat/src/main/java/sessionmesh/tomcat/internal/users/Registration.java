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
 * Version 0.9 of this jar keeps the field unchanged, even when another user logs in. To detect such
 * a login, ID and ACTOR hold hashes of the session id and the acting user as a newer jar last saw
 * them.
 */
final class Registration {
  static final String FIELD = "u";

  private static final Pattern FORM =
      Pattern.compile("\\d{1,15} (true|false)( [\\w-]+){2}( [\\w,-]*){2}");

  final long sinceMs;

  /** Whether the login was registered with the SessionRegistry, for {@code maximumSessions}. */
  final boolean isLimited;

  final UserHashes names;
  private final String id;
  private final String actor;

  /** Creates an unsaved registration, which has no login time, id or actor yet. */
  Registration(UserHashes names, boolean isLimited) {
    this(0, isLimited, "", "", names);
  }

  private Registration(long sinceMs, boolean isLimited, String id, String actor, UserHashes names) {
    this.sinceMs = sinceMs;
    this.isLimited = isLimited;
    this.id = id;
    this.actor = actor;
    this.names = names;
  }

  /** Parses the field, or returns null if it is absent or unreadable. */
  static Registration in(byte[] field) {
    String text = Sealer.textOf(field);
    if (text == null || !FORM.matcher(text).matches()) return null;
    List<String> words = Arrays.asList(text.split(" ", -1));
    UserHashes names = new UserHashes(listIn(words.get(4)), listIn(words.get(5)));
    return new Registration(
        Long.parseLong(words.get(0)),
        Boolean.parseBoolean(words.get(1)),
        words.get(2),
        words.get(3),
        names);
  }

  private static List<String> listIn(String word) {
    return word.isEmpty() ? Collections.emptyList() : Arrays.asList(word.split(","));
  }

  byte[] bytes() {
    String head = sinceMs + " " + isLimited + " " + id + " " + actor + " ";
    return (head + String.join(",", names.user) + " " + String.join(",", names.aliases))
        .getBytes(StandardCharsets.US_ASCII);
  }

  Registration dated(long atMs) {
    return new Registration(atMs, isLimited, id, actor, names);
  }

  Registration under(String newId) {
    return new Registration(sinceMs, isLimited, newId, actor, names);
  }

  /**
   * Returns this registration with a new acting user. If the session has lost its user, the result
   * drops the user's names and no longer counts for {@code maximumSessions}. It keeps the OpenID
   * aliases, because the application may restore the user later; without aliases, it is null.
   */
  Registration usedBy(UserHashes now) {
    boolean isLeft = now.all.isEmpty() && !actor.isEmpty() && !actor.equals(now.word());
    if (!isLeft) return new Registration(sinceMs, isLimited, id, now.word(), names);
    if (names.aliases.isEmpty()) return null;
    return new Registration(sinceMs, false, id, now.word(), now.orAliasesOf(names));
  }

  boolean knows(UserHashes user) {
    return names.word().equals(user.word()) || actor.equals(user.word());
  }

  /**
   * Whether an older jar seems to have logged a user in since this record was written: the session
   * id has changed, and the record has no names or does not match the acting user.
   */
  boolean isOutdated(String idNow, UserHashes actorNow) {
    return !id.equals(idNow) && (names.all.isEmpty() || !knows(actorNow));
  }
}
