package sessionmesh.tomcat.internal.release;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ActionCode;
import org.apache.coyote.Response;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * Counts the answers that one start of an application has given its users, and the 500s among them.
 * A JSP that has failed counts as a 500. A deploy judges a release by these counts, and {@code
 * status} reports them.
 *
 * <p>Only a request that brings a live session counts, because a bot can provoke 500s from any
 * release. The exception is a request for a servlet that cannot start, which no input causes.
 *
 * <p>Guarded by its own monitor.
 */
public final class AnswerCounter {
  private static final int RECENT_MAX = 1_000;

  /** A deploy and {@code status} only ask whether three sessions have failed. */
  private static final int SESSIONS_MAX = 3;

  /** A tag tells sessions apart on several Tomcats, and is too short to help guess an id. */
  private static final int TAGS = 4_096;

  /** A rewritten request passes the valves twice. */
  private static final String COUNTED_NOTE = "sessionmesh.counted";

  /** A ring with a bit for each recent answer, which is set for a failure. */
  private final BitSet recent = new BitSet(RECENT_MAX);

  /** The time of the last failure by the session's tag, oldest first. */
  private final Map<Integer, Long> failedAtNanos = new LinkedHashMap<>();

  private long count;
  private long failed;

  /** Returns the id of the live session that the request has brought, or null. */
  public static String liveSessionOf(Request request, Exchange exchange) {
    Context context = request.getContext();
    String id = request.getRequestedSessionId();
    boolean isLive =
        context != null
            && id != null
            && exchange.hasLookedUp(context, id)
            && exchange.lookupResult(context, id) != null;
    return isLive ? id : null;
  }

  /** Whether {@code tomcat deploy} is testing a page. */
  public static boolean isFromDeploy(Request request) {
    return "session-mesh-deploy".equals(request.getHeader("User-Agent"));
  }

  /**
   * Counts a request that leaves the Engine. An asynchronous one counts after its last dispatch.
   */
  public static void onAnswer(Request request, String sessionId) {
    Context context = request.getContext();
    if (context == null || request.isAsync() || request.getNote(COUNTED_NOTE) != null) return;
    boolean isHidden = JspFailures.isHiddenIn(request);
    boolean hasFailed = isHidden || request.getResponse().getStatus() == 500;
    if (isHidden && isFromDeploy(request)) reveal(request.getResponse().getCoyoteResponse());
    if (sessionId == null && !(hasFailed && lacksServlet(request.getWrapper()))) return;
    StartResultListener start = StartResultListener.of(context);
    if (start == null) return;
    request.setNote(COUNTED_NOTE, true);
    start.answers.add(sessionId, hasFailed);
  }

  /** Once the status is sent, breaks the response off, as Tomcat does without an error page. */
  private static void reveal(Response response) {
    if (response.isCommitted()) response.action(ActionCode.CLOSE_NOW, null);
    else response.setStatus(500);
  }

  private static boolean lacksServlet(Wrapper wrapper) {
    return wrapper != null && !StartupServlets.hasStarted(wrapper);
  }

  /** Without a session, each request counts as a user of its own. */
  synchronized void add(String sessionId, boolean hasFailed) {
    recent.set((int) (count++ % RECENT_MAX), hasFailed);
    if (!hasFailed) return;
    failed++;
    int tag = Math.floorMod(sessionId == null ? (int) failed : sessionId.hashCode(), TAGS);
    failedAtNanos.remove(tag);
    failedAtNanos.put(tag, System.nanoTime());
    if (failedAtNanos.size() > SESSIONS_MAX)
      failedAtNanos.remove(failedAtNanos.keySet().iterator().next());
  }

  synchronized long failed() {
    return failed;
  }

  /**
   * Returns one name and its value for MESH.FACTS. The value has the numbers of all answers and
   * their failures, those of the recent ones, and {@code TAG:AGO_MS} for each failed session.
   */
  synchronized List<Object> facts() {
    StringJoiner value = new StringJoiner(" ");
    value.add(count + " " + failed).add(Math.min(count, RECENT_MAX) + " " + recent.cardinality());
    failedAtNanos.forEach(
        (tag, atNanos) ->
            value.add(tag + ":" + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos)));
    return Arrays.asList("answers", value.toString());
  }
}
