package sessionmesh.tomcat.internal.attribute;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One version of a session's attributes: the stored fields, and the objects that were deserialized
 * from them or set since. The monitor of {@link SessionContent} guards it.
 */
final class AttributeView {
  /** The prefix of a field that holds an attribute's value. */
  static final String ATTRIBUTE = "a:";

  /**
   * The prefix of a field that holds a random marker in place of a value that only one Tomcat has.
   * That Tomcat drops the value when the marker changes.
   */
  static final String LOCAL = "l:";

  /**
   * The prefix of a field that holds a default: a value that {@code sessionCreated} put into a
   * provisional session. A default is used only while the attribute has no other field, so it does
   * not overwrite the original session's value when the two sessions merge.
   */
  static final String DEFAULT = "d:";

  final Map<String, byte[]> stored = new HashMap<>();
  final Map<String, Attribute> objects = new HashMap<>();

  /** Whether the attribute has a value other than a default, on any Tomcat. */
  static boolean isTaken(String name, Map<String, byte[]> fields) {
    return fields.containsKey(ATTRIBUTE + name) || fields.containsKey(LOCAL + name);
  }

  static byte[] newMark() {
    long mark = ThreadLocalRandom.current().nextLong();
    return Long.toHexString(mark).getBytes(StandardCharsets.US_ASCII);
  }

  /** The stored value of an attribute; null if it has none. */
  byte[] bytesOf(String name) {
    return stored.get((isTaken(name, stored) ? ATTRIBUTE : DEFAULT) + name);
  }

  boolean hasFieldOf(String name) {
    return isTaken(name, stored) || stored.containsKey(DEFAULT + name);
  }

  /** Sets a field, or removes it if {@code bytes} is null. */
  void store(String field, byte[] bytes) {
    if (bytes == null) stored.remove(field);
    else stored.put(field, bytes);
  }

  void addStoredNamesTo(Set<String> names) {
    for (String field : stored.keySet()) {
      if (field.startsWith(ATTRIBUTE)) names.add(field.substring(ATTRIBUTE.length()));
      if (field.startsWith(DEFAULT)) names.add(field.substring(DEFAULT.length()));
    }
  }
}
