package sessionmesh.tomcat;

import java.util.Enumeration;

/**
 * A session as the requests of this Tomcat share it: attributes are read from the mesh when a request
 * first asks, and what has changed is saved before a response leaves.
 *
 * It is Tomcat's own session in all that listeners and applications see. Used while no request is under
 * way (by a WebSocket, say), each call reads or saves for itself. It never expires here: the mesh says
 * when it has.
 */
final class MeshSession extends SyncedSession {
  private static final long serialVersionUID = 1L;

  private transient String activating;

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
   * An empty one, for an id under which nothing can be kept now. It is not saved, unless a login gives
   * it an id of its own.
   */
  static MeshSession placeholder(MeshManager manager, String id) {
    MeshSession session = of(manager, id);
    session.cameAs = id;
    session.setCreationTime(System.currentTimeMillis());
    session.setMaxInactiveInterval(manager.getContext().getSessionTimeout() * 60);
    session.isPlaceholder = true;
    return session;
  }

  /**
   * A new one for a request that came with the id `cameAs`, under which one may live on an unreachable
   * machine. It is saved once it is used; under the same id it merges with the other one.
   */
  static MeshSession standIn(MeshManager manager, String cameAs, String id) {
    MeshSession session = placeholder(manager, id);
    session.cameAs = cameAs;
    session.isStandIn = true;
    session.isNew = true;
    return session;
  }

  /**
   * The application looks at it. That begins a stand-in, as listeners hear: Tomcat itself looks for the
   * session of every request.
   */
  private void look() {
    if (!isStandIn || isLookedAt) return;
    isLookedAt = true;
    tellNew();
  }

  private boolean isOutsideOfRequests() {
    return isSaved && isValid && !isInvalidating && requests.get() == 0;
  }

  private void refreshOutside() {
    if (isOutsideOfRequests()) refresh(null);
  }

  private void saveOutside() {
    if (isOutsideOfRequests()) save(null, null);
  }

  @Override
  public void access() {
    Exchange exchange = Exchange.current();
    if (exchange != null) exchange.view(this);
    requests.incrementAndGet();
    super.access();
  }

  @Override
  public void endAccess() {
    super.endAccess();
    usedAtNanos = System.nanoTime();
    try {
      // What is left now came after the response; other requests under way will save it as theirs.
      boolean isLeft = quietAccesses != content.accesses() || !isSaved;
      if (isLeft && !isSpoiled && requests.get() == 1) save(null, null);
    } catch (RuntimeException error) {
      owner.onLostChange(error);
    } finally {
      content.leave();
      if (requests.decrementAndGet() == 0) rest();
    }
  }

  private void rest() {
    try {
      // Requests that end together can each leave an attribute to the other.
      if (content.hasDeferred() && !isSpoiled) save(null, null);
    } catch (RuntimeException error) {
      owner.onLostChange(error);
    }
    content.rest();
    if (isSpoiled || !isShared()) owner.forget(this);
  }

  @Override
  public void setId(String newId, boolean notify) {
    boolean isChange = id != null && !newId.equals(id);
    if (isChange && isPlaceholder) {
      isRenamed = true;
    } else if (isChange && isSaved) {
      formerId = id;
      isSaved = false;
      version = "";
    }
    super.setId(newId, notify);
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
    look();
    talking.lock();
    try {
      if (formerId != null) owner.client().destroy(formerId, false);
      // Also where nothing is known of it here: it may live on the other side of a cut.
      if (cameAs != null) owner.client().destroy(cameAs, false);
      if (isShared() && !id.equals(cameAs)) owner.client().destroy(id, false);
      isInvalidating = true;
    } catch (MeshUnavailableException error) {
      // A logout that was not done must not look like one, whatever `onError` says.
      Exchange exchange = Exchange.current();
      if (exchange != null) exchange.fail(error);
      throw error;
    } finally {
      talking.unlock();
    }
    super.invalidate();
  }

  /** Destroys only as part of invalidate(); any other call frees this server's copy. */
  @Override
  public void expire(boolean notify) {
    if (isInvalidating) {
      super.expire(notify);
      return;
    }
    owner.forget(this);
  }

  @Override
  public Object getAttribute(String name) {
    look();
    refreshOutside();
    if (!isValidInternal() || name == null) return super.getAttribute(name);
    return content.handOut(name);
  }

  @Override
  public Enumeration<String> getAttributeNames() {
    look();
    refreshOutside();
    // Or another request would take a name away between the two, to read its new value when asked.
    synchronized (content) {
      content.readAll();
      return super.getAttributeNames();
    }
  }

  @Override
  public void setAttribute(String name, Object value, boolean notify) {
    if (name == null || value == null || !isValidInternal()) {
      super.setAttribute(name, value, notify);
      return;
    }
    look();
    owner.check(name, value, exclude(name, value));
    content.read(name);
    content.changing(name);
    try {
      super.setAttribute(name, value, notify);
    } finally {
      content.changed(name);
    }
    saveOutside();
  }

  @Override
  protected void removeAttributeInternal(String name, boolean notify) {
    if (name == null || isInvalidating) {
      super.removeAttributeInternal(name, notify);
      return;
    }
    content.read(name);
    content.changing(name);
    try {
      super.removeAttributeInternal(name, notify);
    } finally {
      content.changed(name);
    }
    saveOutside();
  }

  @Override
  protected String[] keys() {
    if (activating != null && Thread.holdsLock(content)) return new String[] {activating};
    synchronized (content) {
      content.readAll();
      return super.keys();
    }
  }

  /** Tells an attribute that it has come from elsewhere, if it wants to know. */
  @Override
  void onRead(String name) {
    if (attributes.get(name).getClass().getClassLoader() == null) return;
    activating = name;
    try {
      activate();
    } finally {
      activating = null;
    }
  }
}
