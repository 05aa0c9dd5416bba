package sessionmesh.tomcat;

import java.io.Serializable;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.Session;
import org.apache.catalina.Valve;
import org.apache.catalina.session.StandardSession;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * Keeps a web application's sessions in the mesh, through the sidecar on this machine.
 *
 * <pre>
 *   &lt;Context&gt;
 *     &lt;Manager className="sessionmesh.tomcat.MeshManager" allow="*" keyFile="conf/session.key"/&gt;
 *   &lt;/Context&gt;
 * </pre>
 *
 * Its setters are the options, described in docs/reference/TOMCAT-MANAGER.md.
 */
public final class MeshManager extends ManagerOptions {
  private static final Log LOG = LogFactory.getLog(MeshManager.class);

  static final String UNSUPPORTED = Problem.SM_TOMCAT_UNSUPPORTED.message();
  static final String CHANGE_LOST = Problem.SM_TOMCAT_CHANGE_LOST.message();
  static final String LISTENER_FAILED = Problem.SM_TOMCAT_LISTENER.message();
  private static final int ID_LENGTH_MAX = 256;

  /** How many different warnings are logged. Names of attributes may come from users. */
  private static final int WARNINGS_MAX = 1_000;

  private final AtomicLong saves = new AtomicLong();
  private final AtomicLong degradedSaves = new AtomicLong();
  private final AtomicLong outages = new AtomicLong();
  private final AtomicLong lostChanges = new AtomicLong();
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();
  private final HeldSessions held = new HeldSessions(this);
  private Application app;
  private boolean isLenient;
  private RespPool pool;
  private RespPool watcherPool;
  private SessionWatcher watcher;
  private Leases leases;
  private MeshClient client;
  private MeshClient impatient;
  private AttributeCodec codec;
  private AttributeCodec principalCodec;
  private Sealer sealer;
  private LoginSigner loginSigner;
  private boolean acceptsUnsigned;
  private Errands errands;

  /** For context.xml, or to embed. */
  public MeshManager() {
    sessions = new ClusterSessions(this);
  }

  @Override
  public String getName() {
    return "MeshManager";
  }

  @Override
  public void setContext(Context context) {
    super.setContext(context);
    if (context == null) return;
    for (Valve each : context.getPipeline().getValves()) {
      if (each instanceof MeshValve) return;
    }
    context.getPipeline().addValve(new MeshValve());
  }

  @Override
  protected void startInternal() throws LifecycleException {
    if (SessionIds.isDefault(getSessionIdGenerator())) setSessionIdGenerator(new SessionIds(this));
    client = null;
    super.startInternal();
    checkOptions();
    String secret = readPassword();
    List<String> keys = readKeys();
    try {
      Exchange.hookField();
      EntryValve.install(getEngine());
    } catch (ReflectiveOperationException error) {
      throw new LifecycleException(UNSUPPORTED, error);
    }
    app = new Application(getContext(), application);
    ClassAllowList allowed = new ClassAllowList(allow, allowWebappClasses);
    if (allowed.hasStar && keys.isEmpty()) LOG.error(Problem.SM_TOMCAT_NO_KEY.message(app.name));
    codec = new AttributeCodec(allowed, keys, app.name, app.loader);
    principalCodec = codec.forPrincipals(app.name);
    sealer = new Sealer(keys, isSealed);
    loginSigner = new LoginSigner(keys);
    // The roles of a privileged application, such as Tomcat's Manager, may deploy code.
    acceptsUnsigned = !isSealed && !getContext().getPrivileged();
    errands = new Errands("session-mesh serializer " + app.name);
    // A line for all applications also reaches those that were never meant to be clustered.
    isLenient = !getContext().getDistributable() && (allowed.hasStar || !app.namesManager());
    connect(secret);
    setState(LifecycleState.STARTING);
  }

  private void connect(String secret) {
    InetSocketAddress address = new InetSocketAddress(host, port);
    String prefix = keyPrefix + ":" + app.name + ":";
    pool = new RespPool(address, secret, new int[] {connectTimeoutMs, timeoutMs, reconnectMs});
    watcherPool = new RespPool(address, secret, new int[] {connectTimeoutMs, timeoutMs, 0});
    leases = new Leases(address, secret, isLeasing);
    client = new MeshClient(pool, prefix, sealer);
    impatient = new MeshClient(watcherPool, prefix, sealer);
    watcher = new SessionWatcher(this, impatient);
    watcher.start();
    Readiness.watch(getContext(), drainMs, () -> !isFailing() || isSidecarReady());
  }

  @Override
  protected void stopInternal() throws LifecycleException {
    setState(LifecycleState.STOPPING);
    // Tomcat also stops a manager that has failed to start.
    if (client != null) {
      watcher.stop();
      held.clear();
      pool.close();
      watcherPool.close();
      leases.close();
      errands.close();
    }
    super.stopInternal();
  }

  /** Nothing to do: what this server held, the mesh holds. */
  @Override
  public void load() {}

  /** Nothing to do: what was acknowledged is in the mesh. */
  @Override
  public void unload() {}

  @Override
  public Session findSession(String id) {
    // Tomcat also asks the managers of applications that are stopped.
    if (Exchange.isPeeking() || !isId(id) || client == null) return null;
    Exchange exchange = Exchange.begin();
    if (exchange != null && exchange.hasFound(this, id)) {
      MeshSession known = exchange.found(this, id);
      return known == null || !known.isValid() ? null : known;
    }
    MeshSession session;
    try {
      session = find(id, exchange);
    } catch (MeshUnavailableException error) {
      onOutage();
      session = withoutMesh(id, exchange, error);
    }
    // Before any valve, Tomcat asks each version of the application whether the user is its own.
    if (exchange == null) return session != null && app.serves(session) ? session : null;
    exchange.remember(this, id, session);
    return session;
  }

  @Override
  public Session createSession(String requestedId) {
    // Tomcat proposes an id that another application on this host knows; never one that was
    // destroyed.
    boolean isFree = requestedId != null && isAbsent(requestedId);
    MeshSession session = (MeshSession) super.createSession(isFree ? requestedId : null);
    held.trim(localSessionsMax);
    Exchange exchange = Exchange.begin();
    if (exchange != null) exchange.remember(this, session.getIdInternal(), session);
    return session;
  }

  /**
   * Tomcat changes the id when it shows the page to log in with. A user whose session may live
   * elsewhere would lose it by that: the id changes only after the login.
   */
  @Override
  public String rotateSessionId(Session session) {
    MeshSession own = (MeshSession) session;
    boolean isKept = own.isPlaceholder && own.isStandIn && Authentication.isAsked(own);
    return isKept ? own.getIdInternal() : super.rotateSessionId(session);
  }

  @Override
  public void add(Session session) {
    held.put((MeshSession) session);
    noteCount(held.all().size());
  }

  @Override
  public void remove(Session session, boolean update) {
    held.forget((MeshSession) session);
    super.remove(session, update);
  }

  /** Nothing to do: the watcher learns from the mesh what has expired. */
  @Override
  public void processExpires() {}

  @Override
  protected StandardSession getNewSession() {
    return new MeshSession(this);
  }

  private MeshSession find(String id, Exchange exchange) {
    while (true) {
      MeshSession session = held.get(id);
      boolean isFirst = session == null;
      if (isFirst) session = MeshSession.of(this, id);
      SyncedSession.Verdict verdict =
          isFirst ? loadFirst(session, exchange) : session.refresh(exchange, client);
      // It has moved, or another copy has taken its place.
      if (verdict == null || !id.equals(session.getIdInternal())) continue;
      if (verdict == SyncedSession.Verdict.FOUND) return session;
      if (isFirst || verdict != SyncedSession.Verdict.NONE) return missing(id, verdict, exchange);
      // Listeners hear of the end before the user begins another session.
      held.forget(session);
      held.settle(session, client);
    }
  }

  /** Loads a session that this Tomcat does not hold. Null if it holds another copy by now. */
  private SyncedSession.Verdict loadFirst(MeshSession session, Exchange exchange) {
    SyncedSession.Verdict verdict = session.refresh(exchange, client);
    if (verdict != SyncedSession.Verdict.FOUND) return verdict;
    // Listeners of a version that is only asked, or is being reloaded, hear nothing.
    if (!getState().isAvailable() || (exchange == null && !app.serves(session))) return verdict;
    MeshSession kept = held.admit(session);
    held.trim(localSessionsMax);
    return kept == session ? verdict : null;
  }

  /** What a request gets that came with an id under which nothing was found. */
  private MeshSession missing(String id, SyncedSession.Verdict verdict, Exchange exchange) {
    if (verdict == SyncedSession.Verdict.NONE) return null;
    // Before any valve, Tomcat only asks which of several ids is meant: one that is found, if any
    // is.
    if (exchange == null) return null;
    if (verdict == SyncedSession.Verdict.CLOSED) return placeholder(id, exchange);
    exchange.markUnknown();
    boolean isForeign = verdict == SyncedSession.Verdict.FOREIGN;
    return MeshSession.standIn(this, id, isForeign ? generateSessionId() : id);
  }

  private MeshSession withoutMesh(String id, Exchange exchange, MeshUnavailableException error) {
    // Before any valve, Tomcat only asks which of several ids, or of several versions, is meant.
    if (exchange == null) return held.get(id);
    if (isFailing()) exchange.fail(error);
    if (isFailing() && exchange.isInApplication()) throw error;
    return placeholder(id, exchange);
  }

  private MeshSession placeholder(String id, Exchange exchange) {
    exchange.markUnknown();
    return MeshSession.placeholder(this, id);
  }

  private boolean isAbsent(String id) {
    return "absent".equals(client.load(id, "", Collections.emptyMap(), false, null).status);
  }

  /**
   * In a key, a colon ends the name of the application, which a cookie must not be able to extend.
   */
  boolean isId(String id) {
    if (id == null || id.length() > ID_LENGTH_MAX) return false;
    boolean hasColon = id.indexOf(':') >= 0 && SessionIds.withoutRoute(id).contains(":");
    return !(hasColon && sessionIdGenerator instanceof SessionIds);
  }

  void noteCount(int count) {
    if (count > getMaxActive()) setMaxActive(count);
  }

  Application application() {
    return app;
  }

  HeldSessions held() {
    return held;
  }

  ClusterSessions cluster() {
    return (ClusterSessions) sessions;
  }

  Errands errands() {
    return errands;
  }

  LoginSigner loginSigner() {
    return loginSigner;
  }

  boolean acceptsUnsigned() {
    return acceptsUnsigned;
  }

  Leases leases() {
    return leases;
  }

  MeshClient client() {
    return client;
  }

  AttributeCodec codec() {
    return codec;
  }

  AttributeCodec principalCodec() {
    return principalCodec;
  }

  /** Whether an attribute that cannot be replicated stays on this server, instead of failing. */
  boolean keepsLocal(boolean isNotAllowed) {
    return unserializable == null ? isLenient && !isNotAllowed : "skip".equals(unserializable);
  }

  boolean isFailing() {
    return "fail".equals(onError);
  }

  /** Logs a problem once for each first value, such as the name of an attribute. */
  void warnOnce(Problem problem, Object... values) {
    if (warnings.size() >= WARNINGS_MAX || !warnings.add(problem.name() + values[0])) return;
    LOG.warn(problem.message(values));
  }

  /**
   * Refuses at once, where the application can be shown the line, what could not be saved later.
   */
  void check(String name, Object value, boolean isLocal) {
    if (isLocal) return;
    String type = value.getClass().getName();
    if (!(value instanceof Serializable)) {
      if (keepsLocal(false)) return;
      throw new AttributeException(Problem.SM_TOMCAT_NOT_SERIALIZABLE.message(name, type), null);
    }
    if (codec.allows(value) || keepsLocal(true)) return;
    throw new AttributeException(Problem.SM_TOMCAT_NOT_ALLOWED.message(name, type), null);
  }

  void onSaved(boolean isDegraded) {
    saves.incrementAndGet();
    if (isDegraded) degradedSaves.incrementAndGet();
  }

  /** Ends a key for good. A logout counts as a save. */
  void destroy(MeshClient keys, String id, boolean isRegenerated) {
    onSaved(keys.destroy(id, isRegenerated));
  }

  void onOutage() {
    outages.incrementAndGet();
  }

  /** A save that was not acknowledged: an error, or a change that may be lost, as is configured. */
  void onUnsaved(MeshUnavailableException error) {
    onOutage();
    if (isFailing()) throw error;
    onLostChange(error);
  }

  void onLostChange(RuntimeException error) {
    lostChanges.incrementAndGet();
    LOG.error(CHANGE_LOST, error);
  }

  /** Asks the sidecar whether it serves, without waiting for one that restarts. */
  public boolean isSidecarReady() {
    return impatient != null && impatient.isReady();
  }

  /** Saves and logouts that were acknowledged, since the start. */
  public long getSaves() {
    return saves.get();
  }

  /** Of these, how many by fewer peers than the sidecar is to wait for. */
  public long getDegradedSaves() {
    return degradedSaves.get();
  }

  /** Calls that the sidecar did not answer as it should. */
  public long getOutages() {
    return outages.get();
  }

  /** Changes that could not be saved although their response had begun or was let go. */
  public long getLostChanges() {
    return lostChanges.get();
  }
}
