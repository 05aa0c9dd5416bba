package sessionmesh.tomcat.internal.value;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs serialized values, to prove that a Tomcat with the key wrote a value for this field of this
 * application.
 *
 * <p>The MAC follows the object stream. A reader stops at the end of the object, so it can read a
 * signed value without checking the MAC.
 */
public final class ValueSigner {
  public static final int MAC_BYTES = 32;

  private final List<String> keys;
  private final String application;

  /**
   * Creates a signer.
   *
   * @param keys the first key signs, and all are accepted; if empty, nothing is signed
   */
  ValueSigner(List<String> keys, String application) {
    this.keys = keys;
    this.application = application;
  }

  byte[] sign(String field, byte[] stream) {
    if (keys.isEmpty()) return stream;
    byte[] signed = Arrays.copyOf(stream, stream.length + MAC_BYTES);
    byte[] mac = macOf(keys.get(0), field, stream, stream.length);
    System.arraycopy(mac, 0, signed, stream.length, MAC_BYTES);
    return signed;
  }

  boolean isSigned(String field, byte[] bytes) {
    int length = bytes.length - MAC_BYTES;
    if (length <= 0) return false;
    byte[] mac = Arrays.copyOfRange(bytes, length, bytes.length);
    return keys.stream()
        .anyMatch(key -> MessageDigest.isEqual(mac, macOf(key, field, bytes, length)));
  }

  /** Returns an HMAC-SHA256 that is initialized with the key. */
  public static Mac hmac(byte[] key) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac;
    } catch (GeneralSecurityException error) {
      throw new AssertionError("This Java lacks HmacSHA256", error);
    }
  }

  private byte[] macOf(String key, String field, byte[] bytes, int length) {
    Mac mac = hmac(key.getBytes(StandardCharsets.UTF_8));
    for (String name : new String[] {application, field}) {
      byte[] text = name.getBytes(StandardCharsets.UTF_8);
      mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(text.length).array());
      mac.update(text);
    }
    mac.update(bytes, 0, length);
    return mac.doFinal();
  }
}
