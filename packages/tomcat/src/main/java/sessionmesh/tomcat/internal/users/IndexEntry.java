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
 * The field by which the sidecar indexes a session.
 *
 * <pre>
 *   mesh:user   SINCE_MS NAME NAME [NAME ...]
 * </pre>
 */
final class IndexEntry {
  static final IndexEntry NONE = new IndexEntry(-1, Collections.emptyList());

  /** The sidecar takes no more. */
  private static final int NAMES_MAX = 8;

  private static final Pattern TIME = Pattern.compile("\\d{1,15}");

  final long sinceMs;
  final List<String> names;

  IndexEntry(long sinceMs, List<String> names) {
    this.sinceMs = sinceMs;
    this.names = names;
  }

  /** A jar of 0.8 seals the field when it copies it to a new id. That counts as none. */
  static IndexEntry in(byte[] field) {
    String text = Sealer.textOf(field);
    if (text == null) return NONE;
    List<String> words = Arrays.asList(text.split(" ", -1));
    if (!TIME.matcher(words.get(0)).matches()) return NONE;
    return new IndexEntry(Long.parseLong(words.get(0)), words.subList(1, words.size()));
  }

  /** The current user comes last, because a jar of 0.9 rewrites a field that ends otherwise. */
  static List<String> namesOf(UserHashes owner, UserHashes actor, UserHashes current) {
    Set<String> wanted = new LinkedHashSet<>(owner.all);
    wanted.addAll(actor.user);
    wanted.addAll(current.all);
    wanted.addAll(actor.aliases);
    List<String> names = new ArrayList<>(wanted).subList(0, Math.min(NAMES_MAX, wanted.size()));
    names.sort(Comparator.comparingInt(current.all::indexOf));
    return names;
  }

  /** Null for none. */
  byte[] bytes() {
    if (names.isEmpty()) return null;
    return (sinceMs + " " + String.join(" ", names)).getBytes(StandardCharsets.US_ASCII);
  }
}
