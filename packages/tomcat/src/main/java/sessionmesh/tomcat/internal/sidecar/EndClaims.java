package sessionmesh.tomcat.internal.sidecar;

import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * Decides whether this Tomcat's listeners hear the end of a session that it has only preloaded.
 *
 * <p>A Tomcat whose listeners know a session always calls them, and then leaves a mark in the mesh.
 * A Tomcat with a preloaded copy waits, and calls them only if it is the first to leave that mark.
 * So a late or lost mark repeats a call, and never drops one.
 */
public final class EndClaims {
  private static final Log LOG = LogFactory.getLog(EndClaims.class);

  /** By then, a Tomcat that has served the user has noticed the end, and has marked it. */
  private static final long WAIT_MS = 5_000;

  /** While another Tomcat is behind with its listeners, the wait lasts up to this much longer. */
  private static final long EXTRA_WAIT_MS_MAX = 300_000;

  /** In place of an id, it names the key that says so. That lasts longer than a watcher's round. */
  private static final String BACKLOG = "some-tomcat-has-a-backlog";

  private static final String BACKLOG_TTL_MS = "15000";

  /** The time that the marks, and the claims, may take in one call. */
  private static final long BUDGET_MS = 2_000;

  /** Further ends are not marked. */
  private static final int UNMARKED_MAX = 100_000;

  /** Longer than a running Tomcat takes to notice an end. */
  private static final String MARK_TTL_MS = "600000";

  /** Tells this application's own mark from another's, if a command had to be sent again. */
  private final String author = UUID.randomUUID().toString();

  private final MeshClient client;
  private final Queue<String> unmarkedIds = new LinkedBlockingQueue<>(UNMARKED_MAX);

  /** Only a start preloads, so {@code localSessionsMax} bounds this queue. */
  private final Queue<Unheard> unheard = new ConcurrentLinkedQueue<>();

  private static final class Unheard {
    final String id;
    final Consumer<Boolean> end;
    final long dueAtNanos = nanosIn(WAIT_MS);

    Unheard(String id, Consumer<Boolean> end) {
      this.id = id;
      this.end = end;
    }
  }

  /** Different programs can share their sessions, and each has listeners of its own. */
  public EndClaims(MeshClient client, String program) {
    this.client = client.withKindPrefix("ended-" + program);
  }

  public void onHeard(String id) {
    unmarkedIds.offer(id);
  }

  /** Later calls {@code end} with whether this Tomcat has to call its listeners. */
  public void onPreloadedCopyEnded(String id, Consumer<Boolean> end) {
    unheard.add(new Unheard(id, end));
  }

  /**
   * Marks the ends that this Tomcat's listeners have heard. What is left waits for a later call.
   */
  public void markHeardEnds() {
    if (unmarkedIds.isEmpty()) return;
    long deadlineNanos = nanosIn(BUDGET_MS);
    for (String id; !hasPassed(deadlineNanos) && (id = unmarkedIds.poll()) != null; )
      mark(id, MARK_TTL_MS);
  }

  /** Makes the Tomcats wait longer, because this one may still have ends to mark. */
  public void onBacklog() {
    mark(BACKLOG, BACKLOG_TTL_MS);
  }

  private void mark(String id, String ttlMs) {
    try {
      client.call("SET", client.keyOf(id), author, "PX", ttlMs);
    } catch (MeshUnavailableException error) {
      LOG.debug("[session-mesh] another Tomcat may call its listeners too", error);
    }
  }

  /** Claims the ends whose wait is over. What is left waits for a later call. */
  public void claimDueEnds() {
    Unheard first = unheard.peek();
    if (first == null || !hasPassed(first.dueAtNanos)) return;
    long extraNanos = hasBacklog() ? TimeUnit.MILLISECONDS.toNanos(EXTRA_WAIT_MS_MAX) : 0;
    long deadlineNanos = nanosIn(BUDGET_MS);
    for (Unheard each; !hasPassed(deadlineNanos) && (each = unheard.peek()) != null; ) {
      if (!hasPassed(each.dueAtNanos + extraNanos)) return;
      if (unheard.remove(each)) each.end.accept(claim(each.id));
    }
  }

  private boolean hasBacklog() {
    try {
      return client.call("GET", client.keyOf(BACKLOG)) != null;
    } catch (MeshUnavailableException error) {
      return false;
    }
  }

  /** Claims without the wait. Once the time is used up, it calls the listeners without a claim. */
  public void settleBeforeStop() {
    markHeardEnds();
    long deadlineNanos = nanosIn(BUDGET_MS);
    for (Unheard each; (each = unheard.poll()) != null; )
      each.end.accept(hasPassed(deadlineNanos) || claim(each.id));
  }

  private boolean claim(String id) {
    String key = client.keyOf(id);
    try {
      if (client.call("SET", key, author, "NX", "PX", MARK_TTL_MS) != null) return true;
      Object first = client.call("GET", key);
      return first == null || author.equals(Sealer.textOf(Replies.bytes(first)));
    } catch (MeshUnavailableException downOrFull) {
      return true;
    }
  }

  private static long nanosIn(long ms) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
  }

  private static boolean hasPassed(long nanos) {
    return System.nanoTime() - nanos >= 0;
  }
}
