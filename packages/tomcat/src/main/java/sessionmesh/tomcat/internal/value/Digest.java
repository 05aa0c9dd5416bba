package sessionmesh.tomcat.internal.value;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Stands for the encoding of an object, so that a session need not keep that twice. */
public final class Digest {
  final int length;
  private final byte[] hash;

  /**
   * An array that begins with the encoding, while something else keeps it. To compare with it is
   * far cheaper than to hash (the benchmark `spring`).
   */
  private volatile WeakReference<byte[]> sample;

  /** No array that a digest has seen may be changed afterwards. */
  public Digest(byte[] bytes) {
    length = bytes.length;
    hash = sha256(bytes);
    sample = new WeakReference<>(bytes);
  }

  /** Returns `before`, which may be null, if it stands for these bytes. */
  public static Digest of(byte[] bytes, Digest before) {
    return before != null && before.isOf(bytes) ? before : new Digest(bytes);
  }

  boolean isOf(byte[] bytes) {
    if (bytes.length != length) return false;
    byte[] known = sample.get();
    if (known != null) return beginAlike(known, bytes);
    boolean isSame = Arrays.equals(hash, sha256(bytes));
    if (isSame) sample = new WeakReference<>(bytes);
    return isSame;
  }

  /** Offers the signed bytes that a session keeps. They are ignored if they encode otherwise. */
  public void noteStored(byte[] stored) {
    byte[] known = sample.get();
    if (known != null && stored.length >= length && beginAlike(known, stored)) {
      sample = new WeakReference<>(stored);
    }
  }

  private boolean beginAlike(byte[] one, byte[] other) {
    return ByteBuffer.wrap(one, 0, length).equals(ByteBuffer.wrap(other, 0, length));
  }

  /** `other` may be null. */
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
