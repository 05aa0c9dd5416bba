package sessionmesh.tomcat.internal.handover;

import java.util.concurrent.atomic.AtomicReference;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.attribute.SessionAccess.Requester;

/**
 * One request's hold on the turn of one session. Any thread of the request may call it.
 *
 * <pre>
 *   free ── onThreadEntered ──▶ needs the turn ── takeRequest ──▶ waits or holds
 *    ▲                                                                  │
 *    └────────────────────────────── end ───────────────────────────────┘
 * </pre>
 */
public final class TurnHold implements SessionAccess.Hold {
  private volatile boolean mayHold;

  /** The request, until its first use of an attribute has asked for the turn. */
  private final AtomicReference<Requester> needsTurn = new AtomicReference<>();

  /** Ends the request's hold on the session. Null while it has none. */
  private final AtomicReference<Runnable> onEnd = new AtomicReference<>();

  /** Returns the hold of a request's access. An anonymous access has none. */
  public static TurnHold of(SessionAccess access) {
    return (TurnHold) access.hold();
  }

  @Override
  public void onThreadEntered(Requester request, boolean mayHold) {
    this.mayHold = mayHold;
    if (onEnd.get() == null) needsTurn.set(request);
  }

  /** Whether the request is still on the thread that got the session, and is no stream. */
  public boolean mayHold() {
    return mayHold;
  }

  /** Returns the request if it has yet to ask for the turn, or else null. */
  public Requester requestInNeed() {
    return needsTurn.get();
  }

  /** Like {@link #requestInNeed}, but only one thread gets the request, and then has to ask. */
  public Requester takeRequest() {
    return needsTurn.getAndSet(null);
  }

  /** The request ends the session's id, so its later uses of attributes do not ask for the turn. */
  void onIdEnding() {
    needsTurn.set(null);
  }

  /** The request has begun to wait for the turn or to hold it, and {@code end} undoes that. */
  void onBegun(Runnable end) {
    onEnd.set(end);
  }

  /** Ends the request's hold on the session. Its changes so far must have been saved. */
  @Override
  public void end() {
    mayHold = false;
    Runnable task = onEnd.getAndSet(null);
    if (task != null) task.run();
  }
}
