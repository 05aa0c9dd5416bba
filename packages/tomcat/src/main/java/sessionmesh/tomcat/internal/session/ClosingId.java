package sessionmesh.tomcat.internal.session;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.MeshClient;

/**
 * Keeps a login from the old id (M13) while its request lets the waiters on other Tomcats go first.
 *
 * <p>Any unsaved change may be the login: a new attribute, a changed bean, or the removal of a flag
 * such as "second factor due". So if the running requests have one, the id is <em>closed</em>:
 *
 * <ul>
 *   <li>A new request, on any Tomcat, gets an empty <em>stand-in</em> for the session. Its writes
 *       are dropped, but its logout ends the session.
 *   <li>A waiter sees no unsaved change, except the removals that were made before it asked for its
 *       turn. One Tomcat would have shown it those too, and they keep it from reusing a token.
 * </ul>
 */
final class ClosingId {
  private final MeshSession session;

  /** The id that each request on this Tomcat has closed, and has yet to end. */
  private final Map<SessionAccess, String> closers = new ConcurrentHashMap<>(2);

  /** The fields that this Tomcat has listed as removed. Its requests have yet to save that. */
  private final Set<String> listedHere = new CopyOnWriteArraySet<>();

  ClosingId(MeshSession session) {
    this.session = session;
  }

  /**
   * Closes the id if the running requests have changed anything.
   *
   * @param askedAtNanos when another Tomcat last asked for the turn
   * @param forMs how long the id stays closed on other Tomcats if this one fails
   * @return whether the waiters would miss no change
   */
  boolean closeIfChanged(SessionAccess access, boolean isLogout, long askedAtNanos, long forMs) {
    boolean hasChanges = session.serializer.hasChanges();
    if (!hasChanges && !session.content.hasRemovals()) return true;
    closers.put(access, session.getIdInternal());
    List<String> removed = session.content.fieldsRemovedBefore(askedAtNanos);
    listedHere.addAll(removed);
    byte[] mark = ClosingMark.format(session, forMs, isLogout, removed);
    return store(mark, session.services.sidecar.client)
        && !hasChanges
        && !session.content.hasRemovalsSince(askedAtNanos);
  }

  /** Call it when the request has ended the id, or has failed to. */
  void reopen(SessionAccess access) {
    String id = closers.get(access);
    if (id == null) return;
    boolean hasKeptId =
        id.equals(session.getIdInternal()) && session.isLive() && !session.isSuperseded();
    if (hasKeptId && closers.size() == 1) store(null, session.services.sidecar.failFastClient);
    closers.remove(access);
    if (!hasKeptId && closers.isEmpty()) listedHere.clear();
  }

  /** Takes the values that a closer on another Tomcat has removed out of the loaded fields. */
  void hideRemoved(Map<String, byte[]> fields) {
    ClosingMark mark = ClosingMark.parse(fields.get(ClosingMark.FIELD), session.getIdInternal());
    if (mark != null) mark.hideRemoved(fields, listedHere);
  }

  /**
   * Whether a request on this Tomcat has closed this id. The session's objects have its changes.
   */
  boolean isClosedHere(String id) {
    return !closers.isEmpty() && closers.containsValue(id);
  }

  /**
   * Whether the last load has found the id closed. If the closer has failed, this completes its
   * logout, or else opens the id again.
   */
  boolean isClosedInMesh() {
    MeshClient client = session.services.sidecar.client;
    ClosingMark mark = ClosingMark.of(session);
    if (mark == null || !mark.hasLapsed(client)) return mark != null;
    if (mark.isLogout) session.logOut(true);
    else if (store(null, client)) session.refresh(null, client);
    return ClosingMark.of(session) != null;
  }

  /** Writes the mark, or removes it with null. Returns whether that has succeeded. */
  private boolean store(byte[] mark, MeshClient client) {
    Change change = new Change();
    change.put(ClosingMark.FIELD, mark);
    try {
      session.sync.saver.saveDirectly(change, client);
      return true;
    } catch (MeshUnavailableException error) {
      session.services.outcomes.onOutage();
      return false;
    } catch (AttributeException tooLarge) {
      // A full session must still be able to log out. Other Tomcats serve it as it was saved.
      return false;
    }
  }
}
