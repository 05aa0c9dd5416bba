package sessionmesh.tomcat.internal.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Lets `status` compare the keys of two Tomcats. No key leaves its Tomcat. */
public final class KeyDigests {
  /** Nothing that a key signs or seals begins with these letters. */
  private static final String PURPOSE = "digest";

  private KeyDigests() {}

  /**
   * The names and values for MESH.FACTS. `isRequired`: whether this Tomcat's sessions depend on a
   * shared key.
   */
  public static List<Object> facts(List<String> keys, boolean isRequired) {
    String digests = keys.stream().map(KeyDigests::of).collect(Collectors.joining(","));
    return Arrays.asList("keyDigests", digests, "keyRequired", isRequired && !keys.isEmpty());
  }

  private static String of(String key) {
    byte[] mac = ValueSigner.hmac(key.getBytes(UTF_8)).doFinal(PURPOSE.getBytes(UTF_8));
    return String.format("%08x", ByteBuffer.wrap(mac).getInt());
  }
}
