package sessionmesh.tomcat.internal.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * Links the old and the new id of a session, so that other Tomcats know that it has not ended.
 *
 * <p>A session lists its former ids, for a Tomcat that first sees a request with the new id. A
 * short-lived key leads from the old id to the new one, for a Tomcat that first sees the old id
 * end. A logout follows it too, but no request with the old id reads or writes through it (M13).
 */
public final class Renames {
  public static final String FORMER_IDS = "f";
  private static final String NEW_ID = "id";
  private static final int FORMER_IDS_MAX = 4;
  private static final long KEPT_MS = 120_000;

  private Renames() {}

  /** Newest first. `field` may be null. */
  public static List<String> formerIds(byte[] field) {
    String ids = Sealer.textOf(field);
    return ids == null ? Collections.emptyList() : Arrays.asList(ids.split(" "));
  }

  public static byte[] withFormerId(byte[] field, String id) {
    List<String> ids = new ArrayList<>(formerIds(field));
    ids.remove(id);
    ids.add(0, id);
    String text = String.join(" ", ids.subList(0, Math.min(ids.size(), FORMER_IDS_MAX)));
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static void record(MeshClient sessions, String oldId, String newId) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = KEPT_MS;
    options.change.set.put(NEW_ID, newId.getBytes(StandardCharsets.UTF_8));
    sessions.beside("renamed").save(oldId, MeshClient.Mode.CREATE, options);
  }

  /** The ids that a session is known to have had after this one, oldest first. */
  public static Set<String> laterIdsOf(MeshClient sessions, String oldId) {
    Set<String> ids = new LinkedHashSet<>();
    String id = newIdOf(sessions, oldId);
    while (id != null && ids.add(id)) id = newIdOf(sessions, id);
    return ids;
  }

  /** Null if none is known. */
  public static String newIdOf(MeshClient sessions, String oldId) {
    return Sealer.textOf(sessions.beside("renamed").read(oldId, false).fields.get(NEW_ID));
  }
}
