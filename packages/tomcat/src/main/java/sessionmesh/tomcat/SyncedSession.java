package sessionmesh.tomcat;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.Serializer.Moment;

/**
 * The half of a session that speaks with the mesh: takes in what others changed, and saves what was
 * changed here.
 */
abstract class SyncedSession extends StandardSession {
  private static final long serialVersionUID = 1L;
  static final String CREATED_AT = "m";

  /** Tomcat keeps this for the WebSockets of one server. */
  private static final String WEBSOCKETS =
      "org.apache.tomcat.websocket.server.WsHttpSessionBindingListener";

  /** A session without an idle time ends too, with its lifetime. */
  private static final long UNCHECKED_MS_MAX = 600_000;

  final transient MeshManager owner;
  final transient SessionContent content = new SessionContent();
  final transient AttributeMap map = new AttributeMap(this);
  final transient Bindings bindings = new Bindings((MeshSession) this);
  final transient Serializer serializer;
  private final transient Authentication authentication = new Authentication(this);

  /**
   * Held while the sidecar is asked or told something of this session. The application's code never
   * runs under it.
   */
  final transient ReentrantLock talking = new ReentrantLock();

  final transient AtomicInteger requests = new AtomicInteger();

  /** Of these, the ones that a thread is serving. An asynchronous request may wait for hours. */
  final transient AtomicInteger running = new AtomicInteger();

  transient volatile boolean isSaved;
  transient volatile boolean isPlaceholder;
  transient volatile boolean isInvalidating;
  transient volatile boolean isSpoiled;
  private transient volatile long commits;
  transient volatile long usedAtNanos = System.nanoTime();
  private transient volatile long dueAtNanos = usedAtNanos + UNCHECKED_MS_MAX * 1_000_000L;
  transient volatile String version = "";

  /** What the sidecar calls it in its list of changes; null while that is not known. */
  transient volatile String name;

  /** Why its id is gone from the mesh; null while it is not. */
  transient volatile Ending ending;

  /** Whether another Tomcat is known to have changed its id, and the new one if that is known. */
  transient volatile boolean isReplaced;

  transient volatile String newId;

  /** Whether changes that could not be saved have to be undone with the next load. */
  private transient boolean isDiverged;

  private transient long savedIdleMs;

  /** While it holds, `version` is what the sidecar has. */
  private transient Leases.Lease lease;

  transient String formerId;

  /** Of a placeholder: the id that its request came with. */
  transient String cameAs;

  /** Whether the application has changed a placeholder's id. */
  transient boolean isRenamed;

  /** Whether a placeholder becomes a session as soon as it is used (P9). */
  transient boolean isStandIn;

  /** Whether the application has looked at a stand-in. */
  transient boolean isLookedAt;

  /** What the mesh says of an id. */
  enum Verdict {
    FOUND,
    NONE,
    /** It may be on a machine that cannot be reached. */
    UNKNOWN,
    /** The same, but the cluster did not make the id. */
    FOREIGN,
    /** Nothing may begin under it: it was changed a moment ago, and the user has a newer one. */
    CLOSED
  }

  enum Ending {
    /** Or the mesh has lost it. */
    EXPIRED,
    /** By a logout, or by a change of its id. */
    DESTROYED
  }

  SyncedSession(MeshManager manager) {
    super(manager);
    owner = manager;
    serializer = new Serializer(this);
    attributes = map;
    // Tomcat makes it on first use, and two first requests would synchronize on two objects.
    Activation.facadeOf(this);
  }

  /** The visit of the request that this thread serves; null if that has not used this session. */
  Visit visit() {
    Exchange exchange = Exchange.current();
    return exchange == null ? null : exchange.knownVisit(this);
  }

  /** Tomcat's setter would call the principal's `equals`. */
  void takeLogin(Login login) {
    principal = login.principal;
    authType = login.authType;
  }

  /** Takes in what the mesh has by now; `exchange` may be null. */
  Verdict refresh(Exchange exchange, MeshClient client) {
    Verdict verdict = load(exchange, client);
    authentication.catchUp();
    content.takeDropped().forEach(bindings::dropLocal);
    bindings.settle();
    return verdict;
  }

  private Verdict load(Exchange exchange, MeshClient client) {
    talking.lock();
    try {
      if (!isValid || isInvalidating) return Verdict.NONE;
      if (!isSaved || isPlaceholder) return Verdict.FOUND;
      Map<String, String> versionCookies =
          exchange == null ? Collections.emptyMap() : exchange.versionCookies();
      boolean isRequest = exchange != null;
      if (isRequest && !isSpoiled && owner.leases().holds(lease, versionCookies)) {
        usedAtNanos = System.nanoTime();
        exchange.visit(this).commitsSeen = commits;
        return Verdict.FOUND;
      }
      // Without a request, the lease stays: the sidecar has ended it if there is anything new.
      Leases.Lease next = isRequest ? replaceLease(exchange) : lease;
      MeshClient.Loaded loaded =
          client.load(id, version, versionCookies, isRequest, isRequest ? next : null);
      if (isRequest) usedAtNanos = System.nanoTime();
      if (loaded.isStale && exchange != null) exchange.markStale();
      boolean isForeign = "foreign".equals(loaded.status);
      boolean isUnknown = isForeign || "unknown".equals(loaded.status);
      if (isUnknown && loaded.leftMs > 0) {
        // Requests under way continue with it.
        isReplaced = true;
        leave(Ending.DESTROYED);
      }
      if (isUnknown && (!loaded.isIdJudged || loaded.leftMs > 0)) return Verdict.CLOSED;
      // The sidecar has lost it, and a request under way here has it: it is given back when saved.
      boolean isLost = isUnknown || "absent".equals(loaded.status);
      if (isLost && requests.get() > 0) return Verdict.FOUND;
      if (isUnknown) return isForeign ? Verdict.FOREIGN : Verdict.UNKNOWN;
      if (!"found".equals(loaded.status)) {
        vanish("destroyed".equals(loaded.status) ? Ending.DESTROYED : Ending.EXPIRED);
        return Verdict.NONE;
      }
      take(loaded);
      lease = next;
      if (exchange != null) {
        Visit visit = exchange.visit(this);
        visit.isUnshared = loaded.isUnshared;
        visit.commitsSeen = commits;
      }
      return Verdict.FOUND;
    } finally {
      talking.unlock();
    }
  }

  /**
   * Saves what has changed, and returns when it is acknowledged. `exchange` takes the version
   * cookies; null: no cookie can be set any more. `visit` is null outside of requests.
   */
  void save(Visit visit, Exchange exchange, Moment moment) {
    if (isPlaceholder) beginIfUsed(exchange);
    if (!isValid || isPlaceholder || isInvalidating) return;
    try {
      List<Snapshot> snapshots = serializer.snapshots(visit, moment);
      boolean isSent = false;
      while (!isSent) isSent = trySave(snapshots, authentication.fields(), visit, exchange);
      if (visit != null && moment == Moment.END) visit.isDone = true;
    } catch (AttributeException error) {
      spoil(visit, moment);
      throw error;
    } catch (MeshUnavailableException error) {
      // The watcher tries again.
      if (moment == Moment.RETRY) throw error;
      spoil(visit, moment);
      owner.onUnsaved(error);
    }
  }

  /** False if it has to be tried again: the login has changed, or a value was too large. */
  private boolean trySave(
      List<Snapshot> snapshots, Authentication.Fields login, Visit visit, Exchange exchange) {
    talking.lock();
    try {
      if (!isValid || isInvalidating) return true;
      if (!authentication.isCurrent(login)) return false;
      SessionContent.Draft draft =
          content.draft(snapshots, ownFields(login), !isSaved, owner.codec()::sign);
      boolean isChanged = !isSaved || !draft.change.isEmpty() || idleMs() != savedIdleMs;
      try {
        if (isChanged || (exchange != null && needsVersionCookie(visit))) send(draft, exchange);
        else content.saved(draft);
      } catch (AttributeException tooLarge) {
        serializer.shrink(draft.written, tooLarge);
        return false;
      }
      if (visit != null) visit.commitsSeen = commits;
      if (exchange != null) visit.isUnshared = false;
      return true;
    } finally {
      talking.unlock();
    }
  }

  private void spoil(Visit visit, Moment moment) {
    isSpoiled = true;
    if (visit != null) visit.hasFailed = true;
    content.undoDue(moment == Moment.RETRY);
  }

  /** Whether the mesh has it, so that its user may have a cookie for it. */
  boolean isShared() {
    return isSaved && !isPlaceholder;
  }

  /** Whether a response that shows this session lets its user see what another server may lack. */
  boolean needsVersionCookie(Visit visit) {
    return visit.isUnshared || visit.commitsSeen != commits;
  }

  /** Whether no request uses it, since so many milliseconds at least. */
  boolean isIdleFor(long ms) {
    return requests.get() == 0 && System.nanoTime() - usedAtNanos >= ms * 1_000_000L;
  }

  /** Whether its time will be over by then, unless it was used elsewhere. */
  boolean isDueIn(long ms) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms) - dueAtNanos >= 0;
  }

  /** Restarts the idle time, if the session still lives. */
  void renew(MeshClient client) {
    if (!isValid || !isShared() || idleMs() == 0) return;
    try {
      client.load(id, version, Collections.emptyMap(), true, null);
      checkIn(idleMs());
    } catch (MeshUnavailableException error) {
      owner.onOutage();
    }
  }

  void checkIn(long ms) {
    dueAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, UNCHECKED_MS_MAX));
  }

  /** Whether the configuration, or Tomcat itself, keeps an attribute on this server. */
  boolean isLocal(String attribute, Object value) {
    return attribute.equals(WEBSOCKETS) || exclude(attribute, value);
  }

  /** The last request has ended. A login or an idle time that could not be saved is undone. */
  void rest() {
    if (!isSpoiled) return;
    talking.lock();
    try {
      if (requests.get() > 0) return;
      isSpoiled = false;
      isDiverged = true;
      version = "";
      lease = null;
    } finally {
      talking.unlock();
    }
  }

  /** Continues under the id that another Tomcat has given it. */
  void moveTo(String otherId) {
    talking.lock();
    try {
      id = otherId;
      isValid = true;
      isSaved = true;
      formerId = null;
      ending = null;
      isReplaced = false;
      newId = null;
      name = null;
      version = "";
      lease = null;
    } finally {
      talking.unlock();
    }
  }

  private void send(SessionContent.Draft draft, Exchange exchange) {
    MeshClient client = owner.client();
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = idleMs();
    options.version = version;
    options.change = draft.change;
    options.versionCookies = exchange == null ? null : exchange.versionCookies();
    if (formerId != null && !isStandIn && isGone(formerId)) return;
    options.lease = replaceLease(exchange);
    MeshClient.Saved saved = client.save(id, mode(), options);
    if ("absent".equals(saved.status)) {
      content.all().forEach(options.change.set::putIfAbsent);
      options.change.set.keySet().removeAll(options.change.removed);
      saved = client.save(id, MeshClient.Mode.RESTORE, options);
    }
    if ("gone".equals(saved.status)) {
      isSpoiled = true;
      vanish(Ending.DESTROYED);
      return;
    }
    content.saved(draft);
    if (!isSaved || options.idleMs != savedIdleMs) {
      checkIn(options.idleMs == 0 ? UNCHECKED_MS_MAX : options.idleMs);
    }
    if (!isSaved || "committed".equals(saved.status)) commits++;
    isSaved = true;
    isStandIn = false;
    setVersion(saved.version);
    lease = options.lease;
    savedIdleMs = options.idleMs;
    owner.onSaved(saved.isDegraded);
    if (formerId != null) {
      Renames.record(client, formerId, id);
      MeshSingleSignOn.onRenamed(this);
      owner.destroy(client, formerId, true);
    }
    formerId = null;
    if (exchange == null) return;
    saved.cookies.forEach((name, value) -> exchange.setVersionCookie(owner, name, value));
  }

  /** Gives up the lease, and returns the one to ask for. Only requests get one. */
  private Leases.Lease replaceLease(Exchange exchange) {
    Leases.Lease previous = lease;
    lease = null;
    return exchange == null ? null : owner.leases().next(previous, exchange.versionCookies());
  }

  private MeshClient.Mode mode() {
    if (isSaved) return MeshClient.Mode.UPDATE;
    return isStandIn && id.equals(cameAs) ? MeshClient.Mode.ADOPT : MeshClient.Mode.CREATE;
  }

  private boolean isUsed() {
    if (isStandIn && (isLookedAt || Authentication.isAsked(this))) return true;
    return getPrincipal() != null || content.hasAttributes();
  }

  /** Makes a session of a placeholder; `exchange` gives its user the cookie, if it still can. */
  private void beginIfUsed(Exchange exchange) {
    talking.lock();
    try {
      if (!isPlaceholder || !(isStandIn || isRenamed) || !isUsed()) return;
      isPlaceholder = false;
      isSaved = false;
      owner.held().add((MeshSession) this);
      // A login ends the id that it came with, whatever is under that elsewhere.
      if (isStandIn && isRenamed) formerId = cameAs;
    } finally {
      talking.unlock();
    }
    if (exchange != null && !isRenamed) exchange.giveCookie(id);
    ((MeshSession) this).announce();
  }

  /** A session whose old id was logged out meanwhile does not live on under a new one. */
  private boolean isGone(String oldId) {
    MeshClient.SaveOptions nothing = new MeshClient.SaveOptions();
    nothing.idleMs = savedIdleMs;
    MeshClient.Saved saved = owner.client().save(oldId, MeshClient.Mode.UPDATE, nothing);
    if (!"gone".equals(saved.status)) return false;
    isSpoiled = true;
    // Another Tomcat may have changed the id first. Nothing is known under this one's new id.
    newId = Renames.newIdOf(owner.client(), oldId);
    vanish(Ending.EXPIRED);
    return true;
  }

  private void take(MeshClient.Loaded loaded) {
    setVersion(loaded.version);
    isReplaced = false;
    checkIn(loaded.idleMs == 0 ? UNCHECKED_MS_MAX : loaded.leftMs);
    long now = System.currentTimeMillis();
    boolean isIdleChanged = idleMs() != savedIdleMs && creationTime != 0 && !isDiverged;
    savedIdleMs = loaded.idleMs;
    if (!isIdleChanged) {
      maxInactiveInterval = loaded.idleMs == 0 ? -1 : (int) Math.max(1, loaded.idleMs / 1000);
      savedIdleMs = idleMs();
    }
    if (loaded.fields != null) {
      authentication.receive(loaded.fields, isDiverged);
      content.rebase(loaded.fields);
      isDiverged = false;
    }
    if (creationTime == 0) creationTime = createdAt(now);
    if (requests.get() > 0) return;
    long touchedAt = loaded.idleMs == 0 ? now : now - Math.max(0, loaded.idleMs - loaded.leftMs);
    lastAccessedTime = Math.max(creationTime, Math.min(now, touchedAt));
    thisAccessedTime = lastAccessedTime;
  }

  private void setVersion(String now) {
    version = now;
    String known = name;
    if (!now.isEmpty() && (known == null || !now.startsWith(known))) name = MeshClient.nameIn(now);
  }

  private long createdAt(long now) {
    byte[] field = content.field(CREATED_AT);
    try {
      return Long.parseLong(
          new String(field == null ? new byte[0] : field, StandardCharsets.UTF_8));
    } catch (NumberFormatException error) {
      return now;
    }
  }

  private Map<String, byte[]> ownFields(Authentication.Fields login) {
    Map<String, byte[]> fields = login.bytes;
    boolean isFirstSave = !isSaved && content.field(CREATED_AT) == null;
    if (isFirstSave) fields.put(Application.VERSION, owner.application().versionField());
    fields.put(CREATED_AT, Long.toString(creationTime).getBytes(StandardCharsets.UTF_8));
    if (formerId != null) {
      fields.put(
          Renames.FORMER_IDS, Renames.withFormerId(content.field(Renames.FORMER_IDS), formerId));
    }
    return fields;
  }

  /** The version of the application that made it, in a parallel deployment. */
  String madeBy() {
    if (!isSaved && content.field(CREATED_AT) == null) return owner.application().version;
    return Application.versionIn(content.field(Application.VERSION));
  }

  long idleMs() {
    return maxInactiveInterval <= 0 ? 0 : maxInactiveInterval * 1000L;
  }

  /** Another server has destroyed it, or its time is over: it is no session any more. */
  private void vanish(Ending how) {
    isValid = false;
    leave(how);
  }

  private void leave(Ending how) {
    if (ending == null) ending = how;
    owner.held().leave((MeshSession) this);
  }
}
