package sessionmesh.tomcat.internal.sidecar;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.sidecar.Leases.Lease;

/**
 * Reports to the sidecar once a second which sessions were used under a lease, so that the sidecar
 * restarts their idle time and extends their leases. It runs on a dedicated thread, so that slow
 * application listeners cannot delay a report.
 */
final class LeaseUseReporter {
  private static final Log LOG =
      LogFactory.getLog("sessionmesh.tomcat.internal.sidecar.UseReports");
  private static final long REPORT_INTERVAL_MS = 1_000;
  private static final long STOP_TIMEOUT_MS = 5_000;
  private static final int UNREPORTED_MAX = 65_536;

  /** The most sessions in one report. Kept small, because a report blocks the sidecar. */
  private static final int REPORT_SIZE_MAX = 200;

  private final MeshClient client;
  private final Clock clock;
  private final Map<String, Use> unreported = new ConcurrentHashMap<>();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "session-mesh leases");

  /** The last use of a session. */
  static final class Use {
    final String id;
    final Lease lease;
    final long usedAtNanos;

    Use(String id, Lease lease, long usedAtNanos) {
      this.id = id;
      this.lease = lease;
      this.usedAtNanos = usedAtNanos;
    }
  }

  LeaseUseReporter(MeshClient client, Clock clock) {
    this.client = client;
    this.clock = clock;
  }

  /** Starts the reporting thread, unless it was started before. */
  void start() {
    if (thread.getState() != Thread.State.NEW) return;
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Queues a session's use for the next report. Returns false if the queue is full or the reporter
   * is stopping; the request must then load the session from the sidecar.
   */
  boolean add(String id, Lease lease) {
    if (unreported.size() >= UNREPORTED_MAX) return false;
    unreported.put(id, new Use(id, lease, clock.nanos()));
    return stopping.getCount() > 0;
  }

  /** Stops the reporting thread, and waits for its final report. */
  void stop() {
    stopping.countDown();
    try {
      thread.join(STOP_TIMEOUT_MS);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (!stopping.await(REPORT_INTERVAL_MS, TimeUnit.MILLISECONDS)) reportAll();
      reportAll();
    } catch (InterruptedException error) {
      stopping.countDown();
      Thread.currentThread().interrupt();
    }
  }

  synchronized void reportAll() {
    List<Use> uses = new ArrayList<>(unreported.values());
    try {
      for (int from = 0; from < uses.size(); from += REPORT_SIZE_MAX) {
        List<Use> batch = uses.subList(from, Math.min(uses.size(), from + REPORT_SIZE_MAX));
        client.reportUses(batch, clock.nanos());
        for (Use each : batch) unreported.remove(each.id, each);
      }
    } catch (MeshUnavailableException error) {
      LOG.debug("[session-mesh] requests report this too, and the next round tries again", error);
    }
  }
}
