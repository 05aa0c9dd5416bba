package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.catalina.Session;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.jvm.HelperExecutor;
import sessionmesh.tomcat.internal.live.PrivateField;
import sessionmesh.tomcat.internal.live.RedirectedSessions;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.ClosingId.Answer;
import sessionmesh.tomcat.internal.session.SessionLoader.LoadOutcome;
import sessionmesh.tomcat.internal.sidecar.MeshClient;

/**
 * Lets Tomcat's own Manager take a session out of the mesh when its user comes. So the load
 * balancer chooses each session's Tomcat, whatever it is sticky by. Until then, the mesh serves it.
 */
public final class SessionTaker {
  private static final Log LOG = LogFactory.getLog(SessionTaker.class);
  private static final int LOCKS = 256;

  /** Nothing is taken for this long, so that lookups from before the switch have ended. */
  private static final long SETTLE_MS = 1_000;

  /** A taken session stays in the mesh for this long, so that a WebSocket's call on it can end. */
  private static final long LINGER_MS = 250;

  private static final long STOP_TIMEOUT_MS = 5_000;

  private final StandardManager plain;
  private final SessionRepository repository;
  private final Function<String, Session> meshFinder;
  private final MeshClient client;
  private final long sparingMs;
  private final long beganNanos = System.nanoTime();

  /** The plain Manager's own map. */
  private final Map<String, Session> sessions;

  /** The lock of an id orders its lookups in the mesh against its removal from there. */
  private final Object[] locks = new Object[LOCKS];

  /** The taken sessions that the mesh still has, by their id there. */
  private final Map<String, Taken> taken = new ConcurrentHashMap<>();

  private final ScheduledExecutorService remover;

  private static final class Taken {
    final SessionTransfer transfer;
    final long atNanos = System.nanoTime();

    Taken(SessionTransfer transfer) {
      this.transfer = transfer;
    }
  }

  /**
   * Prepares the plain Manager, which has no requests yet.
   *
   * @param sparingMs how long a session with a running request is left alone. An event stream would
   *     otherwise keep its user in the mesh until the end
   */
  public SessionTaker(
      StandardManager plain,
      SessionRepository repository,
      Function<String, Session> meshFinder,
      IntSupplier meshCount,
      long sparingMs) {
    this.sparingMs = sparingMs;
    this.plain = plain;
    this.repository = repository;
    this.meshFinder = meshFinder;
    client = repository.services.sidecar.failFastClient;
    sessions = PrivateField.SESSIONS.of(plain);
    Arrays.setAll(locks, at -> new Object());
    // With undeployOldVersions, Tomcat deletes an older version that seems to have no sessions.
    boolean isVersioned = !repository.services.application.version.isEmpty();
    PrivateField.SESSIONS.set(
        plain, new RedirectedSessions(sessions, this::find, isVersioned ? meshCount : () -> 0));
    remover = Executors.newSingleThreadScheduledExecutor(this::newThread);
    remover.scheduleWithFixedDelay(
        () -> removeTaken(LINGER_MS), LINGER_MS, LINGER_MS, TimeUnit.MILLISECONDS);
  }

  private Thread newThread(Runnable work) {
    Thread thread = new Thread(work, "session-mesh taker " + repository.services.application.name);
    thread.setDaemon(true);
    thread.setContextClassLoader(repository.services.application.loader);
    return thread;
  }

  /** Returns the session of this cookie, from either Manager. */
  public Session find(String cookie) {
    Session own = cookie == null ? null : sessions.get(cookie);
    if (own != null || cookie == null || Exchange.isPeeking()) return own;
    String id = Routes.idOf(cookie);
    synchronized (lockOf(id)) {
      // On another thread, so that the load is no part of this request.
      if (isUsersRequest(cookie, id) && !sessions.containsKey(cookie))
        HelperExecutor.runOnNewThread(
            "session-mesh taker", () -> take(cookie, ageMs() < sparingMs));
      own = sessions.get(cookie);
      return own != null || taken.containsKey(id) ? own : meshFinder.apply(id);
    }
  }

  private Object lockOf(String id) {
    return locks[Math.floorMod(id.hashCode(), LOCKS)];
  }

  private boolean isUsersRequest(String cookie, String id) {
    Exchange exchange = Exchange.currentOrCreate();
    return exchange != null
        && !remover.isShutdown()
        && cookie.equals(exchange.requestedId())
        && !exchange.hasLookedUp(repository.services.application.context, id)
        && ageMs() >= SETTLE_MS;
  }

  private long ageMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
  }

  /** The session's new id is the cookie, because only we can read a rerouted one. */
  private void take(String cookie, boolean sparesBusy) {
    String id = Routes.idOf(cookie);
    MeshSession source = taken.containsKey(id) ? null : loadCurrent(id);
    if (source == null || (sparesBusy && source.usage.isInUse())) return;
    Thread.currentThread().setContextClassLoader(repository.services.application.loader);
    source.announce();
    Adoption.restoreIdleTime(source);
    StandardSession target = (StandardSession) plain.createEmptySession();
    target.setValid(true);
    SessionTransfer transfer = new SessionTransfer(source, target);
    // Unequal times would look like a running request to a later move.
    PrivateField.LAST_ACCESSED_TIME.set(target, target.getThisAccessedTimeInternal());
    transfer.redirect();
    target.setId(cookie, false);
    taken.put(id, new Taken(transfer));
    repository.cache.remove(source);
  }

  /** Returns null unless the sidecar confirms a live session, whose id no login is changing. */
  private MeshSession loadCurrent(String id) {
    try {
      MeshSession session = client.isReady() ? (MeshSession) repository.find(id) : null;
      boolean isCurrent =
          session != null
              && session.isShared()
              && session.refresh(null, client) == LoadOutcome.FOUND
              && session.answerHere(id) == Answer.SESSION
              && session.answerInMesh() == Answer.SESSION;
      return isCurrent ? session : null;
    } catch (MeshUnavailableException error) {
      LOG.debug("[session-mesh] the request's own lookup reports this too", error);
      return null;
    }
  }

  private void removeTaken(long ageMs) {
    try {
      for (Map.Entry<String, Taken> each : taken.entrySet()) {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - each.getValue().atNanos) < ageMs)
          continue;
        each.getValue().transfer.catchUp();
        client.destroy(each.getKey(), false);
        // Otherwise a Tomcat that has only preloaded it would tell its listeners of an end.
        repository.services.endClaims.onHeard(each.getKey());
        taken.remove(each.getKey());
      }
    } catch (RuntimeException error) {
      LOG.debug("[session-mesh] the next round tries again", error);
    }
  }

  /** Returns the longest idle timeout of the mesh's sessions in seconds, or 0 if one has none. */
  public int longestIdleSeconds() {
    int longest = repository.services.application.context.getSessionTimeout() * 60;
    if (longest <= 0) return 0;
    for (MeshSession each : repository.cache.liveSessions()) {
      if (each.idleMs() == 0) return 0;
      longest = Math.max(longest, (int) (each.idleMs() / 1_000));
    }
    return longest;
  }

  /**
   * Takes the sessions that this Tomcat has served, although their users have not come. It is the
   * last chance: another Tomcat may have served a user since, but soon none could.
   */
  public void takeServed() {
    for (MeshSession each : new ArrayList<>(repository.cache.liveSessions())) {
      String id = each.getIdInternal();
      if (!each.isAnnounced()) continue;
      synchronized (lockOf(id)) {
        HelperExecutor.runOnNewThread("session-mesh taker", () -> take(id, false));
      }
    }
  }

  /** Leaves the plain Manager to itself. */
  public void stop() {
    stopTaking();
    PrivateField.SESSIONS.set(plain, sessions);
  }

  /** The plain Manager still finds the mesh's sessions, but takes no more of them. */
  public void stopTaking() {
    remover.shutdown();
    try {
      remover.awaitTermination(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
    removeTaken(0);
  }
}
