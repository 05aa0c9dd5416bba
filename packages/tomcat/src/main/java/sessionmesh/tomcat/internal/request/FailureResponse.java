package sessionmesh.tomcat.internal.request;

import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.coyote.ActionCode;
import org.apache.coyote.ActionHook;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.LogText;

/**
 * A request's first failure to load or save a session, and the error that replaces its response: a
 * 503 if the mesh is unavailable, and otherwise a 500.
 */
public final class FailureResponse {
  private static final Log LOG = LogFactory.getLog(FailureResponse.class);

  private final Exchange exchange;
  private final Request request;
  private final Response response;
  private volatile RuntimeException error;
  private volatile boolean isSent;

  /** Whether the error was sent while another thread could still write the response. */
  private volatile boolean isSentAsync;

  FailureResponse(Exchange exchange, Request request, Response response) {
    this.exchange = exchange;
    this.request = request;
    this.response = response;
  }

  void record(RuntimeException cause) {
    if (error == null) error = cause;
  }

  public boolean hasFailed() {
    return error != null;
  }

  /** Returns the recorded failure, or null. */
  public RuntimeException error() {
    return error;
  }

  /** Whether the request has failed, and the error has yet to be sent. */
  public boolean isDue() {
    return error != null && !isSent;
  }

  /** Logs the recorded failure and, unless the response is committed, sends a 503 or 500. */
  public void send() {
    if (request.isAsync()) isSentAsync = true;
    isSent = true;
    String line =
        "[session-mesh] " + LogText.oneLine(request.getMethod() + " " + request.getRequestURI());
    // No stack trace for an outage: every request fails this way, and the message is enough.
    if (error instanceof MeshUnavailableException) LOG.error(line + ": " + error.getMessage());
    else LOG.error(line, error);
    if (response.isCommitted()) return;
    // With these attributes set, Tomcat would answer 500, as for any exception from a servlet.
    request.removeAttribute("javax.servlet.error.exception");
    request.removeAttribute("jakarta.servlet.error.exception");
    // Keep the session cookie, since the user's old id may have ended.
    exchange.cookies.runWithoutSessionCookie(exchange.requestSession(), response::reset);
    int status = setStatus();
    try {
      response.sendError(status, status == 503 ? "Sessions are not available" : null);
    } catch (IOException gone) {
      LOG.debug("[session-mesh] the client has gone", gone);
    }
  }

  /** Keeps a failed request's headers from leaving with a status that the application has set. */
  void enforceStatus() {
    if (isDue() || isSentAsync) setStatus();
  }

  private int setStatus() {
    boolean isTransient = error instanceof MeshUnavailableException;
    if (isTransient) response.getCoyoteResponse().setHeader("Retry-After", "1");
    response.getCoyoteResponse().setStatus(isTransient ? 503 : 500);
    return response.getStatus();
  }

  /** Throws the recorded failure, so that the application's response is not sent. */
  void abortResponse(ActionHook protocol) {
    // With blocking I/O, the valve or Tomcat turns the exception into an error page.
    boolean isBlocking = !TomcatFields.hasWriteListener(response.getCoyoteResponse());
    if (isBlocking && (exchange.isOnCurrentThread() || request.isAsyncStarted())) throw error;
    // In a WriteListener, or while completing an async request, Tomcat would close the connection
    // without a response, and a proxy might repeat the request. So send the error first.
    send();
    response.getCoyoteResponse().setContentLength(0);
    if (request.getProtocol().startsWith("HTTP/1")) {
      response.getCoyoteResponse().setHeader("Connection", "close");
    }
    protocol.action(ActionCode.CLIENT_FLUSH, null);
    throw error;
  }

  /**
   * Aborts a chunked response whose success status was sent before a save failed, so that the
   * client sees it as incomplete. AJP responses have no chunks and are not aborted, because a proxy
   * might then repeat the request.
   */
  void beforeClose(ActionHook protocol) {
    if (error == null) return;
    // Flush explicitly: after an upgrade, early versions of Tomcat 9 flush only a 101 response.
    protocol.action(ActionCode.CLIENT_FLUSH, null);
    if (response.getStatus() >= 400 || !response.containsHeader("Transfer-Encoding")) return;
    protocol.action(ActionCode.CLOSE_NOW, null);
  }
}
