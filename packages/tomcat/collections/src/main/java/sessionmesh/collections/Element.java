package sessionmesh.collections;

/**
 * The names of one element's two attributes. The element exists only while it has both:
 *
 * <pre>
 *   NAME#TIME-RANDOM         its key, which is written once
 *   NAME#TIME-RANDOM#value   its value, which may change
 * </pre>
 *
 * <p>No two additions share these names, so they never conflict (M1). A later edit can undo the
 * removal of the value (M3), but nothing writes the key again, so the element stays removed. The
 * key is not part of the names, because the names of attributes are not encrypted.
 */
final class Element {
  private static final String VALUE_SUFFIX = "#value";

  final String keyName;
  final String valueName;

  Element(String keyName, String valueName) {
    this.keyName = keyName;
    this.valueName = valueName;
  }

  /** The time has a fixed width, so that the names sort in the order of their addition. */
  static Element create(String prefix, long time, long random) {
    String digits = Long.toHexString(time | 1L << 52).substring(1);
    String keyName = prefix + digits + "-" + Long.toHexString(random);
    return new Element(keyName, keyName + VALUE_SUFFIX);
  }

  static boolean isPair(String keyName, String valueName) {
    return valueName.length() == keyName.length() + VALUE_SUFFIX.length()
        && valueName.endsWith(VALUE_SUFFIX)
        && valueName.startsWith(keyName);
  }
}
