package sessionmesh.tomcat.internal.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A sidecar's size limits. Only a restart changes them, so they hold for a whole connection. */
final class SidecarLimits {
  /** Applies until a sidecar has answered, so that no value is refused on a guess. */
  static final SidecarLimits NONE = new SidecarLimits(Integer.MAX_VALUE, Integer.MAX_VALUE);

  /**
   * One pattern covers both settings. Redis 6 would refuse two names, which would hide the clearer
   * error that the server on this port is no sidecar.
   */
  static final List<byte[]> QUERY = Arrays.asList(bytes("CONFIG"), bytes("GET"), bytes("*-max*"));

  /** The size of the largest argument. The sidecar closes the connection at a larger one. */
  final int bulkBytesMax;

  /** The size of the largest new value that the sidecar accepts. */
  final int valueBytesMax;

  private SidecarLimits(int bulkBytesMax, int sessionBytesMax) {
    this.bulkBytesMax = bulkBytesMax;
    valueBytesMax = Math.min(bulkBytesMax, sessionBytesMax);
  }

  /** Reads the reply to {@link #QUERY}. */
  static SidecarLimits of(Object reply) {
    Map<String, byte[]> settings = Replies.fields(Replies.array(reply, 0));
    return new SidecarLimits(
        limitOf(settings.get("proto-max-bulk-len")), limitOf(settings.get("session-bytes-max")));
  }

  private static int limitOf(byte[] setting) {
    if (setting == null) return Integer.MAX_VALUE;
    return (int) Math.min(Integer.MAX_VALUE, Long.parseLong(Replies.text(setting)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
