package sessionmesh.boot;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.catalina.Session;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.web.authentication.session.ConcurrentSessionControlAuthenticationStrategy;
import org.springframework.util.function.SingletonSupplier;
import sessionmesh.tomcat.MeshManager;

/**
 * Spring Security's list of a user's sessions, on all servers.
 *
 * <p>It is Spring's default registry for what the mesh cannot index: sessions that another manager
 * keeps, and principals without a name.
 */
final class MeshSessionRegistry extends SessionRegistryImpl {
  private final EmbeddedTomcat tomcat;
  private final SingletonSupplier<Boolean> isEnforced;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * `isEnforced`: whether Spring's filter uses a registry. It logs out the sessions that are called
   * expired, and refreshes the others with each request.
   */
  MeshSessionRegistry(EmbeddedTomcat tomcat, Predicate<SessionRegistry> isEnforced) {
    this.tomcat = tomcat;
    this.isEnforced = SingletonSupplier.of(() -> isEnforced.test(this));
  }

  @Override
  public void registerNewSession(String id, Object principal) {
    if (isIndexed(principal)) {
      SessionLogin login = SessionLogin.find(tomcat.manager(), id);
      if (login != null) login.begin(SessionLogin.nameOf(principal), principal, true);
      return;
    }
    if (tomcat.manager() != null && !hasWarned.getAndSet(true)) {
      Problem.SM_BOOT_PRINCIPAL.warn(principal.getClass().getName());
    }
    super.registerNewSession(id, principal);
  }

  @Override
  public List<SessionInformation> getAllSessions(Object principal, boolean includesExpired) {
    tomcat.checkReach();
    if (!isIndexed(principal)) return super.getAllSessions(principal, includesExpired);
    List<SessionInformation> found = new ArrayList<>();
    String name = SessionLogin.nameOf(principal);
    List<String> ids = new ArrayList<>(tomcat.manager().users().sessionsOf(name).ids());
    // Recent uses all count as now. Of those `maximumSessions` ends the first: the oldest login.
    Collections.reverse(ids);
    Set<SessionLogin> logins = new LinkedHashSet<>();
    for (String id : ids) logins.add(SessionLogin.find(tomcat.manager(), id));
    // A success handler asks before its login is saved.
    SessionLogin own = SessionLogin.ofRequest(tomcat.manager());
    if (own != null && own.isLimited() && own.countsFor(name)) logins.add(own);
    for (SessionLogin login : logins) {
      if (login == null || !login.belongsTo(name)) continue;
      if (!login.countsFor(name) && isCounting()) continue;
      SessionInformation each = new Shared(login, name);
      if (includesExpired || !each.isExpired()) found.add(each);
    }
    return found;
  }

  /**
   * `maximumSessions` counts what was registered, but an application that logs a user out must find
   * the other logins too. Both call one method with the same arguments.
   */
  private static boolean isCounting() {
    Class<?> counter = ConcurrentSessionControlAuthenticationStrategy.class;
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames -> frames.anyMatch(each -> counter.isAssignableFrom(each.getDeclaringClass())));
  }

  /** The index has only hashes, so this reads every session. */
  @Override
  public List<Object> getAllPrincipals() {
    tomcat.checkReach();
    List<Object> all = new ArrayList<>(super.getAllPrincipals());
    MeshManager manager = tomcat.manager();
    if (manager == null) return all;
    Map<String, Object> byName = new LinkedHashMap<>();
    for (Session listed : manager.findSessions()) {
      SessionLogin login = SessionLogin.find(manager, listed.getIdInternal());
      if (login != null) addPrincipals(login, byName);
    }
    SessionLogin own = SessionLogin.ofRequest(manager);
    if (own != null && own.isLimited()) addPrincipals(own, byName);
    all.addAll(byName.values());
    return all;
  }

  private void addPrincipals(SessionLogin login, Map<String, Object> byName) {
    for (Object each : login.principals().filter(this::isIndexed).toList()) {
      byName.putIfAbsent(SessionLogin.nameOf(each), each);
    }
  }

  @Override
  public SessionInformation getSessionInformation(String id) {
    tomcat.checkReach();
    SessionInformation local = super.getSessionInformation(id);
    if (local != null || tomcat.manager() == null) return local;
    SessionLogin login = SessionLogin.find(tomcat.manager(), id);
    if (login == null) return null;
    // A login by code often registers its session only if that is unknown.
    boolean isOwn = login.equals(SessionLogin.ofRequest(tomcat.manager()));
    return isOwn && !login.isKnown() ? null : new Shared(login, "");
  }

  @Override
  public void refreshLastRequest(String id) {
    SessionInformation found = getSessionInformation(id);
    if (found != null) found.refreshLastRequest();
  }

  @Override
  public void removeSessionInformation(String id) {
    if (super.getSessionInformation(id) != null) super.removeSessionInformation(id);
  }

  private boolean isIndexed(Object principal) {
    return tomcat.manager() != null && SessionLogin.nameOf(principal) != null;
  }

  /** Spring asks for one in each request, so the principal is read only when it is needed. */
  private final class Shared extends SessionInformation {
    private final SessionLogin login;
    private Object principal;

    /** `name` is the user in whose list it is, or empty. */
    Shared(SessionLogin login, String name) {
      super(
          name,
          login.session().getIdInternal(),
          new Date(login.session().getThisAccessedTimeInternal()));
      this.login = login;
      if (login.isExpired()) noteExpired();
    }

    @Override
    public Object getPrincipal() {
      if (principal != null) return principal;
      Object name = super.getPrincipal();
      List<Object> all = login.principals().toList();
      principal =
          all.stream()
              .filter(each -> name.equals(SessionLogin.nameOf(each)))
              .findFirst()
              .orElse(all.isEmpty() ? name : all.get(0));
      return principal;
    }

    /** What Spring's filter would note is the session's last access, which costs no write. */
    @Override
    public Date getLastRequest() {
      return isEnforced.obtain() ? super.getLastRequest() : new Date(login.refreshedAtMs());
    }

    @Override
    public void refreshLastRequest() {
      if (isEnforced.obtain()) super.refreshLastRequest();
      else login.refresh(System.currentTimeMillis());
    }

    @Override
    public void expireNow() {
      noteExpired();
      login.expire(isEnforced.obtain());
    }

    private void noteExpired() {
      // Applications ask for the principal after the session has ended.
      principal = getPrincipal();
      super.expireNow();
    }
  }
}
