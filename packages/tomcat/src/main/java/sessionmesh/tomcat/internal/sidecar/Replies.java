package sessionmesh.tomcat.internal.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * Converts the parts of a RESP reply to Java types. A part of an unexpected type causes a
 * {@link MeshUnavailableException}.
 */
final class Replies {
  private Replies() {}

  static Object[] array(Object reply, int lengthMin) {
    boolean isGood = reply instanceof Object[] && ((Object[]) reply).length >= lengthMin;
    if (isGood) return (Object[]) reply;
    throw unexpected();
  }

  static long number(Object reply) {
    if (reply instanceof Long) return (Long) reply;
    throw unexpected();
  }

  static byte[] bytes(Object reply) {
    if (reply instanceof byte[]) return (byte[]) reply;
    throw unexpected();
  }

  private static MeshUnavailableException unexpected() {
    return new MeshUnavailableException(Problem.SM_TOMCAT_REPLY.message(), null);
  }

  static Map<String, byte[]> fields(Object[] flat) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    for (int i = 0; i + 1 < flat.length; i += 2) fields.put(text(flat[i]), bytes(flat[i + 1]));
    return fields;
  }

  static List<String> texts(Object array) {
    List<String> texts = new ArrayList<>();
    for (Object each : array(array, 0)) texts.add(text(each));
    return texts;
  }

  static String text(Object bytes) {
    return bytes == null ? "" : new String(bytes(bytes), StandardCharsets.UTF_8);
  }

  /** Whether the sidecar answered with an error that begins with {@code prefix}. */
  static boolean isRefusal(MeshUnavailableException error, String start) {
    return isRefusal(error) && error.getCause().getMessage().startsWith(start);
  }

  static boolean isRefusal(MeshUnavailableException error) {
    return error.getCause() instanceof RespConnection.ErrorReply;
  }
}
