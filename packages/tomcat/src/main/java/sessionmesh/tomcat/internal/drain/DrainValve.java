package sessionmesh.tomcat.internal.drain;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.Engine;
import org.apache.catalina.Valve;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.coyote.ActionCode;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import sessionmesh.tomcat.internal.jvm.Unchecked;

/**
 * Counts running requests, and keeps new ones out of a Tomcat or an application that is stopping.
 * It comes before all other valves, because it may map a request again after a redeploy.
 *
 * <p>No lock is needed. A request increments the count before it checks for a stop, and a stop sets
 * its flag before it reads the count. So at least one of them sees the other.
 */
public final class DrainValve implements Valve {
  /**
   * The request note that marks the application that a request has entered. A request passes this
   * valve again after a rewrite or a dispatch, and must not be held or refused then.
   */
  private static final String ENTERED_NOTE = "sessionmesh.entered";

  private final Drain drain;
  private volatile Valve next;

  public DrainValve(Engine engine, Valve next) {
    drain = ServerReadiness.of(engine).drain;
    this.next = next;
  }

  @Override
  public void invoke(Request request, Response response) throws IOException {
    if (ReadinessValve.isHealthCheck(request)) {
      invokeNext(request, response);
      return;
    }
    AtomicInteger running = drain.running();
    running.incrementAndGet();
    try {
      if (drain.isClosed() && request.getNote(ENTERED_NOTE) == null) {
        // Close the connection. The request has not run, so the proxy can retry it on another
        // server.
        response.getCoyoteResponse().action(ActionCode.CLOSE_NOW, null);
        return;
      }
      if (drain.isKeepAliveDisabled()) endHttpConnection(request, response);
      Deadline arrival = Deadline.afterMs(0);
      if (request.getNote(ENTERED_NOTE) == null)
        drain.requestHolder.holdIfFailing(request, arrival);
      RedeployWindow window = tryServe(request, response);
      if (window != null) holdAndServe(window, arrival, request, response);
      if (drain.isClosing()) endAjpConnection(request, response);
    } finally {
      drain.onRequestEnded();
      running.decrementAndGet();
    }
  }

  private void holdAndServe(
      RedeployWindow firstWindow, Deadline arrival, Request request, Response response)
      throws IOException {
    RedeployWindow window = firstWindow;
    while (window != null && drain.requestHolder.hold(window, request, arrival)) {
      window = tryServe(request, response);
    }
  }

  /**
   * Serves the request and returns null, or returns the redeploy that the request must wait for.
   */
  private RedeployWindow tryServe(Request request, Response response) {
    AtomicInteger running = drain.runningIn(request.getContext());
    running.incrementAndGet();
    try {
      Object entered = request.getNote(ENTERED_NOTE);
      boolean hasEntered = request.isAsync() || running.equals(entered);
      RedeployWindow window = hasEntered ? null : drain.requestHolder.windowFor(request);
      if (window != null) return window;
      request.setNote(ENTERED_NOTE, running);
      invokeNext(request, response);
      return null;
    } finally {
      running.decrementAndGet();
    }
  }

  /**
   * Sets {@code Connection: close}, but only on HTTP/1. HTTP/2 forbids this header, and over AJP it
   * would apply to the browser's connection instead of the proxy's.
   */
  private static void endHttpConnection(Request request, Response response) {
    if (isAjp(request) || !request.getProtocol().startsWith("HTTP/1")) return;
    response.setHeader("Connection", "close");
  }

  static boolean isAjp(Request request) {
    return request.getConnector().getProtocolHandler() instanceof AbstractAjpProtocol;
  }

  /**
   * Closes an AJP connection after this response. Once a port is closed, Tomcat does that by itself
   * only for HTTP.
   */
  private static void endAjpConnection(Request request, Response response) throws IOException {
    if (!isAjp(request) || request.isAsync()) return;
    response.flushBuffer();
    org.apache.coyote.Response coyoteResponse = response.getCoyoteResponse();
    if (!coyoteResponse.isCommitted()) return;
    // This action tells the proxy not to reuse the connection. It also sets the status to 500, so
    // restore the status for the access log.
    int status = coyoteResponse.getStatus();
    coyoteResponse.action(ActionCode.DISABLE_SWALLOW_INPUT, null);
    coyoteResponse.setStatus(status);
  }

  private void invokeNext(Request request, Response response) {
    try {
      next.invoke(request, response);
    } catch (Exception error) {
      throw Unchecked.rethrow(error);
    }
  }

  @Override
  public Valve getNext() {
    return next;
  }

  @Override
  public void setNext(Valve next) {
    this.next = next;
  }

  @Override
  public void backgroundProcess() {
    drain.requestHolder.removeEndedWindows();
  }

  @Override
  public boolean isAsyncSupported() {
    return true;
  }
}
