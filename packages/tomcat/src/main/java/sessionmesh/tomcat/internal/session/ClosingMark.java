package sessionmesh.tomcat.internal.session;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.value.Digest;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * The field by which a request tells the other Tomcats that it is about to end the session's id
 * (see {@link ClosingId}). Its parts are separated by NUL:
 *
 * <pre>
 *   hash of the id | cluster time at which it lapses | isLogout | removed field | its hash | ...
 * </pre>
 *
 * <p>Loads on other Tomcats hide the removed values, but the mesh keeps them. A removal can be a
 * login, so it must not stay under the old id if the request's Tomcat crashes.
 */
final class ClosingMark {
  static final String FIELD = "mesh:closing";
  private static final String SEPARATOR = "\0";
  private static final int FIXED_PARTS = 3;

  final boolean isLogout;
  private final long lapsesAtMs;

  /** The hash of each removed value, by its field. A value that is saved later is not hidden. */
  private final Map<String, String> removed = new LinkedHashMap<>();

  private ClosingMark(String[] parts) {
    lapsesAtMs = Long.parseLong(parts[1]);
    isLogout = Boolean.parseBoolean(parts[2]);
    for (int at = FIXED_PARTS; at + 1 < parts.length; at += 2)
      removed.put(parts[at], parts[at + 1]);
  }

  /** Returns null if there is no mark, or if a Tomcat of 0.20 has copied it from another id. */
  static ClosingMark parse(byte[] field, String id) {
    String text = Sealer.textOf(field);
    if (text == null) return null;
    String[] parts = text.split(SEPARATOR);
    return parts.length >= FIXED_PARTS && parts[0].equals(hashOf(id))
        ? new ClosingMark(parts)
        : null;
  }

  /** Returns the field for a mark that lapses after {@code forMs}, and extends the stored one. */
  static byte[] format(
      MeshSession session,
      MeshClient client,
      long forMs,
      boolean isLogout,
      Collection<String> removedFields) {
    ClosingMark stored = of(session);
    Map<String, String> removed = new LinkedHashMap<>();
    if (stored != null) removed.putAll(stored.removed);
    for (String field : removedFields) {
      byte[] value = session.content.field(field);
      if (value != null) removed.put(field, hashOf(value));
    }
    StringBuilder text = new StringBuilder(hashOf(session.getIdInternal()));
    text.append(SEPARATOR).append(nowMs(client) + forMs);
    text.append(SEPARATOR).append(isLogout || (stored != null && stored.isLogout));
    removed.forEach(
        (field, hash) -> text.append(SEPARATOR).append(field).append(SEPARATOR).append(hash));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the mark that this copy has loaded, or null. */
  static ClosingMark of(LocalSession session) {
    return parse(session.content.field(FIELD), session.getIdInternal());
  }

  /** Takes the removed values out of a session's loaded fields, except the spared fields. */
  void hideRemoved(Map<String, byte[]> fields, Collection<String> spared) {
    removed.forEach(
        (field, hash) -> {
          byte[] value = spared.contains(field) ? null : fields.get(field);
          if (value != null && hash.equals(hashOf(value))) fields.remove(field);
        });
  }

  boolean hasLapsed(MeshClient client) {
    return nowMs(client) >= lapsesAtMs;
  }

  private static long nowMs(MeshClient client) {
    return System.currentTimeMillis() + client.idKey().clockOffsetMs;
  }

  private static String hashOf(String id) {
    return hashOf(id.getBytes(StandardCharsets.UTF_8));
  }

  private static String hashOf(byte[] bytes) {
    return Base64.getEncoder().encodeToString(Digest.sha256(bytes));
  }
}
