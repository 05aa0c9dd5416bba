package sessionmesh.tomcat.internal.attribute;

import java.util.Arrays;
import sessionmesh.tomcat.internal.value.Digest;

/**
 * The stored value of an attribute at a call of {@code setAttribute}. A save uses it to recognize a
 * call that changed nothing, even after another Tomcat has overwritten that value.
 */
final class ReplacedValue {
  final byte[] bytes;

  /**
   * The digest of the value as this Tomcat serialized it, which can differ from the stored bytes.
   * May be null.
   */
  private final Digest active;

  private final Digest packed;

  private ReplacedValue(byte[] bytes, Digest active, Digest packed) {
    this.bytes = bytes;
    this.active = active;
    this.packed = packed;
  }

  /**
   * Returns null if no value is stored.
   *
   * @param previous the object that the call replaces, or null
   */
  static ReplacedValue of(byte[] stored, Attribute previous) {
    if (stored == null) return null;
    if (previous == null) return new ReplacedValue(stored, null, null);
    ReplacedValue earlier = previous.replacedValue;
    if (earlier != null && Arrays.equals(earlier.bytes, stored)) return earlier;
    return new ReplacedValue(stored, previous.active, previous.packed);
  }

  boolean matches(Snapshot snapshot, byte[] signed) {
    return Arrays.equals(signed, bytes) || snapshot.matches(active, packed);
  }
}
