package sessionmesh.tomcat.internal.users;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Logins without Spring, for the users ann and bob and the provider's names sid1 and sid2. */
public final class Logins {
  private Logins() {}

  /** From "ann" or "ann,sid1". */
  public static Identity identityOf(String text) {
    List<String> words = Arrays.asList(text.split(","));
    return new Identity(words.get(0), words.subList(1, words.size()), null);
  }

  public static String hashOf(UserIndex index, String name) {
    UserHashes names = index.hashesOf(new Identity(name, Collections.singletonList(name), null));
    return name.startsWith("sid") ? names.aliases.get(0) : names.primaryHash();
  }

  /** A stored index entry as "ann,sid1@TIME". */
  public static String describe(UserIndex index, String entry) {
    if (entry == null) return null;
    return Stream.of("ann", "bob", "sid1", "sid2")
        .filter(name -> entry.contains(hashOf(index, name)))
        .collect(Collectors.joining(",", "", "@" + entry.split(" ")[0]));
  }
}
