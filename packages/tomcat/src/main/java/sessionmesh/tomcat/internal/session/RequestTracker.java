package sessionmesh.tomcat.internal.session;

import java.util.List;
import sessionmesh.tomcat.internal.attribute.SaveTrigger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.request.SaveRequest;

/**
 * Matches Tomcat's calls of {@code access()} and {@code endAccess()} to the requests that use one
 * session. It saves what a request has changed after its response, and has no mutable state.
 */
final class RequestTracker {
  /** A request that is shorter than this never renews its session a second time when it ends. */
  private static final long LONG_REQUEST_MS = 1_000;

  /**
   * The sidecar may keep a session longer than its idle timeout, by the timeout divided by this.
   */
  private static final int ROUNDING_STEPS_PER_TIMEOUT = 20;

  private final MeshSession session;
  private final SessionServices services;
  private final SessionSync sync;

  RequestTracker(MeshSession session, SessionServices services, SessionSync sync) {
    this.session = session;
    this.services = services;
    this.sync = sync;
  }

  void onAccess() {
    Exchange exchange = Exchange.current();
    session.usage.countRequest(session.currentAccess());
    if (exchange != null) session.content.register(exchange.gate.onThreadEntered(session));
    else if (session.lifecycle.isShared()) beginAnonymousAccess();
  }

  /**
   * Tracks a use of the session whose request is not known. That happens with {@code
   * HttpSession.Accessor} and on the other threads of an asynchronous request, which pass through
   * no valve.
   */
  private void beginAnonymousAccess() {
    session.content.register(SessionAccess.anonymous());
    renew();
  }

  /**
   * Returns the newest access that this thread has begun outside of a request, as with {@code
   * HttpSession.Accessor}, or null. The access of an ending request never matches, because its
   * thread has been cleared by then.
   */
  private static SessionAccess findAccessOfCurrentThread(List<SessionAccess> accesses) {
    if (Exchange.current() != null) return null;
    SessionAccess found = null;
    for (SessionAccess each : accesses) {
      if (each.thread() == Thread.currentThread()) found = each;
    }
    return found;
  }

  private void renew() {
    session.usage.touch();
    sync.loader.renew(services.sidecar.client);
  }

  void onEndAccess() {
    long durationMs = (System.nanoTime() - session.usage.lastUsedNanos()) / 1_000_000L;
    try {
      finishEndedAccesses(1);
      if (session.lifecycle.isUnsaved()
          && !sync.hasDroppedChanges()
          && session.usage.requestCount.get() == 1)
        session.save(SaveRequest.outsideRequest(SaveTrigger.END));
      // The idle timeout counts from the end of a request. The load has already renewed the
      // session, so renew it again only after a long request.
      if (durationMs > Math.max(LONG_REQUEST_MS, session.idleMs() / ROUNDING_STEPS_PER_TIMEOUT))
        renew();
    } catch (RuntimeException error) {
      services.outcomes.onLostChange(error);
    } finally {
      if (session.usage.requestCount.decrementAndGet() == 0) session.onLastRequestEnded();
    }
  }

  /**
   * Finishes the accesses of the requests that have ended. Tomcat does not tell {@code endAccess()}
   * which request is ending, but has recycled that request by now, which identifies it.
   *
   * @param callerRequestCount how many of the counted requests belong to the caller
   */
  void finishEndedAccesses(int callerRequestCount) {
    List<SessionAccess> accesses = session.content.accesses();
    boolean isLast = session.usage.requestCount.get() == callerRequestCount;
    SessionAccess currentThreadAccess = findAccessOfCurrentThread(accesses);
    for (SessionAccess each : accesses) {
      try {
        if (isLast || each == currentThreadAccess || each.isRequestRecycled()) finishAccess(each);
      } catch (RuntimeException error) {
        services.outcomes.onLostChange(error);
      }
    }
  }

  private void finishAccess(SessionAccess access) {
    try {
      // Save any changes that were made after the response was sent.
      if (!access.isFullySaved() && !access.dropsChanges())
        session.save(SaveRequest.afterHeaders(access, SaveTrigger.END));
    } finally {
      // If two requests end together, each may skip saving an activation listener because the other
      // still uses it. The last one to leave saves it.
      if (session.content.unregister(access)) session.save(SaveRequest.retry());
    }
  }
}
