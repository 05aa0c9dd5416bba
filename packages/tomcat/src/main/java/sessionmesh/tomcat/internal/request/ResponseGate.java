package sessionmesh.tomcat.internal.request;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.coyote.ActionCode;
import org.apache.coyote.ActionHook;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SaveTrigger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;

/**
 * Decides when a request saves its sessions, and holds its response back until they are saved (P1
 * in PROMISES.md). A request saves at three points:
 *
 * <ol>
 *   <li>{@link #beforeSend}: Tomcat is about to send the headers, to flush, or to end the response.
 *   <li>{@link #onApplicationReturned}: the servlet and its filters have returned.
 *   <li>{@link #onEngineReturned}: so have the error page, the request listeners and all valves.
 * </ol>
 *
 * <p>The response waits for each of these saves, on the thread that triggers it. A save serializes
 * the objects that the request has used. If nothing has changed and no version cookie is needed, it
 * sends nothing. Otherwise it returns when the sidecar has the peers' acknowledgements, or has
 * stopped waiting for them. A failed save turns the response into a {@link FailureResponse}.
 *
 * <p>The request gives up its turn after the save, so the next Tomcat finds its changes. It does so
 * when its response begins, or when it leaves its thread. An HTML page holds on a little longer.
 *
 * <p>Nothing here waits for a turn: the request's first use of an attribute has done that. An id
 * change and a logout write to the mesh during their own call. What the request changes after its
 * last byte is saved when Tomcat ends its access to the session, and no response waits for that.
 *
 * <p>The gate is the {@link ActionHook} between the response and Tomcat's protocol handler. A valve
 * alone would not do: error pages are rendered outside the application's valves, and a large body
 * is sent while the application is still running. Like the response, the gate has no lock.
 */
public final class ResponseGate implements ActionHook {
  private static final String STALE_HEADER = "Session-Mesh-Stale";

  /** How long a page still holds its sessions after it has filled its buffer. */
  private static final long PAGE_HOLD_MS = 2_000;

  private static final Pattern HTML_TYPE = Pattern.compile("(?i)text/html|application/xhtml");

  private final Exchange exchange;
  private final Request request;
  private final Response response;
  private final ActionHook nextHook;
  private final FlushTracker flushes = new FlushTracker();
  private boolean hasApplicationFinished;

  /** Whether the response has gone so far that its request may hold no session. */
  private volatile boolean haveHoldsEnded;

  private volatile Future<?> holdTimer;

  ResponseGate(Exchange exchange, Request request, Response response) {
    this.exchange = exchange;
    this.request = request;
    this.response = response;
    haveHoldsEnded = response.getCoyoteResponse().isCommitted();
    ActionHook hook = TomcatFields.installHook(request, this);
    // After a client abort, the previous request's gate may still be installed. Skip it.
    nextHook = hook instanceof ResponseGate ? ((ResponseGate) hook).nextHook : hook;
  }

  /** Records that the current thread uses the session, until {@link #onThreadLeft}. */
  public SessionAccess onThreadEntered(StoredSession session) {
    SessionAccess access = exchange.accessTo(session);
    access.onThreadEntered(exchange, haveHoldsEnded);
    return access;
  }

  void onApplicationEntered() {
    hasApplicationFinished = false;
    exchange.copyOfAccesses().values().forEach(SessionAccess::onApplicationEntered);
  }

  /**
   * Saves while the application's error page can still report a failure.
   *
   * @param isUsedOutside whether an earlier valve has used a session. It can still change the
   *     session's objects, so this save is not the request's last.
   */
  public void onApplicationReturned(boolean isUsedOutside) {
    saveOnReturn(!request.isAsync() && !isUsedOutside);
  }

  /** Saves what has changed outside the application, and answers for any failure. */
  public void onEngineReturned() {
    saveOnReturn(!request.isAsync());
    if (exchange.failure.isDue()) exchange.failure.send();
  }

  /** An asynchronous request may go on for hours, so it holds no turn without its thread. */
  public void onThreadLeft() {
    exchange.detachThread();
    endHolds();
  }

  /** Intercepts commit, flush and close, to save the sessions before the client sees a byte. */
  @Override
  public void action(ActionCode code, Object parameter) {
    if (exchange.isRequestRecycled()) {
      uninstall();
      nextHook.action(code, parameter);
      return;
    }
    // Older Tomcats lack this constant.
    if ("EARLY_HINTS".equals(code.name())) {
      // A cache can store the headers of a 103 response together with the final response.
      exchange.cookies.runWithoutSessionCookie(
          exchange.requestSession(), () -> nextHook.action(code, parameter));
      return;
    }
    boolean isClose = code == ActionCode.CLOSE;
    if (isClose || code == ActionCode.COMMIT || code == ActionCode.CLIENT_FLUSH) beforeSend(code);
    if (isClose) {
      uninstall();
      exchange.failure.beforeClose(nextHook);
    }
    nextHook.action(code, parameter);
  }

  /** Saves, then gives up the turn, and then completes the headers. */
  private void beforeSend(ActionCode code) {
    FailureResponse failure = exchange.failure;
    boolean isClose = code == ActionCode.CLOSE;
    boolean hadFailed = failure.hasFailed();
    SaveTrigger trigger =
        hasApplicationFinished
            ? SaveTrigger.END
            : isClose ? SaveTrigger.COMPLETE : SaveTrigger.FLUSH;
    save(trigger, flushes.isRedundant(response) && trigger == SaveTrigger.FLUSH);
    if (failure.hasFailed() && !hadFailed && !response.isCommitted())
      failure.abortResponse(nextHook);
    // A page that has only filled its buffer goes on using the session. A download, and anything
    // that flushes, may last for long and must make nobody wait.
    if (code == ActionCode.COMMIT && isPage()) endHoldsLater();
    else endHoldsForGood();
    if (response.getCoyoteResponse().isCommitted()) return;
    failure.enforceStatus();
    exchange.cookies.removeUnsafe(exchange.requestSession());
    // Check every session used, because requestSession() does not return an invalidated one.
    exchange.cookies.removeWithheld(exchange.copyOfAccesses().keySet());
    exchange.cookies.restoreRoute();
    addPendingHeaders();
  }

  private void saveOnReturn(boolean isFinal) {
    save(isFinal || hasApplicationFinished ? SaveTrigger.END : SaveTrigger.FLUSH, false);
    hasApplicationFinished = hasApplicationFinished || isFinal;
  }

  /** Saves each session that the request has used, and may have changed since its last save. */
  private void save(SaveTrigger trigger, boolean isRedundantFlush) {
    if (exchange.failure.hasFailed()) return;
    boolean canSetCookies = !response.getCoyoteResponse().isCommitted();
    StoredSession requestSession = exchange.requestSession();
    // Another thread may have loaded or created the session on behalf of this request.
    if (requestSession != null) requestSession.join(exchange.accessTo(requestSession));
    for (Map.Entry<StoredSession, SessionAccess> each : exchange.copyOfAccesses().entrySet()) {
      StoredSession session = each.getKey();
      SessionAccess access = each.getValue();
      if (access.isFullySaved() && !(canSetCookies && session.needsVersionCookie(access))) continue;
      if (isRedundantFlush && !access.mayBeDirty()) continue;
      access.beginSave();
      try {
        session.save(
            canSetCookies
                ? SaveRequest.beforeHeaders(access, exchange, trigger)
                : SaveRequest.afterHeaders(access, trigger));
      } catch (MeshUnavailableException | AttributeException error) {
        if (response.isCommitted()) session.onLostChange(error);
        exchange.fail(error);
        return;
      }
    }
  }

  private void endHolds() {
    for (SessionAccess each : exchange.copyOfAccesses().values()) each.hold().end();
  }

  private void endHoldsForGood() {
    if (haveHoldsEnded) return;
    haveHoldsEnded = true;
    if (holdTimer != null) holdTimer.cancel(false);
    exchange.copyOfAccesses().values().forEach(SessionAccess::onResponded);
    endHolds();
  }

  /** A report, a slow client or a call to the own site can make a page last for long too. */
  private void endHoldsLater() {
    if (haveHoldsEnded || holdTimer != null) return;
    try {
      ScheduledExecutorService timers =
          request.getConnector().getService().getServer().getUtilityExecutor();
      if (timers == null) endHoldsForGood();
      else holdTimer = timers.schedule(this::endHoldsForGood, PAGE_HOLD_MS, MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      endHoldsForGood();
    }
  }

  /** Whether the response is HTML that is still being made. A file has a length or a name. */
  private boolean isPage() {
    String type = response.getContentType();
    if (type == null || response.getCoyoteResponse().getContentLengthLong() >= 0) return false;
    if (response.containsHeader("Content-Disposition")) return false;
    return HTML_TYPE.matcher(type).lookingAt();
  }

  /** Removals come last, because they matter least and are only safe beside the new cookies. */
  private void addPendingHeaders() {
    boolean hasAllCookies = exchange.cookies.addVersionCookies();
    if (exchange.isStale() && !response.containsHeader(STALE_HEADER))
      AjpHeaderLimit.addIfItFits(request, STALE_HEADER, "1");
    if (hasAllCookies) exchange.cookies.addRemovals();
    exchange.cookies.clearPending();
  }

  private void uninstall() {
    TomcatFields.restoreHook(response.getCoyoteResponse(), nextHook);
  }
}
