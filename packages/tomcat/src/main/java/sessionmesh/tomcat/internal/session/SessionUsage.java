package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;

/**
 * Tracks which requests use a session, when it was last used, and when to check it for expiry.
 *
 * <p>This object's monitor guards {@code uncountedAccesses}. The other fields are atomic or
 * volatile.
 */
final class SessionUsage {
  /** Even a session without an idle timeout is checked, because it has a maximum lifetime. */
  private static final long UNCHECKED_MS_MAX = 600_000;

  final AtomicInteger requests = new AtomicInteger();
  private volatile long usedAtNanos = System.nanoTime();
  private volatile long dueAtNanos = usedAtNanos + UNCHECKED_MS_MAX * 1_000_000L;

  /**
   * Requests that may have a reference to the session, but are not in {@code requestCount}: for
   * example, Tomcat has found the session for them and has not yet called {@code access()}.
   */
  private final List<SessionAccess> uncounted = new ArrayList<>(0);

  synchronized void addUncounted(SessionAccess visit) {
    forgetEnded();
    if (!uncounted.contains(visit)) uncounted.add(visit);
  }

  /**
   * Counts a request for which Tomcat has called {@code access()}.
   *
   * @param access the request's use of the session; null if it is not known
   */
  synchronized void count(SessionAccess visit) {
    requests.incrementAndGet();
    uncounted.remove(visit);
  }

  synchronized void forgetEnded() {
    uncounted.removeIf(each -> each.isOver.getAsBoolean());
  }

  /** Whether any request uses the session, including one that is not counted yet. */
  synchronized boolean isHeld() {
    forgetEnded();
    return hasRequests() || !uncounted.isEmpty();
  }

  /**
   * Whether a request other than the caller's uses the session. The caller's must be counted.
   *
   * @param callerAccess the caller's use of the session; null if it is not known
   */
  synchronized boolean isHeldByOthers(SessionAccess own) {
    forgetEnded();
    return requests.get() > 1 || uncounted.stream().anyMatch(each -> each != own);
  }

  boolean hasRequests() {
    return requests.get() > 0;
  }

  void touch() {
    usedAtNanos = System.nanoTime();
  }

  long usedAtNanos() {
    return usedAtNanos;
  }

  /** Whether no request is running, and the session was last used at least {@code ms} ago. */
  boolean isIdleFor(long ms) {
    return requests.get() == 0 && System.nanoTime() - usedAtNanos >= ms * 1_000_000L;
  }

  /** Whether the next expiry check is due within {@code ms} milliseconds. */
  boolean isDueIn(long ms) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms) - dueAtNanos >= 0;
  }

  void checkIn(long ms) {
    dueAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, UNCHECKED_MS_MAX));
  }
}
