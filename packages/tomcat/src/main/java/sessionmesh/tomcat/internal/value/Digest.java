package sessionmesh.tomcat.internal.value;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The length and SHA-256 hash of a serialized value. It lets a session detect changes without
 * keeping a second copy of the bytes. Thread-safe.
 */
public final class Digest {
  public final int length;
  private final byte[] hash;

  /**
   * An array that starts with the digested bytes, for as long as other code keeps it alive.
   * Comparing with this array is far cheaper than hashing (see the benchmark {@code spring}).
   */
  private volatile WeakReference<byte[]> knownBytes;

  /** Digests the bytes. The caller must not modify an array after passing it to this class. */
  public Digest(byte[] bytes) {
    length = bytes.length;
    hash = sha256(bytes);
    knownBytes = new WeakReference<>(bytes);
  }

  /**
   * Returns {@code before} if it is the digest of these bytes, or else a new digest.
   *
   * @param before an earlier digest, or null
   */
  public static Digest of(byte[] bytes, Digest before) {
    return before != null && before.matchesBytes(bytes) ? before : new Digest(bytes);
  }

  boolean matchesBytes(byte[] bytes) {
    if (bytes.length != length) return false;
    byte[] known = knownBytes.get();
    if (known != null) return haveSamePrefix(known, bytes);
    boolean isSame = Arrays.equals(hash, sha256(bytes));
    if (isSame) knownBytes = new WeakReference<>(bytes);
    return isSame;
  }

  /**
   * Uses the session's stored, possibly signed bytes for later comparisons, if they start with the
   * digested bytes.
   */
  public void rememberStoredBytes(byte[] stored) {
    byte[] known = knownBytes.get();
    if (known != null && stored.length >= length && haveSamePrefix(known, stored)) {
      knownBytes = new WeakReference<>(stored);
    }
  }

  private boolean haveSamePrefix(byte[] one, byte[] other) {
    return ByteBuffer.wrap(one, 0, length).equals(ByteBuffer.wrap(other, 0, length));
  }

  /** Whether both digests are of the same bytes. Returns false if {@code other} is null. */
  public boolean matches(Digest other) {
    return other != null && Arrays.equals(hash, other.hash);
  }

  public static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException error) {
      throw new AssertionError("This Java lacks SHA-256", error);
    }
  }
}
