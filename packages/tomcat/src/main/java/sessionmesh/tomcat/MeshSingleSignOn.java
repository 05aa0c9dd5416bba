package sessionmesh.tomcat;

import java.security.Principal;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Manager;
import org.apache.catalina.Realm;
import org.apache.catalina.Session;
import org.apache.catalina.Valve;
import org.apache.catalina.authenticator.SingleSignOn;
import org.apache.catalina.authenticator.SingleSignOnEntry;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.tomcat.util.http.ServerCookies;
import sessionmesh.tomcat.internal.jvm.Unchecked;
import sessionmesh.tomcat.internal.login.SignOn;
import sessionmesh.tomcat.internal.login.SignOnRepository;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.MeshSession;
import sessionmesh.tomcat.internal.users.SignOnIndex;

/**
 * A {@link SingleSignOn} valve that stores its entries in the mesh, so that one login and one
 * logout apply to all applications of a Host, on every Tomcat. Use it in server.xml in place of
 * Tomcat's own valve:
 *
 * <pre>
 *   &lt;Host …&gt;
 *     &lt;Valve className="sessionmesh.tomcat.MeshSingleSignOn"/&gt;
 * </pre>
 *
 * <p>At least one of these applications must have a {@link MeshManager}, through which the valve
 * reaches the sidecar. {@code cookieName} and {@code cookieDomain} work as in Tomcat. With {@code
 * requireReauthentication}, the valve does not start, because passwords are never shared.
 */
public final class MeshSingleSignOn extends SingleSignOn {

  private static final int ID_LENGTH_MAX = 256;

  /**
   * The number of sign-ons whose sessions a user's logout ends immediately. It is limited because
   * the logout waits for the mesh for each. The sessions of further sign-ons end at their next
   * request.
   */
  private static final int IMMEDIATE_LOGOUTS_MAX = 10;

  /** Caches the sign-ons that one request has read, by id. Only the request's thread uses it. */
  private static final class RequestCache {
    final Request request;
    final Map<String, SignOn> signOns = new HashMap<>();

    RequestCache(Request request) {
      this.request = request;
    }
  }

  private final ThreadLocal<RequestCache> requestCache = new ThreadLocal<>();

  /** Creates the valve. Tomcat calls this constructor when it reads server.xml. */
  public MeshSingleSignOn() {
    cache = new MeshEntryMap();
  }

  /** The sign-on that a session has joined; null if there is none. */
  static SignOn signOnOf(Session session, SignOnRepository repository) {
    String id = (String) session.getNote(SignOn.NOTE);
    if (id == null) return null;
    MeshSingleSignOn valve = findFor(session.getManager().getContext());
    return valve == null ? null : valve.read(id, repository);
  }

  /** Returns the valve of the application or of its Host or Engine, or null if there is none. */
  static MeshSingleSignOn findFor(Context context) {
    for (Container at = context; at != null; at = at.getParent()) {
      for (Valve valve : at.getPipeline().getValves()) {
        if (valve instanceof MeshSingleSignOn) return (MeshSingleSignOn) valve;
      }
    }
    return null;
  }

  /** Ends all existing sign-ons of a user. Returns whether all machines have confirmed that. */
  boolean logOut(String user, SignOnRepository repository) {
    SignOnIndex index = repository.index(getContainer());
    // Read the sign-ons first, because they no longer list their sessions after the logout.
    List<SignOn> latest = new ArrayList<>();
    for (String id : index.idsOf(user)) {
      if (latest.size() < IMMEDIATE_LOGOUTS_MAX) latest.add(read(id, repository));
    }
    boolean isConfirmed = index.logOut(user);
    for (SignOn each : latest) each.logOut(null);
    return isConfirmed;
  }

  @Override
  protected void startInternal() throws LifecycleException {
    if (getRequireReauthentication()) {
      throw new LifecycleException(Problem.SM_TOMCAT_SSO_PASSWORD.message());
    }
    try {
      getCookieName();
    } catch (NoSuchMethodError error) {
      throw new LifecycleException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
    super.startInternal();
  }

  @Override
  public void invoke(Request request, Response response) {
    RequestCache outer = requestCache.get();
    requestCache.set(new RequestCache(request));
    try {
      if (request.getContext() != null && resolveSignOn(request)) super.invoke(request, response);
      else getNext().invoke(request, response);
      // The application may have raised its session's timeout. Join again to extend the sign-on's.
      Session session =
          requestCache.get().signOns.isEmpty() ? null : request.getSessionInternal(false);
      SignOn joined =
          session == null ? null : requestCache.get().signOns.get(session.getNote(SignOn.NOTE));
      if (joined == null || !joined.isFound()) return;
      joined.join(session);
      if (session instanceof MeshSession)
        joined.followUser(session, ((MeshSession) session).user().indexField());
    } catch (Exception error) {
      throw Unchecked.rethrow(error);
    } finally {
      requestCache.set(outer);
    }
  }

  /**
   * Returns false if the sign-on that the request's cookie names may be on an unreachable machine.
   * Tomcat's valve must then be skipped, because it would delete the cookie. This method also ends
   * the request's session if its sign-on was logged out.
   */
  private boolean resolveSignOn(Request request) {
    Session session = request.getSessionInternal(false);
    SignOn joined = session == null ? null : read((String) session.getNote(SignOn.NOTE));
    // A logout misses a session that joined during a network partition, or that has another
    // Manager. End such a session now.
    if (joined != null && joined.isLoggedOut()) end(session);
    SignOn signOn = read(signOnIdOf(request));
    if (signOn == null) return true;
    boolean isProvisional =
        session instanceof MeshSession && ((MeshSession) session).isProvisional();
    // Link a provisional session to the cookie's sign-on, so that a logout here ends that too.
    if (isProvisional && (signOn.isFound() || signOn.isUnknown()))
      session.setNote(SignOn.NOTE, signOn.id);
    if (signOn.isUnknown()) Exchange.currentOrCreate().markStale();
    return !signOn.isUnknown();
  }

  @Override
  protected void register(
      String id, Principal user, String authType, String name, String password) {
    SignOnRepository repository = repository();
    if (repository == null) {
      containerLog.error(Problem.SM_TOMCAT_SSO_MANAGER.message());
      return;
    }
    writeForRequest(
        () -> {
          SignOn signOn = repository.create(getContainer(), id, user, authType);
          if (requestCache.get() != null) requestCache.get().signOns.put(id, signOn);
        });
  }

  @Override
  protected boolean update(
      String id, Principal user, String authType, String name, String password) {
    SingleSignOnEntry entry = cache.get(id);
    if (entry == null || entry.getCanReauthenticate()) return false;
    writeForRequest(() -> read(id).setUser(user, authType));
    return true;
  }

  @Override
  protected boolean associate(String id, Session session) {
    SignOn signOn = read(id);
    if (signOn == null || !signOn.isFound()) return false;
    boolean isNew = !id.equals(session.getNote(SignOn.NOTE));
    if (isNew && !(session instanceof MeshSession))
      session.addSessionListener(getSessionListener(id));
    session.setNote(SignOn.NOTE, id);
    Session own = session instanceof MeshSession ? ((MeshSession) session).ofCaller() : session;
    writeForRequest(() -> signOn.join(own));
    return true;
  }

  @Override
  protected void deregister(String id) {
    RequestCache current = requestCache.get();
    Session session = current == null ? null : current.request.getSessionInternal(false);
    boolean hasJoined = session != null && id.equals(session.getNote(SignOn.NOTE));
    SignOn signOn = read(id);
    if (signOn != null) signOn.logOut(hasJoined ? session : null);
    if (hasJoined) end(session);
  }

  /** Always returns false: reauthentication needs the password, which is never shared. */
  @Override
  protected boolean reauthenticate(String id, Realm realm, Request request) {
    return false;
  }

  /** Does nothing, because {@link SignOn#hasLiveSession} removes the sessions that have ended. */
  @Override
  protected void removeSession(String id, Session session) {}

  /**
   * Runs a write to a sign-on through the request's session. While a login waits for this write, as
   * during its save, requests with the old session id get the state from before the login.
   */
  private static void writeForRequest(Runnable write) {
    Session own = Exchange.current() == null ? null : Exchange.current().requestSession();
    if (own instanceof MeshSession) ((MeshSession) own).writeForRequest(write);
    else write.run();
  }

  private static void end(Session session) {
    if (session instanceof MeshSession) ((MeshSession) session).logOut(true);
    else session.expire();
  }

  /** Reads a sign-on. Returns null if {@code id} is null, or no application has a MeshManager. */
  private SignOn read(String id) {
    SignOnRepository repository = id == null ? null : repository();
    return repository == null ? null : read(id, repository);
  }

  private SignOn read(String id, SignOnRepository repository) {
    Map<String, SignOn> cached =
        requestCache.get() == null ? new HashMap<>() : requestCache.get().signOns;
    return cached.computeIfAbsent(id, key -> repository.read(getContainer(), id));
  }

  private SignOnRepository repository() {
    RequestCache current = requestCache.get();
    SignOnRepository own = current == null ? null : findRepositoryIn(current.request.getContext());
    return own != null ? own : findRepositoryIn(getContainer());
  }

  private static SignOnRepository findRepositoryIn(Container container) {
    if (container instanceof Context) {
      Manager manager = ((Context) container).getManager();
      boolean isUsable = manager instanceof MeshManager && container.getState().isAvailable();
      return isUsable ? ((MeshManager) manager).signOns() : null;
    }
    for (Container child : container.findChildren()) {
      SignOnRepository repository = findRepositoryIn(child);
      if (repository != null) return repository;
    }
    return null;
  }

  private String signOnIdOf(Request request) {
    ServerCookies cookies = request.getServerCookies();
    for (int at = 0; at < cookies.getCookieCount(); at++) {
      if (cookies.getCookie(at).getName().equals(getCookieName())) {
        String id = cookies.getCookie(at).getValue().toString();
        return id == null || id.length() > ID_LENGTH_MAX ? null : id;
      }
    }
    return null;
  }

  /** Replaces the map in which Tomcat's valve looks up sign-ons, and reads them from the mesh. */
  private final class MeshEntryMap extends AbstractMap<String, SingleSignOnEntry> {
    @Override
    public SingleSignOnEntry get(Object id) {
      SignOn signOn = containsKey(id) ? read((String) id) : null;
      if (signOn == null || !(hasJoined(signOn) || signOn.hasLiveSession())) return null;
      if (signOn.login().principal == null) return null;
      return new SingleSignOnEntry(signOn.login().principal, signOn.login().authType, null, null);
    }

    @Override
    public boolean containsKey(Object id) {
      SignOn signOn = ((String) id).length() > ID_LENGTH_MAX ? null : read((String) id);
      return signOn != null && signOn.isFound();
    }

    @Override
    public Set<Entry<String, SingleSignOnEntry>> entrySet() {
      return Collections.emptySet();
    }

    private boolean hasJoined(SignOn signOn) {
      Session session =
          requestCache.get() == null ? null : requestCache.get().request.getSessionInternal(false);
      return session != null && signOn.id.equals(session.getNote(SignOn.NOTE));
    }
  }
}
