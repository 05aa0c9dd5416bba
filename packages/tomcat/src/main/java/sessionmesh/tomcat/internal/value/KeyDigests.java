package sessionmesh.tomcat.internal.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Computes short digests of the signing keys, so that the command {@code status} can compare the
 * keys of two Tomcats without seeing them.
 */
public final class KeyDigests {
  /** The text whose HMAC is the digest. No other HMAC input under these keys starts with it. */
  private static final String HMAC_INPUT = "digest";

  private KeyDigests() {}

  /**
   * Returns the alternating names and values to send with {@code MESH.FACTS}.
   *
   * @param isRequired whether this Tomcat's sessions depend on a shared key
   */
  public static List<Object> facts(List<String> keys, boolean isRequired) {
    return Arrays.asList("keyDigests", textOf(keys), "keyRequired", isRequired && !keys.isEmpty());
  }

  /** Returns the digests, separated by commas. */
  public static String textOf(List<String> keys) {
    return keys.stream().map(KeyDigests::of).collect(Collectors.joining(","));
  }

  private static String of(String key) {
    byte[] mac = ValueSigner.hmac(key.getBytes(UTF_8)).doFinal(HMAC_INPUT.getBytes(UTF_8));
    return String.format("%08x", ByteBuffer.wrap(mac).getInt());
  }
}
