package sessionmesh.tomcat.internal.session;

import java.util.function.BooleanSupplier;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Event;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Stage;

/**
 * Ends this Tomcat's copy of a session, and notifies its listeners. If the logout happens here, a
 * {@link Logout} first ends the session in the mesh. This class has no mutable state.
 */
final class SessionEnding {
  private final MeshSession session;
  private final SessionServices services;
  private final SessionCache cache;
  private final SessionSync sync;

  SessionEnding(
      MeshSession session, SessionServices services, SessionCache cache, SessionSync sync) {
    this.session = session;
    this.services = services;
    this.cache = cache;
    this.sync = sync;
  }

  void logOut(boolean notify) {
    MeshSession cachedCopy =
        session.lifecycle.isEmpty() ? null : cache.get(session.getIdInternal());
    // If the cache has another copy of this session, log out through that one, so that the
    // listeners get the object that requests use.
    if (cachedCopy != null && cachedCopy != session && session.isLive()) {
      cachedCopy.logOut(notify);
      sync.applyEvent(Event.DESTROY);
      return;
    }
    if (logOutUnderNewId(notify)
        || !runLogoutOrFailRequest(new Logout(session, services)::destroyOwnId)) return;
    cache.remove(session);
    if (session.isReplacedByOtherCopy()) session.setValid(false);
    else session.expireLocally(notify);
    session.bindings.unbindIfDelegated();
  }

  /** Returns true if another Tomcat had changed the id, so that the logout is now complete. */
  boolean logOutUnderNewId(boolean notify) {
    if (!runLogoutOrFailRequest(new Logout(session, services)::destroyOtherIds)) return false;
    Exchange exchange = Exchange.current();
    // Forget the session in the current request, so that the request can create a new one.
    if (exchange != null)
      exchange.rememberLookup(services.application.context, session.getIdInternal(), null);
    // If another copy has replaced this one in the cache, the watcher thread notifies the listeners
    // through that copy instead.
    endIfUnresolved(notify);
    return true;
  }

  void endIfUnresolved(boolean notify) {
    if (sync.callLocked(() -> cache.removeUnresolved(session) && sync.applyEvent(Event.END)))
      session.expireLocally(notify);
    session.bindings.unbindIfDelegated();
  }

  private boolean runLogoutOrFailRequest(BooleanSupplier logout) {
    try {
      return logout.getAsBoolean();
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
      // Fail the request regardless of onError, so that a failed logout never looks successful.
      Exchange exchange = Exchange.current();
      if (exchange != null) exchange.fail(error);
      throw error;
    }
  }

  /** Ends the copy after the session has expired or was logged out elsewhere. */
  void endLocalCopy() {
    Stage previous = session.lifecycle.stage();
    if (previous == Stage.SUPERSEDED || previous == Stage.MOVED) {
      // The session continues under a new id that this Tomcat cannot find, so drop the copy without
      // calling sessionDestroyed.
      session.bindings.unbindLocal();
      sync.applyEvent(Event.DESTROY);
      return;
    }
    if (!sync.applyEvent(Event.END)) return;
    if (previous == Stage.EXPIRED) session.backdateLastAccess();
    if (session.isOnlyPreloaded())
      services.endClaims.onPreloadedCopyEnded(session.getIdInternal(), this::endPreloadedCopy);
    else session.callListeners(() -> session.expireLocally(true));
    // Also end the single sign-on, because a logout from the command line destroys only the
    // session.
    if (previous == Stage.DESTROYED) new Logout(session, services).endSingleSignOn();
  }

  private void endPreloadedCopy(boolean hasClaim) {
    // A request may have announced the session while it was ending.
    if (hasClaim || session.isAnnounced()) session.callListeners(() -> session.expireLocally(true));
    else session.setValid(false);
  }
}
