package sessionmesh.tomcat.internal.attribute;

import java.util.Arrays;
import sessionmesh.tomcat.internal.value.Digest;

/**
 * The stored value of an attribute in a group, at a call of {@code setAttribute}. A save uses it to
 * recognize a call that changed nothing.
 */
final class ReplacedValue {
  final byte[] bytes;

  /**
   * The digest of the value as this Tomcat serialized it, which can differ from the stored bytes.
   * May be null.
   */
  private final Digest activeDigest;

  private final Digest passivatedDigest;

  private ReplacedValue(byte[] bytes, Digest activeDigest, Digest passivatedDigest) {
    this.bytes = bytes;
    this.activeDigest = activeDigest;
    this.passivatedDigest = passivatedDigest;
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
    return new ReplacedValue(stored, previous.activeDigest, previous.passivatedDigest);
  }

  boolean matches(Snapshot snapshot, byte[] signed) {
    return Arrays.equals(signed, bytes) || snapshot.matches(activeDigest, passivatedDigest);
  }
}
