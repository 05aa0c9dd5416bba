package sessionmesh.tomcat.internal.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * Converts the parts of a RESP reply to Java types. A part of an unexpected type causes a {@link
 * MeshUnavailableException}.
 */
final class Replies {
  private Replies() {}

  static Object[] array(Object reply, int lengthMin) {
    boolean isValid = reply instanceof Object[] && ((Object[]) reply).length >= lengthMin;
    if (isValid) return (Object[]) reply;
    throw unexpectedReply();
  }

  static long number(Object reply) {
    if (reply instanceof Long) return (Long) reply;
    throw unexpectedReply();
  }

  static byte[] bytes(Object reply) {
    if (reply instanceof byte[]) return (byte[]) reply;
    throw unexpectedReply();
  }

  private static MeshUnavailableException unexpectedReply() {
    return new MeshUnavailableException(Problem.SM_TOMCAT_REPLY.message(), null);
  }

  static Map<String, byte[]> fields(Object[] namesAndValues) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    for (int i = 0; i + 1 < namesAndValues.length; i += 2)
      fields.put(text(namesAndValues[i]), bytes(namesAndValues[i + 1]));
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
  static boolean isErrorReply(MeshUnavailableException error, String prefix) {
    return isErrorReply(error) && error.getCause().getMessage().startsWith(prefix);
  }

  static boolean isErrorReply(MeshUnavailableException error) {
    return error.getCause() instanceof RespConnection.ErrorReply;
  }
}
