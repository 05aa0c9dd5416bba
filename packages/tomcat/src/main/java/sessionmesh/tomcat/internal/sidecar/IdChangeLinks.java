package sessionmesh.tomcat.internal.sidecar;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import sessionmesh.tomcat.internal.value.Digest;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * Links a session's old id to its new id, so that other Tomcats can distinguish an id change from a
 * logout.
 *
 * <p>There is a link in each direction. The session lists its former ids, for a Tomcat that first
 * sees a request with the new id. A short-lived key maps the old id to the new one, for a Tomcat
 * that first sees the old id disappear. A logout follows that key too, but a request with the old
 * id never reads or writes the session through it (M13 in PROMISES.md).
 *
 * <p>If two Tomcats change the same id, the two resulting sessions are <i>siblings</i>, and each
 * stores the other's id. Neither Tomcat knows which cookie the browser has kept, so both sessions
 * live until the user logs out of one.
 */
public final class IdChangeLinks {
  public static final String FORMER_IDS = "f";
  public static final String SIBLINGS = "r";
  private static final String NEW_ID = "id";
  private static final int HASH_BYTES = 6;
  private static final int IDS_PER_FIELD_MAX = 4;
  private static final long LINK_LIFETIME_MS = 120_000;

  /** A session's most recent id, found by following its id changes, and the load of that id. */
  public static final class LatestSession {
    public final String id;
    public final LoadResult loaded;

    private LatestSession(String id, LoadResult loaded) {
      this.id = id;
      this.loaded = loaded;
    }

    public boolean isFound() {
      return loaded.status == LoadResult.Status.FOUND;
    }

    public boolean hasEnded() {
      return !isFound() && !loaded.status.mayExistElsewhere();
    }
  }

  private IdChangeLinks() {}

  /** Parses a field that lists session ids, newest first. A null field gives an empty list. */
  public static List<String> parseIds(byte[] field) {
    String ids = Sealer.textOf(field);
    return ids == null ? Collections.emptyList() : Arrays.asList(ids.split(" "));
  }

  /** Returns the id list in {@code field} with {@code id} in front, dropping the oldest if full. */
  public static byte[] withId(byte[] field, String id) {
    List<String> ids = new ArrayList<>(parseIds(field));
    ids.remove(id);
    ids.add(0, id);
    String text = String.join(" ", ids.subList(0, Math.min(ids.size(), IDS_PER_FIELD_MAX)));
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Stores the short-lived key that maps {@code oldId} to {@code newId}, on every node. */
  public static void recordIdChange(MeshClient client, String oldId, String newId) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = LINK_LIFETIME_MS;
    options.versionCookies = null;
    byte[] value = newId.getBytes(StandardCharsets.UTF_8);
    options.change.set.put(NEW_ID, value);
    // Another Tomcat that changes the same id overwrites NEW_ID, so also store the id in a field of
    // its own. The field's name has only a hash of the id, because names are never encrypted.
    byte[] hash = Arrays.copyOf(Digest.sha256(value), HASH_BYTES);
    options.change.set.put(NEW_ID + ":" + Base64.getUrlEncoder().encodeToString(hash), value);
    client.withKindPrefix("renamed").save(oldId, MeshClient.Mode.CREATE, options);
  }

  /**
   * Links as siblings all sessions that different Tomcats created from {@code oldId} concurrently.
   * Each Tomcat calls this after {@link #recordIdChange}, so of any two, at least one sees the
   * other's new id.
   */
  public static void linkConcurrentSiblings(MeshClient client, String oldId, String ownId) {
    Set<String> others = new LinkedHashSet<>();
    for (byte[] each : client.withKindPrefix("renamed").read(oldId, false).fields.values()) {
      others.addAll(parseIds(each));
    }
    others.remove(ownId);
    for (String id : others) {
      LatestSession other = addSibling(client, id, ownId);
      if (!other.hasEnded()) addSibling(client, ownId, other.id);
    }
  }

  /** Reads the session that has or had this id. */
  public static LatestSession loadLatest(MeshClient client, String firstId) {
    Set<String> seen = new LinkedHashSet<>();
    String id = firstId;
    while (true) {
      LatestSession read = new LatestSession(id, client.read(id, false));
      id = read.isFound() || !seen.add(id) ? null : newIdOf(client, id);
      if (id == null) return read;
    }
  }

  /** Returns the current ids of these sessions and their siblings, omitting ended sessions. */
  public static Set<String> withSiblings(MeshClient client, List<String> ids) {
    Set<String> found = new LinkedHashSet<>();
    Deque<String> pending = new ArrayDeque<>(ids);
    while (!pending.isEmpty()) {
      LatestSession each = loadLatest(client, pending.remove());
      if (!each.hasEnded() && found.add(each.id))
        pending.addAll(parseIds(each.loaded.fields.get(SIBLINGS)));
    }
    return found;
  }

  /**
   * Adds {@code siblingId} to the sibling list of the session that has or had {@code id}, if that
   * session is found. Returns the result of looking it up.
   */
  public static LatestSession addSibling(MeshClient client, String id, String siblingId) {
    while (true) {
      LatestSession session = loadLatest(client, id);
      if (!session.isFound() || saveSibling(client, session, siblingId)) return session;
    }
  }

  /** Returns false if the session was destroyed or got a new id after it was read. */
  private static boolean saveSibling(MeshClient client, LatestSession session, String siblingId) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = session.loaded.idleMs;
    options.keepsIdleTime = true;
    options.versionCookies = null;
    options.change.put(SIBLINGS, withId(session.loaded.fields.get(SIBLINGS), siblingId));
    return client.save(session.id, MeshClient.Mode.UPDATE, options).status
        != SaveResult.Status.GONE;
  }

  /** Returns the id that replaced {@code oldId}, or null if no recent id change is recorded. */
  public static String newIdOf(MeshClient client, String oldId) {
    return Sealer.textOf(client.withKindPrefix("renamed").read(oldId, false).fields.get(NEW_ID));
  }

  /**
   * Like {@link #newIdOf}, but without a round trip to the peers. In a login by {@code
   * invalidate()}, that would give polls more time to replace the login's cookie.
   */
  public static String localNewIdOf(MeshClient client, String oldId) {
    return Sealer.textOf(client.withKindPrefix("renamed").readLocal(oldId).fields.get(NEW_ID));
  }
}
