package sessionmesh.tomcat;

import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.Serializer.Moment;

/**
 * Notices when held sessions end, although no request comes for them. It also reads what other
 * Tomcats have changed, so that listeners see a session's last state, and saves what requests had
 * to leave for later.
 *
 * <p>Only the sidecar decides that a session has ended, so one that is in use elsewhere never ends
 * here.
 */
final class SessionWatcher {
  private static final Log LOG = LogFactory.getLog(SessionWatcher.class);
  private static final long ROUND_MS = 1_000;

  /** How much of a round may go to each kind of check. The rest waits for the next round. */
  private static final long ENDED_MS_MAX = 5_000;

  private static final long DUE_MS_MAX = 1_000;
  private static final long CHANGED_MS_MAX = 100;
  private static final long EARLIER_MS_MAX = 250;

  /** When a session is checked again that may be live on a machine that cannot be reached. */
  private static final long UNKNOWN_MS = 15_000;

  /** When a session is dropped that code outside of requests has created and never saved. */
  private static final long UNSAVED_MS = 60_000;

  /** How long before its expiry a running request renews its session. */
  private static final long RENEWAL_MS = 3 * ROUND_MS;

  private static final long STOP_MS = 5_000;
  private static final String ANY_VERSION = "?";
  private static final String REPLACED = ":replaced";

  private final MeshManager owner;
  private final MeshClient client;
  private final Thread thread;
  private final CountDownLatch stopping = new CountDownLatch(1);

  /** Sessions to check, each with the version that would make the check needless. */
  private final Map<MeshSession, String> ended = new LinkedHashMap<>();

  private final Map<MeshSession, String> due = new LinkedHashMap<>();
  private final Map<MeshSession, String> changed = new LinkedHashMap<>();

  /** A session that was being loaded during the last round has not been compared with these yet. */
  private Map<String, String> lastEnded = new HashMap<>();

  /** The sessions from before the start that are not held yet; null until they are listed. */
  private Iterator<String> earlier;

  private String cursor = "";
  private boolean hasAnswered;

  /**
   * `client` must not wait for a sidecar that is down: requests would wait for the session's lock.
   */
  SessionWatcher(MeshManager owner, MeshClient client) {
    this.owner = owner;
    this.client = client;
    thread = new Thread(this::run, "session-mesh " + owner.application().name);
    thread.setDaemon(true);
    thread.setContextClassLoader(owner.application().loader);
  }

  void start() {
    try {
      greet();
    } catch (MeshUnavailableException error) {
      LOG.warn(error.getMessage());
    }
    thread.start();
  }

  void stop() {
    stopping.countDown();
    try {
      thread.join(STOP_MS);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (!stopping.await(ROUND_MS, TimeUnit.MILLISECONDS)) {
        try {
          round();
        } catch (MeshUnavailableException error) {
          LOG.debug(
              "[session-mesh] requests report this too, and the next round tries again", error);
        } catch (RuntimeException | Error error) {
          LOG.error(MeshManager.LISTENER_FAILED, error);
        }
      }
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private void greet() {
    client.ping();
    hasAnswered = true;
    String name = owner.application().name;
    LOG.info(
        "[session-mesh] sessions of " + name + " are kept by the sidecar at " + client.address());
  }

  private void round() {
    if (!hasAnswered) greet();
    HeldSessions held = owner.held();
    for (MeshSession each : held.leaving()) held.settle(each, client);
    if (!held.all().isEmpty()) select(readChanges());
    check(ended, ENDED_MS_MAX);
    check(due, DUE_MS_MAX);
    check(changed, CHANGED_MS_MAX);
    for (MeshSession each : held.all()) retry(each);
    holdEarlier();
  }

  private void retry(MeshSession session) {
    try {
      if (session.isShared() && session.content.hasDue()) session.save(null, null, Moment.RETRY);
    } catch (AttributeException error) {
      owner.onLostChange(error);
    }
  }

  /** Listeners must also hear the end of sessions whose users never return after a deploy. */
  private void holdEarlier() {
    if (earlier == null) {
      if (!owner.getContext().getState().isAvailable() || !client.isReady()) return;
      earlier = owner.cluster().readIds(client, false).iterator();
    }
    HeldSessions held = owner.held();
    long endsAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EARLIER_MS_MAX);
    while (earlier.hasNext() && held.all().size() < owner.localSessionsMax) {
      if (System.nanoTime() - endsAt > 0 || stopping.getCount() == 0) return;
      holdIfLive(earlier.next());
    }
    earlier = Collections.emptyIterator();
  }

  private void holdIfLive(String id) {
    if (owner.held().get(id) != null) return;
    MeshSession session = MeshSession.of(owner, id);
    try {
      if (session.refresh(null, client) == SyncedSession.Verdict.FOUND) owner.held().admit(session);
    } catch (MeshUnavailableException error) {
      earlier = null;
      throw error;
    }
  }

  /** The latest versions by the names of their sessions. Null if any session may have changed. */
  private Map<String, String> readChanges() {
    MeshClient.Changes changes = client.changes(cursor);
    cursor = changes.cursor;
    if (changes.versions == null) return null;
    Map<String, String> versions = lastEnded;
    lastEnded = new HashMap<>();
    for (String version : changes.versions) {
      versions.put(MeshClient.nameIn(version), version);
      if (isEnd(version)) lastEnded.put(MeshClient.nameIn(version), version);
    }
    return versions;
  }

  private static boolean isEnd(String version) {
    return version.endsWith(":destroyed") || version.endsWith(REPLACED);
  }

  private void select(Map<String, String> versions) {
    for (MeshSession session : owner.held().all()) {
      if (!session.isShared() && session.isIdleFor(UNSAVED_MS)) owner.held().forget(session);
      String name = session.name;
      String version = versions == null || name == null ? ANY_VERSION : versions.get(name);
      if (version != null && isEnd(version)) {
        if (version.endsWith(REPLACED)) session.isReplaced = true;
        ended.put(session, ANY_VERSION);
      } else if (session.running.get() > 0 && session.isDueIn(RENEWAL_MS)) {
        session.renew(client);
      } else if (session.isDueIn(0)) {
        due.put(session, ANY_VERSION);
      } else if (version != null && !version.equals(session.version)) {
        changed.put(session, version);
      }
    }
  }

  private void check(Map<MeshSession, String> queue, long budgetMs) {
    long endsAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(budgetMs);
    Iterator<Map.Entry<MeshSession, String>> entries = queue.entrySet().iterator();
    while (entries.hasNext() && System.nanoTime() - endsAt < 0 && stopping.getCount() > 0) {
      Map.Entry<MeshSession, String> entry = entries.next();
      MeshSession session = entry.getKey();
      // A session does not expire under a running request.
      if (queue == due && session.running.get() > 0) continue;
      boolean isHeld = owner.held().get(session.getIdInternal()) == session;
      if (isHeld && !entry.getValue().equals(session.version)) check(session);
      entries.remove();
    }
  }

  private void check(MeshSession session) {
    if (session.refresh(null, client) == SyncedSession.Verdict.FOUND) return;
    session.checkIn(UNKNOWN_MS);
    owner.held().settle(session, client);
  }
}
