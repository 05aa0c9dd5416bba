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
  private static final long CHECK_INTERVAL_MS_MAX = 600_000;

  final AtomicInteger requestCount = new AtomicInteger();
  private volatile long lastUsedNanos = System.nanoTime();
  private volatile long nextCheckNanos = lastUsedNanos + CHECK_INTERVAL_MS_MAX * 1_000_000L;

  /**
   * Requests that may have a reference to the session, but are not in {@code requestCount}: for
   * example, Tomcat has found the session for them and has not yet called {@code access()}.
   */
  private final List<SessionAccess> uncountedAccesses = new ArrayList<>(0);

  synchronized void addUncountedAccess(SessionAccess access) {
    removeEndedAccesses();
    if (!uncountedAccesses.contains(access)) uncountedAccesses.add(access);
  }

  /**
   * Counts a request for which Tomcat has called {@code access()}.
   *
   * @param access the request's use of the session; null if it is not known
   */
  synchronized void countRequest(SessionAccess access) {
    requestCount.incrementAndGet();
    uncountedAccesses.remove(access);
  }

  synchronized void removeEndedAccesses() {
    uncountedAccesses.removeIf(SessionAccess::isRequestRecycled);
  }

  /** Whether any request uses the session, including one that is not counted yet. */
  synchronized boolean isInUse() {
    removeEndedAccesses();
    return hasRequests() || !uncountedAccesses.isEmpty();
  }

  /**
   * Whether a request other than the caller's uses the session. The caller's must be counted.
   *
   * @param callerAccess the caller's use of the session; null if it is not known
   */
  synchronized boolean isInUseByOthers(SessionAccess callerAccess) {
    removeEndedAccesses();
    return requestCount.get() > 1
        || uncountedAccesses.stream().anyMatch(each -> each != callerAccess);
  }

  boolean hasRequests() {
    return requestCount.get() > 0;
  }

  void touch() {
    lastUsedNanos = System.nanoTime();
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  /** Whether no request is running, and the session was last used at least {@code ms} ago. */
  boolean isIdleFor(long ms) {
    return requestCount.get() == 0 && System.nanoTime() - lastUsedNanos >= ms * 1_000_000L;
  }

  /** Whether the next expiry check is due within {@code ms} milliseconds. */
  boolean isCheckDueWithin(long ms) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms) - nextCheckNanos >= 0;
  }

  void scheduleCheckIn(long ms) {
    nextCheckNanos =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, CHECK_INTERVAL_MS_MAX));
  }
}
