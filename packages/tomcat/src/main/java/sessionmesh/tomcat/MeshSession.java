package sessionmesh.tomcat;

import java.security.Principal;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;
import sessionmesh.tomcat.Serializer.Moment;

/**
 * A session as the requests of this Tomcat share it: attributes are read from the mesh when a
 * request first asks, and what has changed is saved before a response leaves.
 *
 * <p>It is Tomcat's own session in all that listeners and applications see. Used while no request
 * is under way (by a WebSocket, say), each call reads or saves for itself. It never expires here:
 * the mesh says when it has.
 */
final class MeshSession extends SyncedSession {
  private static final long serialVersionUID = 1L;
  private static final Log LOG = LogFactory.getLog(MeshSession.class);
  private static final long LONG_REQUEST_MS = 1_000;

  /** The sidecar keeps a session up to this fraction of its idle time longer. */
  private static final int STEPS_PER_IDLE_TIME = 20;

  /** The id that listeners on this Tomcat last heard it give up. */
  private transient volatile String previousId;

  /** Whether listeners on this Tomcat have heard it begin. */
  private final transient AtomicBoolean isAnnounced = new AtomicBoolean();

  MeshSession(MeshManager manager) {
    super(manager);
  }

  /** One that the mesh may know by this id. */
  static MeshSession of(MeshManager manager, String id) {
    MeshSession session = new MeshSession(manager);
    session.id = id;
    session.isValid = true;
    session.isNew = false;
    session.isSaved = true;
    return session;
  }

  /**
   * An empty one, for an id under which nothing can be kept now. It is not saved, unless a login
   * gives it an id of its own.
   */
  static MeshSession placeholder(MeshManager manager, String id) {
    MeshSession session = of(manager, id);
    session.cameAs = id;
    session.setCreationTime(System.currentTimeMillis());
    session.maxInactiveInterval = manager.getContext().getSessionTimeout() * 60;
    session.isPlaceholder = true;
    return session;
  }

  /**
   * A new one for a request that came with the id `cameAs`, under which one may live on an
   * unreachable machine. It is saved once it is used; under the same id it merges with the other
   * one.
   */
  static MeshSession standIn(MeshManager manager, String cameAs, String id) {
    MeshSession session = placeholder(manager, id);
    session.cameAs = cameAs;
    session.isStandIn = true;
    session.isNew = true;
    return session;
  }

  /**
   * The application looks at it. That begins a stand-in, as listeners hear: Tomcat itself looks for
   * the session of every request.
   */
  private void look() {
    if (!isStandIn || isLookedAt) return;
    isLookedAt = true;
    tellNew();
    // Jars of 0.6 would not find defaults, and `sealed` says that none of them runs.
    if (id.equals(cameAs) && owner.client().isSealing()) serializer.noteDefaults();
  }

  @Override
  public void tellNew() {
    if (isAnnounced.compareAndSet(false, true)) super.tellNew();
  }

  /**
   * Tells this Tomcat's listeners of a session that began elsewhere, once. They will set it up as a
   * new one, so what they do to it stays aside.
   */
  void announce() {
    if (isAnnounced.get()) return;
    Map<String, Object> values = new HashMap<>();
    callListeners(() -> map.aside(values, this::tellNew));
    map.keepLocal(values);
    // These were bound, and stand for the real values of their names.
    values.forEach(
        (name, value) -> {
          if (Activation.binds(value)) bindings.onSet(name, value);
        });
    bindings.settle();
  }

  boolean isAnnounced() {
    return isAnnounced.get();
  }

  private boolean isOutsideOfRequests() {
    if (requests.get() > 0 || !isSaved || !isValid || isInvalidating) return false;
    // A listener that is called while the session is read or saved must not start that again.
    return !Errands.isInside() && !map.isAside();
  }

  private void refreshOutside() {
    if (!isOutsideOfRequests()) return;
    Exchange exchange = Exchange.current();
    if (exchange != null && exchange.listed(owner) != null) return;
    if (refresh(null, owner.client()) == Verdict.FOUND) return;
    String before = id;
    owner.held().settle(this, owner.client());
    if (!id.equals(before)) refreshOutside();
  }

  private void saveOutside() {
    if (isOutsideOfRequests()) save(null, null, Moment.COMPLETE);
  }

  @Override
  public void access() {
    Exchange exchange = Exchange.current();
    requests.incrementAndGet();
    if (exchange != null) content.enter(exchange.run(this));
    super.access();
  }

  @Override
  public void endAccess() {
    super.endAccess();
    long tookMs = (System.nanoTime() - usedAtNanos) / 1_000_000L;
    usedAtNanos = System.nanoTime();
    try {
      endVisits(1);
      if (!isSaved && !isSpoiled && requests.get() == 1) save(null, null, Moment.END);
      // The idle time begins when a request ends, which matters only after a long one.
      if (tookMs > Math.max(LONG_REQUEST_MS, idleMs() / STEPS_PER_IDLE_TIME)) renew(owner.client());
    } catch (RuntimeException error) {
      owner.onLostChange(error);
    } finally {
      if (requests.decrementAndGet() == 0) endLastAccess();
    }
  }

  /**
   * Tomcat does not say which request ends, but has recycled it by now. `own`: how many of the
   * counted requests are the caller's.
   */
  private void endVisits(int own) {
    List<Visit> visits = content.visits();
    boolean isLast = requests.get() == own;
    for (Visit each : visits) {
      try {
        if (isLast || each.isOver.getAsBoolean()) endVisit(each);
      } catch (RuntimeException error) {
        owner.onLostChange(error);
      }
    }
  }

  private void endVisit(Visit visit) {
    try {
      // What is left now came after the response.
      if (!visit.isDone && !visit.hasFailed) save(visit, null, Moment.END);
    } finally {
      // Requests that end together can each leave the packing of a listener to the other.
      if (content.leave(visit)) save(null, null, Moment.RETRY);
    }
  }

  private void endLastAccess() {
    endVisits(0);
    boolean hasFailed = isSpoiled;
    rest();
    // The user has no cookie for an id that was not saved.
    boolean isUnreachable = isPlaceholder || (hasFailed && (!isSaved || formerId != null));
    if (!isUnreachable || !owner.held().forget(this)) return;
    if (formerId == null && !isPlaceholder) end();
    else unbindLocal();
  }

  @Override
  public void setId(String newId, boolean notify) {
    talking.lock();
    try {
      changeId(newId);
    } finally {
      talking.unlock();
    }
    if (notify) tellNew();
  }

  private void changeId(String newId) {
    boolean isChange = id != null && !newId.equals(id);
    if (isChange && isPlaceholder) {
      isRenamed = true;
    } else if (isChange && isSaved) {
      formerId = id;
      isSaved = false;
      version = "";
      name = null;
    }
    if (isChange) previousId = id;
    super.setId(newId, false);
  }

  @Override
  public void setMaxInactiveInterval(int seconds) {
    if (map.isAside()) return;
    super.setMaxInactiveInterval(seconds);
    content.noteOtherChange();
    saveOutside();
  }

  @Override
  public void setPrincipal(Principal principal) {
    super.setPrincipal(principal);
    content.noteOtherChange();
  }

  @Override
  public boolean isNew() {
    look();
    return super.isNew();
  }

  @Override
  public boolean isValid() {
    return isValid;
  }

  @Override
  public void invalidate() {
    if (!isValidInternal()) super.invalidate();
    if (map.isAside()) return;
    look();
    // Its id may have changed since the application put it aside.
    refreshOutside();
    logOut(true);
  }

  /** For the Manager application, JMX and Tomcat's valves. */
  @Override
  public void expire(boolean notify) {
    // A FORM login expires a session that lacks its notes, which may only be beyond a network cut.
    Exchange exchange = Exchange.current();
    if (isPlaceholder || (exchange != null && exchange.seesStale(this))) return;
    logOut(notify);
  }

  /** Ends the session on all Tomcats. */
  void logOut(boolean notify) {
    MeshSession held = isPlaceholder ? null : owner.held().get(id);
    // Of two copies, the one that this Tomcat's requests use calls the listeners.
    if (held != null && held != this && isValid && !isInvalidating) {
      held.logOut(notify);
      isValid = false;
      return;
    }
    talking.lock();
    try {
      if (!isValid || isInvalidating) return;
      MeshSingleSignOn.onLogout(this);
      if (formerId != null) owner.destroy(owner.client(), formerId, false);
      // Also where nothing is known of it here: it may live on the other side of a cut.
      if (cameAs != null) owner.destroy(owner.client(), cameAs, false);
      if (isShared() && !id.equals(cameAs)) owner.destroy(owner.client(), id, false);
      isInvalidating = true;
      owner.held().forget(this);
    } catch (MeshUnavailableException error) {
      owner.onOutage();
      // A logout that was not done must not look like one, whatever `onError` says.
      Exchange exchange = Exchange.current();
      if (exchange != null) exchange.fail(error);
      throw error;
    } finally {
      talking.unlock();
    }
    tellEnd(notify);
  }

  private void tellEnd(boolean notify) {
    if (notify) announce();
    // Objects are activated while the session is still valid.
    keys();
    super.expire(notify);
  }

  /** Tells this Tomcat's listeners that the session has expired, or was logged out elsewhere. */
  void end() {
    if (isReplaced) {
      // It lives on under an id that this Tomcat cannot find.
      unbindLocal();
      isValid = false;
      return;
    }
    talking.lock();
    try {
      if (isInvalidating) return;
      isInvalidating = true;
      // Listeners may read its attributes.
      isValid = true;
    } finally {
      talking.unlock();
    }
    if (ending == Ending.EXPIRED) {
      // Tomcat's SingleSignOn tells an expiry from a logout by the idle time.
      long idleSince = System.currentTimeMillis() - maxInactiveInterval * 1000L;
      lastAccessedTime = Math.min(lastAccessedTime, idleSince);
      thisAccessedTime = lastAccessedTime;
    }
    callListeners(() -> tellEnd(true));
    // The command line logs out one session, and knows nothing of its sign-on.
    if (ending == Ending.DESTROYED) MeshSingleSignOn.onLogout(this);
  }

  /** Tells this Tomcat's listeners of a change of the id on another Tomcat. */
  void tellMoved(String oldId) {
    if (oldId.equals(previousId)) return;
    previousId = oldId;
    callListeners(() -> tellChangedSessionId(id, oldId, true, true));
  }

  /** Takes the place of this Tomcat's copy under an earlier id, where that copy cannot move. */
  void succeed(MeshSession former) {
    if (former.isAnnounced.get()) isAnnounced.set(true);
    bindings.takeOver(former.bindings);
    for (Attribute each : former.content.takeLocal()) content.addLocal(each.name, each.value);
  }

  /** This Tomcat drops its copy. Attributes that exist nowhere else can release what they hold. */
  void unbindLocal() {
    content.takeLocal().forEach(bindings::dropLocal);
  }

  /** Calls the listeners of setAttribute, without changing the session. */
  void tellBound(String name, Object value) {
    if (!isValidInternal()) return;
    Map<String, Object> values = new HashMap<>(Collections.singletonMap(name, null));
    callListeners(() -> map.aside(values, () -> super.setAttribute(name, value, true)));
  }

  /** The same for removeAttribute. */
  void tellUnbound(String name, Object value) {
    Map<String, Object> values = new HashMap<>(Collections.singletonMap(name, value));
    callListeners(() -> map.aside(values, () -> super.removeAttributeInternal(name, true)));
  }

  private void callListeners(Runnable call) {
    ClassLoader outer = Application.useLoader(owner.application().loader);
    try {
      call.run();
    } catch (RuntimeException | LinkageError error) {
      LOG.error(MeshManager.LISTENER_FAILED, error);
    } finally {
      Application.useLoader(outer);
    }
  }

  @Override
  public Object getAttribute(String name) {
    look();
    refreshOutside();
    return super.getAttribute(name);
  }

  @Override
  public Enumeration<String> getAttributeNames() {
    look();
    refreshOutside();
    return super.getAttributeNames();
  }

  @Override
  public void setAttribute(String name, Object value, boolean notify) {
    if (name != null && value != null && isValidInternal()) {
      look();
      owner.check(name, value, isLocal(name, value));
    }
    super.setAttribute(name, value, notify);
    if (value != null) saveOutside();
  }

  @Override
  protected void removeAttributeInternal(String name, boolean notify) {
    super.removeAttributeInternal(name, notify);
    saveOutside();
  }
}
