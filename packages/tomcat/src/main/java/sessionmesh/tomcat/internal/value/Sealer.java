package sessionmesh.tomcat.internal.value;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the fields of sessions, because any of them can hold a cookie: a former id, a saved
 * request, or an attribute of a security framework.
 *
 * <pre>
 *   0x00, 12 bytes: nonce, AES-128-GCM of the value with the field's name as associated data
 * </pre>
 *
 * Each session has a cipher key of its own, made of a key of `keyFile` and the session's key.
 */
public final class Sealer {

  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int TAG_BYTES = 16;
  private static final int KEY_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final List<String> keys;
  private final boolean isSealing;

  /** The first key seals, and each opens. Without `isSealing`, values are only opened. */
  public Sealer(List<String> keys, boolean isSealing) {
    this.keys = keys;
    this.isSealing = isSealing;
  }

  /** No value of a field that can be sealed begins with this byte. */
  public static boolean isSealed(byte[] value) {
    return value != null && value.length >= HEADER_BYTES + TAG_BYTES && value[0] == 0;
  }

  public boolean isSealing() {
    return isSealing;
  }

  public byte[] seal(String session, String field, byte[] value) {
    if (!isSealing || UnsealedFields.ALL.contains(field) || isSealed(value)) return value;
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    byte[] sealed = new byte[HEADER_BYTES + value.length + TAG_BYTES];
    System.arraycopy(nonce, 0, sealed, 1, NONCE_BYTES);
    try {
      cipherOf(Cipher.ENCRYPT_MODE, keys.get(0), session, field, nonce)
          .doFinal(value, 0, value.length, sealed, HEADER_BYTES);
      return sealed;
    } catch (GeneralSecurityException error) {
      throw new AssertionError("This Java lacks AES-GCM", error);
    }
  }

  /** A value that no key opens is returned as it is, and its reader finds it unreadable. */
  public byte[] open(String session, String field, byte[] value) {
    if (UnsealedFields.ALL.contains(field) || !isSealed(value)) return value;
    byte[] nonce = Arrays.copyOfRange(value, 1, HEADER_BYTES);
    for (String key : keys) {
      try {
        return cipherOf(Cipher.DECRYPT_MODE, key, session, field, nonce)
            .doFinal(value, HEADER_BYTES, value.length - HEADER_BYTES);
      } catch (AEADBadTagException otherKey) {
        continue;
      } catch (GeneralSecurityException error) {
        throw new AssertionError("This Java lacks AES-GCM", error);
      }
    }
    return value;
  }

  /** Null if the field is absent, or still sealed. */
  public static String textOf(byte[] value) {
    return value == null || isSealed(value) ? null : new String(value, StandardCharsets.UTF_8);
  }

  private static Cipher cipherOf(int mode, String key, String session, String field, byte[] nonce)
      throws GeneralSecurityException {
    // What ValueSigner signs begins with a length, and so never with these letters.
    byte[] purpose = ("seal " + session).getBytes(StandardCharsets.UTF_8);
    byte[] derived = ValueSigner.hmac(key.getBytes(StandardCharsets.UTF_8)).doFinal(purpose);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(derived, 0, KEY_BYTES, "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(field.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
