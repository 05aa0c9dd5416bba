package sessionmesh.tomcat.internal.drain;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.catalina.Context;
import sessionmesh.tomcat.internal.jvm.HelperExecutor;

/**
 * Tells the applications of a Tomcat that it is <em>leaving</em>: it sends its users to other
 * Tomcats, because it stops or replaces an application. Other causes of failing health checks do
 * not count, because they can last for hours while users still come.
 *
 * <p>Threads share this object without a lock: its state is concurrent or atomic.
 */
public final class Departure {
  /** The longest that a stop waits for its marks. Those that are left follow in the background. */
  private static final long MARKING_MS_MAX = 2_000;

  /** The sidecar's client sends no more calls than this at once. */
  private static final int MARKING_THREADS_MAX = 24;

  /** Tells this Tomcat's marks from those of others. An application's successor shares it. */
  public final String tomcatId = UUID.randomUUID().toString();

  public final WaitingRequests waitingRequests;

  private final BooleanSupplier isSendingUsersAway;
  private final Map<Context, Supplier<List<Runnable>>> marks = new ConcurrentHashMap<>();
  private final AtomicInteger beginningCount = new AtomicInteger();

  /** Each call of {@link #begin} takes at most {@code MARKING_THREADS_MAX} of these threads. */
  private final Executor pool = HelperExecutor.newPool("session-mesh marker", Integer.MAX_VALUE);

  public Departure(WaitingRequests waitingRequests, BooleanSupplier isSendingUsersAway) {
    this.waitingRequests = waitingRequests;
    this.isSendingUsersAway = isSendingUsersAway;
  }

  public boolean isLeaving() {
    return beginningCount.get() > 0 || isSendingUsersAway.getAsBoolean();
  }

  /**
   * Includes an application until it stops.
   *
   * @param pendingMarks returns a task for each session that has to be marked now
   */
  public void watch(Context context, Supplier<List<Runnable>> pendingMarks) {
    marks.put(context, pendingMarks);
  }

  void unwatch(Context context) {
    marks.remove(context);
  }

  /**
   * Marks the sessions of all running requests, and only then sends the users away, so that no user
   * reaches another Tomcat before the mark does.
   *
   * @return how long the marks took, in milliseconds
   */
  long begin(Runnable sendUsersAway) {
    Deadline start = Deadline.afterMs(0);
    beginningCount.incrementAndGet();
    try {
      start.plus(MARKING_MS_MAX).await(markInParallel()::isDone);
      return start.elapsedMs();
    } finally {
      sendUsersAway.run();
      beginningCount.decrementAndGet();
    }
  }

  private CompletableFuture<Void> markInParallel() {
    Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    for (Supplier<List<Runnable>> each : marks.values()) tasks.addAll(each.get());
    Runnable worker =
        () -> {
          for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) task.run();
        };
    CompletableFuture<?>[] workers =
        new CompletableFuture<?>[Math.min(tasks.size(), MARKING_THREADS_MAX)];
    for (int at = 0; at < workers.length; at++)
      workers[at] = CompletableFuture.runAsync(worker, pool);
    return CompletableFuture.allOf(workers);
  }
}
