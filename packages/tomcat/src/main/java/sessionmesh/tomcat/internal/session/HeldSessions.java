package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.session.SessionSync.Verdict;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Renames;

/**
 * The sessions that this Tomcat has used. It keeps each until it ends, because listeners have to
 * hear of that, and because local attributes exist only here.
 *
 * <pre>
 *   live ── its id is gone from the mesh ──▶ leaving ── settle ──▶ ended: listeners are called
 *     ▲                                         │
 *     └──────────── it has another id ──────────┘
 * </pre>
 *
 * The thread that takes a session out of `leaving` decides, so listeners are called once.
 */
public final class HeldSessions {
  /** At the limit, this fraction is dropped at once. */
  private static final int DROPPED_ONE_IN = 10;

  private final Warnings warnings;
  private final ConcurrentMap<String, MeshSession> live = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, MeshSession> leaving = new ConcurrentHashMap<>();
  private final AtomicBoolean isTrimming = new AtomicBoolean();

  /** Held while a session is between two ids, so that listeners do not hear it begin again. */
  private final Object moving = new Object();

  public HeldSessions(Warnings warnings) {
    this.warnings = warnings;
  }

  MeshSession get(String id) {
    return live.get(id);
  }

  public Collection<MeshSession> all() {
    return live.values();
  }

  Collection<MeshSession> leaving() {
    return leaving.values();
  }

  public void put(MeshSession session) {
    if (!session.hasSuccessor()) live.put(session.getIdInternal(), session);
  }

  /** Returns the copy that is held under its id now: this one, or an earlier one. */
  MeshSession add(MeshSession session) {
    MeshSession earlier = live.putIfAbsent(session.getIdInternal(), session);
    return earlier == null ? session : earlier;
  }

  /** Drops this Tomcat's copy without telling listeners. False if it was not held. */
  public boolean forget(MeshSession session) {
    return live.remove(session.getIdInternal(), session);
  }

  /** The mesh no longer has a session under this one's id. */
  void leave(MeshSession session) {
    if (forget(session)) leaving.put(session.getIdInternal(), session);
  }

  /** Returns whether it was leaving. If so, the caller has to tell the listeners. */
  boolean takeLeaving(MeshSession session) {
    return leaving.remove(session.getIdInternal(), session);
  }

  /** Ends a session that is leaving, or follows it to its new id. Call it without any lock. */
  void settle(MeshSession session, MeshClient client) {
    String id = session.getIdInternal();
    if (leaving.get(id) != session) return;
    String newId = session.sync.findNewId(client);
    // Requests with the old id must not reach the new session (M13).
    if (newId != null && session.usage.hasRequests()) {
      if (session.isAbandoned()) replace(session, newId, client);
      return;
    }
    if (newId == null) {
      if (leaving.remove(id, session)) session.end();
      return;
    }
    MeshSession kept;
    synchronized (moving) {
      if (!leaving.remove(id, session)) return;
      session.sync.follow(newId);
      kept = add(session);
      if (kept != session) kept.succeed(session);
    }
    kept.tellMoved(id);
  }

  /** Another copy takes the place of one that can never follow, unless the session has ended. */
  private void replace(MeshSession abandoned, String newId, MeshClient client) {
    String lastId = newId;
    for (String each : Renames.laterIdsOf(client, newId)) lastId = each;
    MeshSession successor = abandoned.copyUnder(lastId);
    Verdict verdict = successor.refresh(null, client);
    if (verdict == Verdict.FOUND) admit(successor);
    if (verdict == Verdict.NONE) abandoned.callListeners(() -> abandoned.endIfLeaving(true));
  }

  /**
   * Holds a session that was just loaded, and tells listeners. Returns the copy that is held now,
   * which may be an earlier one, or the one that had a former id.
   */
  MeshSession admit(MeshSession session) {
    MeshSession kept;
    String formerId;
    synchronized (moving) {
      MeshSession former = takeFormer(session);
      formerId = former == null ? null : former.getIdInternal();
      // The application may keep the former copy. Requests with the old id must not follow (M13).
      boolean canMove = former != null && !former.usage.hasRequests();
      if (canMove) former.sync.follow(session.getIdInternal());
      else if (former != null) session.succeed(former);
      MeshSession offered = canMove ? former : session;
      kept = add(offered);
      if (kept != offered) kept.succeed(offered);
    }
    if (formerId != null) kept.tellMoved(formerId);
    kept.announce();
    return kept;
  }

  private MeshSession takeFormer(MeshSession session) {
    List<String> formerIds = Renames.formerIds(session.content.field(Renames.FORMER_IDS));
    for (String id : formerIds) {
      MeshSession former = live.remove(id);
      if (former == null) former = leaving.remove(id);
      if (former != null) return former;
    }
    // The later of two changes of an id leaves a copy under an id that the mesh never had.
    for (MeshSession each : leaving.values()) {
      String newId = each.sync.knownNewId();
      boolean isFormer = session.getIdInternal().equals(newId) || formerIds.contains(newId);
      if (isFormer && takeLeaving(each)) return each;
    }
    return null;
  }

  /** Above `max`, drops the least recently used sessions. Those with local attributes go last. */
  void trim(int max) {
    if (live.size() <= max || !isTrimming.compareAndSet(false, true)) return;
    try {
      warnings.once(Problem.SM_TOMCAT_SESSIONS_MAX, max);
      // Both keys of the order can change while it is sorted.
      Map<MeshSession, long[]> keys = new HashMap<>();
      long now = System.nanoTime();
      for (MeshSession each : live.values()) {
        if (each.usage.hasRequests() || !each.isShared()) continue;
        keys.put(
            each, new long[] {each.content.hasLocal() ? 1 : 0, each.usage.usedAtNanos() - now});
      }
      List<MeshSession> idle = new ArrayList<>(keys.keySet());
      idle.sort(
          Comparator.<MeshSession>comparingLong(each -> keys.get(each)[0])
              .thenComparingLong(each -> keys.get(each)[1]));
      for (MeshSession each : idle) {
        if (live.size() <= max - max / DROPPED_ONE_IN) break;
        if (!each.usage.hasRequests() && forget(each)) each.bindings.unbindLocal();
      }
    } finally {
      isTrimming.set(false);
    }
  }

  void clear() {
    for (MeshSession each : live.values()) each.bindings.unbindLocal();
    live.clear();
    leaving.clear();
  }
}
