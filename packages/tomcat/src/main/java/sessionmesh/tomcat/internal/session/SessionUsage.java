package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;

/** How many requests use a session, since when none has, and when it may expire. */
final class SessionUsage {
  /** A session without an idle time ends too, with its lifetime. */
  private static final long UNCHECKED_MS_MAX = 600_000;

  final AtomicInteger requests = new AtomicInteger();
  private volatile long usedAtNanos = System.nanoTime();
  private volatile long dueAtNanos = usedAtNanos + UNCHECKED_MS_MAX * 1_000_000L;

  /** Requests that may have the session, although Tomcat does not count them. */
  private final List<SessionAccess> uncounted = new ArrayList<>(0);

  synchronized void addUncounted(SessionAccess visit) {
    forgetEnded();
    if (!uncounted.contains(visit)) uncounted.add(visit);
  }

  /** Tomcat counts a request. `visit` may be null. */
  synchronized void count(SessionAccess visit) {
    requests.incrementAndGet();
    uncounted.remove(visit);
  }

  synchronized void forgetEnded() {
    uncounted.removeIf(each -> each.isOver.getAsBoolean());
  }

  /** Whether any request has it, even one that has only just found it. */
  synchronized boolean isHeld() {
    forgetEnded();
    return hasRequests() || !uncounted.isEmpty();
  }

  /** The same without the caller's counted request, whose visit may be null. */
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

  /** Whether no request uses it, since so many milliseconds at least. */
  boolean isIdleFor(long ms) {
    return requests.get() == 0 && System.nanoTime() - usedAtNanos >= ms * 1_000_000L;
  }

  /** Whether its time will be over by then, unless it was used elsewhere. */
  boolean isDueIn(long ms) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms) - dueAtNanos >= 0;
  }

  void checkIn(long ms) {
    dueAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, UNCHECKED_MS_MAX));
  }
}
