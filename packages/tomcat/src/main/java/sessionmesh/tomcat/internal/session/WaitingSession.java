package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.live.PrivateField;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * A session of Tomcat's own Manager that has yet to move. It keeps requests and the move apart.
 *
 * <p>This object's monitor guards its state, and the session's place in the old Manager. The
 * session's own monitor would not do, because applications hold it.
 */
final class WaitingSession {
  /** How long after a move has begun a request waits for it. It then gets the old session. */
  private static final long MOVE_WAIT_MS = 2_000;

  /** The part of that time in which a move that can wait no longer lets short requests end. */
  private static final long LAST_REQUESTS_MS = 1_000;

  private static final long POLL_MS = 10;

  final StandardSession session;

  /** The requests that have got the session since the switch. */
  private final List<Exchange> requests = new ArrayList<>(0);

  private boolean isMoving;
  private long moveBeganNanos;

  /** Whether the mesh cannot hold it, so that the old Manager serves it until it ends. */
  volatile boolean isUnmovable;

  WaitingSession(StandardSession session) {
    this.session = session;
  }

  synchronized void lendTo(Exchange exchange) {
    requests.removeIf(Exchange::isRequestRecycled);
    if (exchange != null && !requests.contains(exchange)) requests.add(exchange);
  }

  /**
   * Whether a request uses the session. For requests from before the switch there are only the
   * access times, which miss a request during which another has ended.
   */
  synchronized boolean isBusy() {
    requests.removeIf(Exchange::isRequestRecycled);
    return !requests.isEmpty()
        || session.getThisAccessedTimeInternal() != session.getLastAccessedTimeInternal()
        || PrivateField.IS_NEW.<Boolean>of(session);
  }

  /** Makes new requests wait. Returns false, and does nothing, if the session is spared. */
  synchronized boolean beginMove(boolean sparesBusy) {
    if (sparesBusy && isBusy()) return false;
    isMoving = true;
    moveBeganNanos = System.nanoTime();
    waitWhile(() -> isBusy() && !requests.isEmpty(), LAST_REQUESTS_MS);
    return true;
  }

  synchronized void endMove() {
    isMoving = false;
    notifyAll();
  }

  synchronized void awaitMove() {
    waitWhile(() -> isMoving, MOVE_WAIT_MS);
  }

  /** Gives up once the move has lasted this long. */
  private void waitWhile(BooleanSupplier condition, long msMax) {
    try {
      while (condition.getAsBoolean()
          && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - moveBeganNanos) < msMax)
        wait(POLL_MS);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }
}
