package sessionmesh.tomcat.internal.login;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import sessionmesh.tomcat.internal.value.ValueSigner;

/**
 * Signs logins, to prove that a Tomcat with the key logged this user into this session. The
 * <i>location</i> of a login is its field name and session key. A signature consists of:
 *
 * <pre>
 *   'g', 8 bytes: MAC of the location, 32 bytes: MAC of the location and the login
 * </pre>
 *
 * A stored login can have the unchanged signature from before a change of its id. The first MAC
 * distinguishes such a leftover, which counts as unsigned, from a login that was tampered with.
 */
public final class LoginSigner {
  private static final int LOCATION_MAC_BYTES = 8;

  /** The result of verifying a login's signature. */
  enum Verdict {
    SIGNED,
    UNSIGNED,
    ALTERED
  }

  private final List<String> keys;

  /** Signs with the first of {@code keys}, and accepts signatures made with any of them. */
  public LoginSigner(List<String> keys) {
    this.keys = keys;
  }

  /**
   * Returns the signature of a login, or null if no key is configured. Either {@code text} or
   * {@code serialized} may be null.
   *
   * @param location the field name and session key under which the login is stored
   */
  byte[] sign(String location, byte[] text, byte[] serialized) {
    return keys.isEmpty() ? null : signatureOf(keys.get(0), location, text, serialized);
  }

  Verdict verify(String location, byte[] text, byte[] serialized, byte[] signature) {
    if (signature == null) return Verdict.UNSIGNED;
    for (String key : keys) {
      byte[] expected = signatureOf(key, location, text, serialized);
      if (MessageDigest.isEqual(expected, signature)) return Verdict.SIGNED;
      if (MessageDigest.isEqual(locationPartOf(expected), locationPartOf(signature)))
        return Verdict.ALTERED;
    }
    return Verdict.UNSIGNED;
  }

  private static byte[] locationPartOf(byte[] signature) {
    return Arrays.copyOf(signature, 1 + LOCATION_MAC_BYTES);
  }

  private static byte[] signatureOf(String key, String location, byte[] text, byte[] serialized) {
    byte[] name = location.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + LOCATION_MAC_BYTES + ValueSigner.MAC_BYTES)
        .put((byte) 'g')
        .put(macOf(key, name), 0, LOCATION_MAC_BYTES)
        .put(macOf(key, name, text, serialized))
        .array();
  }

  private static byte[] macOf(String key, byte[]... parts) {
    Mac mac = ValueSigner.hmac(key.getBytes(StandardCharsets.UTF_8));
    mac.update("login ".getBytes(StandardCharsets.UTF_8));
    for (byte[] part : parts) {
      int length = part == null ? -1 : part.length;
      mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
      if (part != null) mac.update(part);
    }
    return mac.doFinal();
  }
}
