package sessionmesh.tomcat.internal.session;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.value.Digest;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * The field by which a request tells the other Tomcats that it is about to end the session's id
 * (see {@link ClosingId}). Its parts are separated by NUL:
 *
 * <pre>
 *   hash of the id | the cluster's time at which the mark lapses | removed field | ...
 * </pre>
 *
 * <p>Every load hides the removed fields, but the mesh keeps them. A removal can be a login, so it
 * must not stay under the old id if the request's Tomcat crashes.
 */
final class ClosingMark {
  static final String FIELD = "mesh:closing";
  private static final String SEPARATOR = "\0";

  private final long lapsesAtMs;
  private final List<String> removedFields;

  private ClosingMark(long lapsesAtMs, List<String> removedFields) {
    this.lapsesAtMs = lapsesAtMs;
    this.removedFields = removedFields;
  }

  /** Returns null if there is no mark, or if a Tomcat of 0.20 has copied it from another id. */
  private static ClosingMark parse(byte[] field, String id) {
    String text = Sealer.textOf(field);
    if (text == null) return null;
    List<String> parts = Arrays.asList(text.split(SEPARATOR));
    if (parts.size() < 2 || !parts.get(0).equals(hashOf(id))) return null;
    return new ClosingMark(Long.parseLong(parts.get(1)), parts.subList(2, parts.size()));
  }

  /** Returns the field for a mark that lapses after {@code forMs}, and extends the stored one. */
  static byte[] format(MeshSession session, long forMs, Collection<String> removedFields) {
    ClosingMark stored = of(session);
    Set<String> all = new LinkedHashSet<>(removedFields);
    all.addAll(stored == null ? Collections.emptyList() : stored.removedFields);
    StringBuilder text = new StringBuilder(hashOf(session.getIdInternal()));
    text.append(SEPARATOR).append(nowMs(session.services.sidecar.client) + forMs);
    for (String each : all) text.append(SEPARATOR).append(each);
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the mark that this copy has loaded, or null. */
  static ClosingMark of(LocalSession session) {
    return parse(session.content.field(FIELD), session.getIdInternal());
  }

  /**
   * Takes the fields that a mark among them lists out of a session's loaded fields. Those that were
   * removed on this Tomcat stay, or their request would find nothing to save.
   */
  static void hideRemoved(Map<String, byte[]> fields, LocalSession session) {
    ClosingMark mark = parse(fields.get(FIELD), session.getIdInternal());
    if (mark == null) return;
    List<String> removedHere = session.content.fieldsRemovedBefore(System.nanoTime());
    for (String each : mark.removedFields) {
      if (!removedHere.contains(each)) fields.remove(each);
    }
  }

  boolean hasLapsed(MeshClient client) {
    return nowMs(client) >= lapsesAtMs;
  }

  private static long nowMs(MeshClient client) {
    return System.currentTimeMillis() + client.idKey().clockOffsetMs;
  }

  private static String hashOf(String id) {
    return Base64.getEncoder().encodeToString(Digest.sha256(id.getBytes(StandardCharsets.UTF_8)));
  }
}
