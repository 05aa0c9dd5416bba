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
  static final String VALUE_PREFIX = "a:";

  /**
   * The prefix of a field that holds a random marker in place of a value that only one Tomcat has.
   * That Tomcat drops the value when the marker changes.
   */
  static final String LOCAL_PREFIX = "l:";

  /**
   * The prefix of a field that holds a default: a value that {@code sessionCreated} put into a
   * provisional session. A default is used only while the attribute has no other field, so it does
   * not overwrite the original session's value when the two sessions merge.
   */
  static final String DEFAULT_PREFIX = "d:";

  final Map<String, byte[]> storedFields = new HashMap<>();
  final Map<String, Attribute> objects = new HashMap<>();

  /** Whether the attribute has a value other than a default, on any Tomcat. */
  static boolean hasNonDefaultValue(String name, Map<String, byte[]> fields) {
    return fields.containsKey(VALUE_PREFIX + name) || fields.containsKey(LOCAL_PREFIX + name);
  }

  static byte[] newMarker() {
    long marker = ThreadLocalRandom.current().nextLong();
    return Long.toHexString(marker).getBytes(StandardCharsets.US_ASCII);
  }

  /** The stored value of an attribute; null if it has none. */
  byte[] bytesOf(String name) {
    return storedFields.get(
        (hasNonDefaultValue(name, storedFields) ? VALUE_PREFIX : DEFAULT_PREFIX) + name);
  }

  boolean hasFieldOf(String name) {
    return hasNonDefaultValue(name, storedFields)
        || storedFields.containsKey(DEFAULT_PREFIX + name);
  }

  /** Sets a field, or removes it if {@code bytes} is null. */
  void store(String field, byte[] bytes) {
    if (bytes == null) storedFields.remove(field);
    else storedFields.put(field, bytes);
  }

  void addStoredNamesTo(Set<String> names) {
    for (String field : storedFields.keySet()) {
      if (field.startsWith(VALUE_PREFIX)) names.add(field.substring(VALUE_PREFIX.length()));
      if (field.startsWith(DEFAULT_PREFIX)) names.add(field.substring(DEFAULT_PREFIX.length()));
    }
  }
}
