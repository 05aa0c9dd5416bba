package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Session;
import org.apache.catalina.session.StandardManager;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SaveTrigger;
import sessionmesh.tomcat.internal.live.PrivateField;
import sessionmesh.tomcat.internal.live.RedirectedSessions;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.request.SaveRequest;
import sessionmesh.tomcat.internal.sidecar.LoadResult;
import sessionmesh.tomcat.internal.sidecar.MeshClient;

/**
 * Moves the live sessions of Tomcat's own Manager into the mesh, while the application runs. The
 * old Manager serves a session until the mesh has it, so a dead sidecar only delays the move. No
 * request moves a session: a background thread does, and begins with the most recently used ones.
 */
public final class SessionMover {
  private static final int PARALLELISM = 8;

  /** After so many sessions, those that have been used meanwhile come first again. */
  private static final int BATCH_SESSIONS_MAX = 128;

  /** Nothing moves for this long, so that short requests from before the switch have ended. */
  private static final long SETTLE_MS = 1_000;

  private static final long PAUSE_MS = 100;

  /** A session that has been idle for less than this keeps its whole timeout. */
  private static final long IDLE_ROUNDING_MS = 2_000;

  private final StandardManager old;
  private final SessionRepository repository;
  private final MeshClient client;
  private final long sparingMs;
  private final Thread thread;
  private final CountDownLatch stopSignal = new CountDownLatch(1);

  /** The old Manager's own map. */
  private final Map<String, Session> sessions;

  /**
   * A session that has left the mesh may have a rerouted cookie as its id. By id, those cookies.
   */
  private final Map<String, String> cookies = new HashMap<>();

  private final Map<Session, WaitingSession> waiting = new ConcurrentHashMap<>();
  private final Map<Session, MovedSession> recentlyMoved = new ConcurrentHashMap<>();

  /** The ids of copies that the mesh may have, although their move has not succeeded. */
  private final Set<String> strayIds = ConcurrentHashMap.newKeySet();

  private final AtomicInteger movedCount = new AtomicInteger();
  private volatile String lastError = "";

  /**
   * Prepares the move.
   *
   * @param sparingMs how long a session with a running request is left alone
   */
  public SessionMover(StandardManager old, SessionRepository repository, long sparingMs) {
    this.old = old;
    this.repository = repository;
    this.sparingMs = sparingMs;
    client = repository.services.sidecar.failFastClient;
    sessions = RedirectedSessions.ownOf(PrivateField.SESSIONS.of(old));
    for (String each : sessions.keySet()) {
      if (!each.equals(Routes.idOf(each))) cookies.put(Routes.idOf(each), each);
    }
    thread = new Thread(this::run, "session-mesh mover " + repository.services.application.name);
    thread.setDaemon(true);
    thread.setContextClassLoader(repository.services.application.loader);
  }

  /**
   * Begins the move.
   *
   * @param finder the new Manager's lookup. An {@code HttpSession.Accessor} keeps asking the old
   *     one
   */
  public void start(Function<String, Session> finder) {
    PrivateField.SESSIONS.set(old, new RedirectedSessions(sessions, finder, () -> 0));
    thread.start();
  }

  /** Returns the session of this id, from the old Manager if it has not moved yet. */
  public Session find(String id) {
    if (id == null || Exchange.isPeeking()) return null;
    Session session = oldSessionOf(id);
    if (session != null) {
      WaitingSession entry = entryOf(session);
      synchronized (entry) {
        entry.awaitMove();
        entry.lendTo(Exchange.currentOrCreate());
        if (oldSessionOf(id) == session) return session;
      }
    }
    if (strayIds.contains(id)) return null;
    Session found = repository.find(id);
    MovedSession moved = found == null ? null : recentlyMoved.get(found);
    if (moved != null) moved.catchUp();
    return found;
  }

  private Session oldSessionOf(String id) {
    return sessions.get(cookies.getOrDefault(id, id));
  }

  private WaitingSession entryOf(Session session) {
    return waiting.computeIfAbsent(session, key -> new WaitingSession((StandardSession) key));
  }

  /** Changes the id of one of the old Manager's sessions, as for a login. Returns the new id. */
  public String rotateId(Session session) {
    StandardSession successor;
    WaitingSession entry = entryOf(session);
    synchronized (entry) {
      entry.awaitMove();
      successor = SessionTransfer.successorOf((StandardSession) session);
      if (successor == session) return old.rotateSessionId(session);
    }
    String newId = successor.getManager().rotateSessionId(successor);
    PrivateField.ID.set(session, newId);
    return newId;
  }

  /** Returns how many sessions the old Manager still has. */
  public int oldCount() {
    return sessions.size();
  }

  /** Returns the counts of moved, waiting and unmovable sessions, and the last error. */
  public List<Object> progress() {
    long unmovable = sessions.values().stream().filter(each -> entryOf(each).isUnmovable).count();
    int left = (int) Math.max(0, sessions.size() - unmovable);
    return Arrays.asList(movedCount.get(), left, unmovable, lastError);
  }

  /**
   * Moves the rest at once, and stops the old Manager. If the sidecar has failed, that Manager ends
   * or saves its sessions, as at any stop.
   */
  public void finish() throws LifecycleException {
    stopSignal.countDown();
    try {
      thread.join();
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
    PrivateField.SESSIONS.set(old, sessions);
    old.stop();
  }

  private void run() {
    long beganNanos = System.nanoTime();
    // Its threads inherit the application's class loader.
    ExecutorService workers = Executors.newFixedThreadPool(PARALLELISM);
    try {
      long pauseMs = SETTLE_MS;
      while (!stopSignal.await(pauseMs, TimeUnit.MILLISECONDS)) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
        pauseMs = round(workers, elapsedMs < sparingMs) ? 0 : PAUSE_MS;
        if (waiting.isEmpty() && recentlyMoved.isEmpty() && strayIds.isEmpty()) return;
      }
      boolean hasMoved = true;
      while (hasMoved) hasMoved = round(workers, false);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    } finally {
      workers.shutdown();
    }
  }

  /** Returns whether the old Manager has fewer sessions afterwards. */
  private boolean round(ExecutorService workers, boolean sparesBusy) throws InterruptedException {
    int countBefore = sessions.size();
    recentlyMoved.values().removeIf(each -> !watch(each));
    List<WaitingSession> batch = nextBatch(sparesBusy);
    try {
      if (!batch.isEmpty()) client.ping();
      for (String id : strayIds) {
        client.destroy(id, false);
        strayIds.remove(id);
      }
    } catch (MeshUnavailableException error) {
      lastError = error.getMessage();
      return false;
    }
    List<Callable<Object>> moves = new ArrayList<>();
    for (WaitingSession each : batch) moves.add(Executors.callable(() -> move(each, sparesBusy)));
    workers.invokeAll(moves);
    return sessions.size() < countBefore;
  }

  private boolean watch(MovedSession moved) {
    try {
      return moved.watch();
    } catch (RuntimeException error) {
      repository.services.outcomes.onLostChange(error);
      return true;
    }
  }

  private List<WaitingSession> nextBatch(boolean sparesBusy) {
    Map<WaitingSession, Long> accessTimes = new HashMap<>();
    for (Session each : sessions.values()) {
      // This call ends an expired session, as Tomcat's background thread would have.
      if (!each.isValid()) continue;
      WaitingSession entry = entryOf(each);
      if (!entry.isUnmovable && !(sparesBusy && entry.isBusy()))
        accessTimes.put(entry, each.getThisAccessedTimeInternal());
    }
    waiting.values().removeIf(each -> !isWaiting(each));
    return accessTimes.keySet().stream()
        .sorted(Comparator.<WaitingSession, Long>comparing(accessTimes::get).reversed())
        .limit(BATCH_SESSIONS_MAX)
        .collect(Collectors.toList());
  }

  private boolean isWaiting(WaitingSession entry) {
    synchronized (entry) {
      return sessions.get(entry.session.getIdInternal()) == entry.session;
    }
  }

  private void move(WaitingSession entry, boolean sparesBusy) {
    if (!entry.beginMove(sparesBusy)) return;
    String oldId = entry.session.getIdInternal();
    MeshSession copy = repository.newBlankSession();
    copy.assignId(Routes.idOf(oldId));
    copy.markAnnounced();
    try {
      if (!isWaiting(entry)) return;
      long accessedTime = entry.session.getLastAccessedTimeInternal();
      SessionTransfer transfer = new SessionTransfer(entry.session, copy);
      if (save(copy, entry.session)) commit(entry, oldId, transfer, accessedTime);
    } catch (MeshUnavailableException error) {
      lastError = error.getMessage();
    } catch (RuntimeException | LinkageError | StackOverflowError error) {
      entry.isUnmovable = true;
      lastError = error.toString();
      repository.services.warnings.warnOnce(Problem.SM_TOMCAT_NOT_MOVED, error);
    } finally {
      if (SessionTransfer.successorOf(entry.session) != copy) repository.cache.remove(copy);
      entry.endMove();
    }
  }

  /** Returns false if the save has failed, and {@code onError} hides that. */
  private boolean save(MeshSession copy, StandardSession source) {
    String id = copy.getIdInternal();
    if (!copy.isValid()) return false;
    if (!repository.isValidId(id))
      throw new IllegalStateException("its id is too long, or has a colon");
    strayIds.add(id);
    // The user is working with the live session, so it replaces what an earlier setup has left.
    if (client.read(id, false).status == LoadResult.Status.FOUND) client.destroy(id, false);
    // Cache it first, or the watcher could load a second copy.
    repository.cache.put(copy);
    copy.save(SaveRequest.outsideRequest(SaveTrigger.END));
    if (!copy.isLive()) throw new IllegalStateException("its user was logged out of the mesh");
    if (!copy.isShared()) return false;
    long unusedMs = source.getIdleTimeInternal();
    if (copy.idleMs() > 0 && unusedMs > IDLE_ROUNDING_MS) {
      long remainingMs = Math.max(IDLE_ROUNDING_MS, copy.idleMs() - unusedMs);
      Adoption.shortenIdleTime(client, id, copy.idleMs(), remainingMs);
      copy.usage.scheduleCheckIn(remainingMs);
    }
    return true;
  }

  /** Does nothing if the session has ended, or has got another id, during the save. */
  private void commit(
      WaitingSession entry, String oldId, SessionTransfer transfer, long accessedTime) {
    synchronized (entry) {
      if (sessions.get(oldId) != entry.session) return;
      if (entry.isBusy() || entry.session.getIdleTimeInternal() < MovedSession.UNSEEN_REQUEST_MS)
        recentlyMoved.put(transfer.target, new MovedSession(entry, transfer, accessedTime));
      transfer.redirect();
      strayIds.remove(transfer.target.getIdInternal());
      movedCount.incrementAndGet();
      sessions.remove(oldId);
    }
    transfer.freezeSource();
  }
}
