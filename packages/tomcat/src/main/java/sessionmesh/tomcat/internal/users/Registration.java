package sessionmesh.tomcat.internal.users;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * What Spring Security said at a session's last login. After a login by code it has no names.
 *
 * <pre>
 *   u   SINCE_MS IS_LIMITED ID ACTOR [NAME,NAME] [ALIAS,...]
 * </pre>
 *
 * A jar of 0.9 carries the field along, even past another user's login. ID and ACTOR are hashes of
 * the id and the acting user as a newer jar last saw them, so that such a login shows.
 */
final class Registration {
  static final String FIELD = "u";

  private static final Pattern FORM =
      Pattern.compile("\\d{1,15} (true|false)( [\\w-]+){2}( [\\w,-]*){2}");

  final long sinceMs;

  /** Whether the SessionRegistry was told, as it is under `maximumSessions`. */
  final boolean isLimited;

  final UserHashes names;
  private final String id;
  private final String actor;

  /** One that is not saved yet. */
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

  /** Null if the field is absent or unreadable. */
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
   * A session that loses its user gives up that user's place. It keeps the provider's names,
   * because an application may only have put the user aside. Null if nothing is left.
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

  /** Whether an older jar seems to have made a login, which changes the id. */
  boolean isOutdated(String idNow, UserHashes actorNow) {
    return !id.equals(idNow) && (names.all.isEmpty() || !knows(actorNow));
  }
}
