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
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.web.authentication.session.ConcurrentSessionControlAuthenticationStrategy;
import org.springframework.util.function.SingletonSupplier;
import sessionmesh.tomcat.MeshManager;

/**
 * A SessionRegistry that lists a user's sessions on all servers.
 *
 * <p>It falls back to Spring's in-memory registry for sessions that another Manager keeps, and for
 * principals without a name, because the mesh cannot index those.
 */
final class MeshSessionRegistry extends SessionRegistryImpl {
  private final EmbeddedTomcat tomcat;
  private final SingletonSupplier<Boolean> isUsedByFilter;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * Creates the registry.
   *
   * @param isUsedByFilter tests whether a ConcurrentSessionFilter uses a registry. That filter logs
   *     out sessions that are marked as expired, and refreshes the others on each request
   */
  MeshSessionRegistry(EmbeddedTomcat tomcat, Predicate<SessionRegistry> isUsedByFilter) {
    this.tomcat = tomcat;
    this.isUsedByFilter = SingletonSupplier.of(() -> isUsedByFilter.test(this));
  }

  @Override
  public void registerNewSession(String id, Object principal) {
    if (isIndexed(principal)) {
      SessionLogin login = SessionLogin.find(tomcat.manager(), id);
      if (login != null) login.recordLogin(SessionLogin.nameOf(principal), principal, true);
      return;
    }
    if (tomcat.manager() != null && !hasWarned.getAndSet(true)) {
      Problem.SM_BOOT_PRINCIPAL.warn(principal.getClass().getName());
    }
    super.registerNewSession(id, principal);
  }

  @Override
  public List<SessionInformation> getAllSessions(Object principal, boolean includesExpired) {
    tomcat.checkIsWebApplication();
    if (!isIndexed(principal)) return super.getAllSessions(principal, includesExpired);
    List<SessionInformation> found = new ArrayList<>();
    String name = SessionLogin.nameOf(principal);
    List<String> ids = new ArrayList<>(tomcat.manager().users().sessionsOf(name).ids());
    // Put the oldest login first. Recently used sessions can have the same last-request time, and
    // in a tie maximumSessions expires the first.
    Collections.reverse(ids);
    Set<SessionLogin> logins = new LinkedHashSet<>();
    for (String id : ids) logins.add(SessionLogin.find(tomcat.manager(), id));
    // Add the current request's login, which is not saved yet when a success handler calls this.
    SessionLogin requestLogin = SessionLogin.ofRequest(tomcat.manager());
    if (requestLogin != null && requestLogin.isLimited() && requestLogin.countsTowardsLimitOf(name))
      logins.add(requestLogin);
    for (SessionLogin login : logins) {
      if (login == null || !login.belongsTo(name)) continue;
      if (!login.countsTowardsLimitOf(name) && isCalledByConcurrencyControl()) continue;
      SessionInformation each = new MeshSessionInformation(login, name);
      if (includesExpired || !each.isExpired()) found.add(each);
    }
    return found;
  }

  /**
   * Whether the caller is Spring's check of {@code maximumSessions}. That check must count only the
   * logins that are subject to the limit, while an application that logs a user out needs all. Both
   * call {@code getAllSessions} with the same arguments, so only the stack tells them apart.
   */
  private static boolean isCalledByConcurrencyControl() {
    Class<?> strategyClass = ConcurrentSessionControlAuthenticationStrategy.class;
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(
            frames ->
                frames.anyMatch(each -> strategyClass.isAssignableFrom(each.getDeclaringClass())));
  }

  /** Reads every session, because the index of users has only hashes of their names. */
  @Override
  public List<Object> getAllPrincipals() {
    tomcat.checkIsWebApplication();
    List<Object> all = new ArrayList<>(super.getAllPrincipals());
    MeshManager manager = tomcat.manager();
    if (manager == null) return all;
    Map<String, Object> byName = new LinkedHashMap<>();
    for (String id : manager.currentSessionIds()) {
      SessionLogin login = SessionLogin.find(manager, id);
      if (login != null) addPrincipals(login, byName);
    }
    SessionLogin requestLogin = SessionLogin.ofRequest(manager);
    if (requestLogin != null && requestLogin.isLimited()) addPrincipals(requestLogin, byName);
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
    tomcat.checkIsWebApplication();
    SessionInformation local = super.getSessionInformation(id);
    if (local != null || tomcat.manager() == null) return local;
    SessionLogin login = SessionLogin.find(tomcat.manager(), id);
    if (login == null) return null;
    // Return null for the request's own session until its login is recorded. Code that logs a user
    // in often registers the session only if this method returns null.
    boolean isRequestLogin = login.equals(SessionLogin.ofRequest(tomcat.manager()));
    return isRequestLogin && !login.isRecorded() ? null : new MeshSessionInformation(login, "");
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

  /**
   * The SessionInformation of a session in the mesh. It reads the principal lazily, because Spring
   * asks for an instance on each request.
   */
  private final class MeshSessionInformation extends SessionInformation {
    private final SessionLogin login;
    private Object principal;

    /**
     * Creates the information for one login.
     *
     * @param name the user whose sessions are being listed, or empty for a lookup by id
     */
    MeshSessionInformation(SessionLogin login, String name) {
      super(
          name,
          login.session().getIdInternal(),
          new Date(login.session().getThisAccessedTimeInternal()));
      this.login = login;
      if (login.isExpired()) markExpired();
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

    /**
     * With a ConcurrentSessionFilter, returns the session's last access, which spares a write on
     * each request. Without one, returns the time of the login or of the last {@code
     * refreshLastRequest}.
     */
    @Override
    public Date getLastRequest() {
      return isUsedByFilter.obtain() ? super.getLastRequest() : new Date(login.refreshedAtMs());
    }

    @Override
    public void refreshLastRequest() {
      if (isUsedByFilter.obtain()) super.refreshLastRequest();
      else login.refresh(System.currentTimeMillis());
    }

    @Override
    public void expireNow() {
      markExpired();
      login.expire(isUsedByFilter.obtain());
    }

    private void markExpired() {
      // Read the principal now, because applications ask for it after the session has ended.
      principal = getPrincipal();
      super.expireNow();
    }
  }
}
