package sessionmesh.tomcat.internal.value;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts (seals) the fields of sessions, because any field can contain a session cookie: in a
 * former id, a saved request, or an attribute of a security framework. A sealed value is:
 *
 * <pre>
 *   0x00, 12-byte nonce, AES-128-GCM of the value with the field's name as associated data
 * </pre>
 *
 * <p>Each session has its own cipher key, derived from a key in {@code keyFile} and the key under
 * which the mesh stores the session.
 */
public final class Sealer {

  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = 1 + NONCE_BYTES;
  private static final int TAG_BYTES = 16;
  private static final int KEY_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final List<String> keys;
  private final BooleanSupplier isSealing;

  /**
   * Creates a sealer.
   *
   * @param keys the first key encrypts, and all are tried for decryption
   * @param isSealing if false, values are decrypted but never encrypted
   */
  public Sealer(List<String> keys, boolean isSealing) {
    this(keys, () -> isSealing);
  }

  /** Creates a sealer that can begin to encrypt later. */
  public Sealer(List<String> keys, BooleanSupplier isSealing) {
    this.keys = keys;
    this.isSealing = isSealing;
  }

  /** Whether a value is encrypted. No plain value of a sealable field starts with a zero byte. */
  public static boolean isSealed(byte[] value) {
    return value != null && value.length >= HEADER_BYTES + TAG_BYTES && value[0] == 0;
  }

  public boolean isSealing() {
    return isSealing.getAsBoolean();
  }

  public byte[] seal(String sessionKey, String field, byte[] value) {
    if (!isSealing() || UnsealedFields.ALL.contains(field) || isSealed(value)) return value;
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    byte[] sealed = new byte[HEADER_BYTES + value.length + TAG_BYTES];
    System.arraycopy(nonce, 0, sealed, 1, NONCE_BYTES);
    try {
      cipherOf(Cipher.ENCRYPT_MODE, keys.get(0), sessionKey, field, nonce)
          .doFinal(value, 0, value.length, sealed, HEADER_BYTES);
      return sealed;
    } catch (GeneralSecurityException error) {
      throw new AssertionError("This Java lacks AES-GCM", error);
    }
  }

  /**
   * Decrypts a value. If no key fits, returns the value unchanged, and the code that decodes it
   * treats it as unreadable.
   */
  public byte[] unseal(String sessionKey, String field, byte[] value) {
    if (UnsealedFields.ALL.contains(field) || !isSealed(value)) return value;
    byte[] nonce = Arrays.copyOfRange(value, 1, HEADER_BYTES);
    for (String key : keys) {
      try {
        return cipherOf(Cipher.DECRYPT_MODE, key, sessionKey, field, nonce)
            .doFinal(value, HEADER_BYTES, value.length - HEADER_BYTES);
      } catch (AEADBadTagException wrongKey) {
        continue;
      } catch (GeneralSecurityException error) {
        throw new AssertionError("This Java lacks AES-GCM", error);
      }
    }
    return value;
  }

  /** Returns a field's value as text, or null if it is absent or still encrypted. */
  public static String textOf(byte[] value) {
    return value == null || isSealed(value) ? null : new String(value, StandardCharsets.UTF_8);
  }

  private static Cipher cipherOf(
      int mode, String key, String sessionKey, String field, byte[] nonce)
      throws GeneralSecurityException {
    // ValueSigner's HMAC input starts with a length, so it never collides with this prefix.
    byte[] derivationInput = ("seal " + sessionKey).getBytes(StandardCharsets.UTF_8);
    byte[] derived =
        ValueSigner.hmac(key.getBytes(StandardCharsets.UTF_8)).doFinal(derivationInput);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(derived, 0, KEY_BYTES, "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(field.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
