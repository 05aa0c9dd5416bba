package sessionmesh.tomcat.internal.users;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * The session field by which the sidecar finds a user's sessions: the login time, followed by the
 * hashed names under which the session is indexed.
 *
 * <pre>
 *   mesh:user   SINCE_MS NAME NAME [NAME ...]
 * </pre>
 */
final class IndexEntry {
  static final IndexEntry NONE = new IndexEntry(-1, Collections.emptyList());

  /** The most names that the sidecar accepts in one entry. */
  private static final int NAMES_MAX = 8;

  private static final Pattern TIME = Pattern.compile("\\d{1,15}");

  final long loginTimeMs;
  final List<String> names;

  IndexEntry(long loginTimeMs, List<String> names) {
    this.loginTimeMs = loginTimeMs;
    this.names = names;
  }

  /**
   * Parses the field, or returns {@link #NONE} if it is absent or unreadable. A stored session can
   * have the field encrypted, which makes it unreadable.
   */
  static IndexEntry parse(byte[] field) {
    String text = Sealer.textOf(field);
    if (text == null) return NONE;
    List<String> words = Arrays.asList(text.split(" ", -1));
    if (!TIME.matcher(words.get(0)).matches()) return NONE;
    return new IndexEntry(Long.parseLong(words.get(0)), words.subList(1, words.size()));
  }

  /**
   * Returns the names under which to index a session. The current user's names come last, as they
   * do in stored fields.
   *
   * @param owner the user who logged in
   * @param actor the impersonating user after a user switch, or else the current user
   */
  static List<String> namesOf(UserHashes owner, UserHashes actor, UserHashes current) {
    Set<String> wanted = new LinkedHashSet<>(owner.all);
    wanted.addAll(actor.user);
    wanted.addAll(current.all);
    wanted.addAll(actor.aliases);
    List<String> names = new ArrayList<>(wanted).subList(0, Math.min(NAMES_MAX, wanted.size()));
    names.sort(Comparator.comparingInt(current.all::indexOf));
    return names;
  }

  /** Encodes the entry, or returns null if it has no names. */
  byte[] bytes() {
    if (names.isEmpty()) return null;
    return (loginTimeMs + " " + String.join(" ", names)).getBytes(StandardCharsets.US_ASCII);
  }
}
