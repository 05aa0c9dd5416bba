package sessionmesh.tomcat.internal.session;

import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Session;
import org.apache.catalina.SessionEvent;
import org.apache.catalina.SessionListener;
import org.apache.catalina.session.StandardSession;

/**
 * A session that has moved into the mesh, while a request from before the move may still hold
 * Tomcat's old object. It passes on to the mesh what that request does.
 */
final class MovedSession implements SessionListener {
  /** A request that {@link WaitingSession#isBusy} misses is assumed to be shorter than this. */
  static final long UNSEEN_REQUEST_MS = 60_000;

  private final WaitingSession old;
  private final SessionTransfer transfer;
  private final long movedAtNanos = System.nanoTime();

  /** Tomcat sets it at the end of each request. Only the mover's thread uses this copy. */
  private long lastAccessedTime;

  /**
   * Begins to watch the old object.
   *
   * @param lastAccessedTime the old object's, from before its values were serialized
   */
  MovedSession(WaitingSession old, SessionTransfer transfer, long lastAccessedTime) {
    this.old = old;
    this.transfer = transfer;
    this.lastAccessedTime = lastAccessedTime;
    transfer.target.addSessionListener(this);
  }

  /** After a logout, the request must get a new session, and not the old object again. */
  @Override
  public void sessionEvent(SessionEvent event) {
    if (Session.SESSION_DESTROYED_EVENT.equals(event.getType())) transfer.source.setValid(false);
  }

  void catchUp() {
    transfer.catchUp();
  }

  /** Saves what a request has left behind. Returns false once no such request can be running. */
  boolean watch() {
    StandardSession target = transfer.target;
    boolean mayBeHeld =
        old.isBusy()
            || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - movedAtNanos) < UNSEEN_REQUEST_MS;
    long accessedTime = transfer.source.getLastAccessedTimeInternal();
    if (accessedTime != lastAccessedTime && target.isValid()) saveAll(target);
    lastAccessedTime = accessedTime;
    if (mayBeHeld && target.isValid()) return true;
    target.removeSessionListener(this);
    return false;
  }

  /** Acts as a request that reads everything, so that changes inside the objects are saved. */
  private void saveAll(StandardSession target) {
    target.access();
    try {
      catchUp();
      if (!target.isValid()) return;
      for (String name : Collections.list(target.getAttributeNames())) target.getAttribute(name);
    } finally {
      target.endAccess();
    }
  }
}
