package sessionmesh.tomcat.internal.session;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.jvm.Uninterruptibly;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.MeshClient;

/**
 * Keeps a login from the old id (M13) while its request lets the waiters on other Tomcats go first.
 *
 * <p>Any unsaved change may be the login: a new attribute, a changed bean, or the removal of a flag
 * such as "second factor due". So if the running requests have one, the id is <em>closed</em>, and
 * no new request on this Tomcat gets the session's objects.
 *
 * <ul>
 *   <li>If the saved state is safe to show, such a request gets a temporary copy of it, like one
 *       that arrives during the change itself (see {@link OldId}). Other Tomcats notice nothing.
 *   <li>Otherwise the id is <em>hidden</em>: a new request, on any Tomcat, gets an empty
 *       <em>stand-in</em> for the session. If the closer has called {@code invalidate()}, it finds
 *       no session, as in plain Tomcat.
 *   <li>The writes to a copy or a stand-in are dropped, but its logout ends the session.
 *   <li>A waiter sees no unsaved change, except the removals that were made before it asked for its
 *       turn. One Tomcat would have shown it those too, and they keep it from reusing a token.
 * </ul>
 */
final class ClosingId {
  private static final long POLL_INTERVAL_MS = 10;

  /** What a new request with the id gets. Of several that apply, the last one counts. */
  enum Answer {
    SESSION,
    COPY,
    STAND_IN,
    NOTHING;

    boolean hidesId() {
      return compareTo(COPY) > 0;
    }

    Answer orStricter(Answer other) {
      return compareTo(other) < 0 ? other : this;
    }
  }

  /** The id that one request has closed. */
  private static final class Closure {
    final String id;
    volatile Answer answer;
    volatile long deadlineNanos;

    Closure(String id, boolean isLogout) {
      this.id = id;
      answer = isLogout ? Answer.NOTHING : Answer.STAND_IN;
    }
  }

  private final MeshSession session;
  private final SessionServices services;

  /** The requests on this Tomcat that have closed an id, and have yet to end it. */
  private final Map<SessionAccess, Closure> closers = new ConcurrentHashMap<>(2);

  /** The fields that this Tomcat has listed as removed. Its requests have yet to save that. */
  private final Set<String> listedHere = new CopyOnWriteArraySet<>();

  ClosingId(MeshSession session, SessionServices services) {
    this.session = session;
    this.services = services;
  }

  /**
   * Closes the id if the running requests have changed anything.
   *
   * @param askedAtNanos when another Tomcat last asked for the turn
   * @param forMs how long others may count on the request, which may fail
   * @return whether the waiters would miss no change
   */
  boolean closeIfChanged(SessionAccess access, boolean isLogout, long askedAtNanos, long forMs) {
    boolean hasChanges = session.serializer.hasChanges();
    if (!hasChanges && !session.content.hasRemovals()) return true;
    // Close first. A request that arrives now then either finds the id closed, or counts as
    // running.
    boolean isFirstRound =
        closers.putIfAbsent(access, new Closure(session.getIdInternal(), isLogout)) == null;
    Closure closure = closers.get(access);
    closure.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(forMs);
    session.content.withholdWritesOf(access);
    if (isFirstRound && !isLogout && isSavedStateSafe()) closure.answer = Answer.COPY;
    if (!closure.answer.hidesId()) return false;
    List<String> removed = session.content.fieldsRemovedBefore(askedAtNanos);
    listedHere.addAll(removed);
    MeshClient client = services.sidecar.client;
    byte[] mark = ClosingMark.format(session, client, forMs, isLogout, removed);
    return store(mark, client) && !hasChanges && !session.content.hasRemovalsSince(askedAtNanos);
  }

  /**
   * Whether the saved state will stay without the login, and may be copied. Another running request
   * may save an object into which the login was written. A copy would have a removed token, lack a
   * local attribute, and keep a user after a logout.
   */
  private boolean isSavedStateSafe() {
    SessionContent content = session.content;
    if (session.isInUseByOthers() || content.hasPending() || content.hasSavedValueInUse())
      return false;
    return !content.hasRemovals() && !content.hasLocal() && !session.user.isIndexed();
  }

  /** Call it when the request has ended the id, or has failed to. */
  void reopen(SessionAccess access) {
    Closure closure = closers.get(access);
    if (closure == null) return;
    session.content.admitWritesOf(access);
    boolean hasKeptId =
        closure.id.equals(session.getIdInternal()) && session.isLive() && !session.isSuperseded();
    if (hasKeptId && closure.answer.hidesId() && closers.size() == 1)
      store(null, services.sidecar.failFastClient);
    closers.remove(access);
    if (!hasKeptId && closers.isEmpty()) listedHere.clear();
  }

  /** Takes the values that a closer on another Tomcat has removed out of the loaded fields. */
  void hideRemoved(Map<String, byte[]> fields) {
    ClosingMark mark = ClosingMark.parse(fields.get(ClosingMark.FIELD), session.getIdInternal());
    if (mark != null) mark.hideRemoved(fields, listedHere);
  }

  /** The answer by the requests on this Tomcat that have closed this id. */
  Answer answerHere(String id) {
    Answer answer = Answer.SESSION;
    if (closers.isEmpty()) return answer;
    for (Closure each : closers.values()) {
      if (each.id.equals(id)) answer = answer.orStricter(each.answer);
    }
    return answer;
  }

  private boolean hasClosure(Predicate<Closure> matches) {
    return !closers.isEmpty() && closers.values().stream().anyMatch(matches);
  }

  /** Waits until no request on this Tomcat is about to end this id. Returns whether that is so. */
  boolean awaitEnd(String id) {
    while (hasClosure(each -> each.id.equals(id) && System.nanoTime() - each.deadlineNanos < 0))
      Uninterruptibly.sleep(POLL_INTERVAL_MS);
    return answerHere(id) == Answer.SESSION;
  }

  /**
   * The answer by the mark that the last load has found. If the closer has failed, this completes
   * its logout, or else opens the id again.
   */
  Answer answerInMesh() {
    MeshClient client = services.sidecar.client;
    ClosingMark mark = ClosingMark.of(session);
    if (mark == null || !mark.hasLapsed(client)) return answerBy(mark);
    if (mark.isLogout) session.logOut(true);
    else if (store(null, client)) session.refresh(null, client);
    return answerBy(ClosingMark.of(session));
  }

  private static Answer answerBy(ClosingMark mark) {
    if (mark == null) return Answer.SESSION;
    return mark.isLogout ? Answer.NOTHING : Answer.STAND_IN;
  }

  /** Writes the mark, or removes it with null. Returns whether that has succeeded. */
  private boolean store(byte[] mark, MeshClient client) {
    Change change = new Change();
    change.put(ClosingMark.FIELD, mark);
    try {
      session.saveDirectly(change, client);
      return true;
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      return false;
    } catch (AttributeException tooLarge) {
      // A full session must still be able to log out. Other Tomcats serve it as it was saved.
      return false;
    }
  }
}
