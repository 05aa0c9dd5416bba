package sessionmesh.boot;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.userdetails.UserDetails;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.internal.session.MeshSession;
import sessionmesh.tomcat.internal.users.Identity;

/**
 * Reads and writes the login state that Spring Security's registries keep in a session. The session
 * can end on another server at any time. Reads of its attributes then return null, and writes are
 * ignored.
 */
record SessionLogin(MeshSession session) {
  private static final String EXPIRED = "sessionmesh.expired";

  /** The session attribute with the time of the application's last {@code refreshLastRequest}. */
  private static final String REFRESHED = "sessionmesh.refreshed";

  /**
   * The minimum time between two writes of REFRESHED. An application may refresh on each request.
   */
  private static final long REFRESH_INTERVAL_MS = 60_000;

  /**
   * The session attribute with the registered principal. The principal is wrapped in an array, so
   * that attribute listeners do not mistake it for a login.
   */
  private static final String PRINCIPAL = "sessionmesh.principal";

  /** Returns the login of the session with this id, or null if the session has ended. */
  static SessionLogin find(MeshManager manager, String id) {
    return manager.peek(id) instanceof MeshSession found ? new SessionLogin(found) : null;
  }

  /** Returns the login of the current request's session, or null if the request has no session. */
  static SessionLogin ofRequest(MeshManager manager) {
    MeshSession requestSession = manager.sessionOfRequest();
    return requestSession == null || !requestSession.isValid()
        ? null
        : new SessionLogin(requestSession);
  }

  /**
   * Returns the name that an Authentication would give this principal, or null if it would fall
   * back to {@code toString}.
   */
  static String nameOf(Object principal) {
    String name;
    if (principal instanceof UserDetails user) name = user.getUsername();
    else if (principal instanceof AuthenticatedPrincipal user) name = user.getName();
    else name = Identity.nameOf(principal);
    return name == null || name.isEmpty() ? null : name;
  }

  /**
   * Records a new login in the session.
   *
   * @param isLimited whether the login came through the SessionRegistry, and so counts towards
   *     {@code maximumSessions}
   */
  void recordLogin(String name, Object principal, boolean isLimited) {
    if (name == null || name.isEmpty()) return;
    session.register(user -> user.register(Identity.of(name, principal), isLimited));
    write(EXPIRED, null);
    write(REFRESHED, null);
    Object[] registered = {principal};
    if (isLimited) write(PRINCIPAL, session.canShare(registered) ? registered : null);
    else if (session.user().isUnlimited()) write(PRINCIPAL, null);
  }

  boolean isLimited() {
    return session.user().isRegistered() && !session.user().isUnlimited();
  }

  boolean isRecorded() {
    return session.user().isIndexed() || isLimited() || isExpired();
  }

  /** Whether this login counts towards the named user's {@code maximumSessions}. */
  boolean countsTowardsLimitOf(String name) {
    if (!session.user().isRegistered()) return belongsTo(name);
    return session.user().isRegisteredAs(name) && !session.user().isUnlimited();
  }

  /**
   * Whether a session that is indexed under this name is that user's own. It is not if another user
   * is only impersonating that user, as with SwitchUserFilter.
   */
  boolean belongsTo(String name) {
    if (session.user().isRegisteredAs(name)) return true;
    String actor = session.user().identity().actor.user;
    return actor == null || actor.equals(name);
  }

  /**
   * Returns the registered principal, and then the principal who is logged in. During an
   * impersonation, the latter is the original user.
   */
  Stream<Object> principals() {
    Authentication current = authenticationIn(Identity.SECURITY_CONTEXT);
    Authentication actor =
        Identity.sourceOf(current) instanceof Authentication source ? source : current;
    Object acting = actor == null ? null : actor.getPrincipal();
    Object registered = read(PRINCIPAL) instanceof Object[] array ? array[0] : null;
    String name = nameOf(registered);
    if (name == null || !session.user().isRegisteredAs(name)) return Stream.ofNullable(acting);
    // If both are the same user, return only the live principal. The registered copy lacks the
    // changes that the application has made in place.
    boolean isSame = registered.getClass().isInstance(acting) && name.equals(nameOf(acting));
    return Stream.concat(Stream.ofNullable(isSame ? null : registered), Stream.ofNullable(acting));
  }

  /**
   * Whether the session holds this very Authentication. A SecurityContextRepository may keep it in
   * any attribute.
   */
  @SuppressWarnings("PMD.CompareObjectsWithEquals") // reason: an equal one may be an older login
  boolean holdsAuthentication(Object user) {
    Authentication defaultAuthentication = authenticationIn(Identity.SECURITY_CONTEXT);
    if (defaultAuthentication != null) return defaultAuthentication == user;
    List<String> names = new ArrayList<>();
    unlessEnded(() -> names.addAll(Collections.list(session.getAttributeNames())));
    return names.stream().anyMatch(name -> authenticationIn(name) == user);
  }

  private Authentication authenticationIn(String attribute) {
    return read(attribute) instanceof SecurityContext context ? context.getAuthentication() : null;
  }

  /** Returns the time of the last refresh, or the time of the login if that is later. */
  long refreshedAtMs() {
    long loginMs = session.user().loginTimeMs();
    return read(REFRESHED) instanceof Long atMs ? Math.max(atMs, loginMs) : loginMs;
  }

  void refresh(long nowMs) {
    boolean isRecent = read(REFRESHED) instanceof Long atMs && nowMs - atMs < REFRESH_INTERVAL_MS;
    if (isRecorded() && !isRecent) write(REFRESHED, nowMs);
  }

  boolean isExpired() {
    return read(EXPIRED) != null;
  }

  /**
   * Expires the login. If a ConcurrentSessionFilter applies, the session is only marked, so that
   * the filter runs the logout handlers and shows {@code expiredUrl}. Otherwise it is invalidated.
   */
  void expire(boolean hasFilter) {
    if (hasFilter && !session.user().isUnlimited()) write(EXPIRED, true);
    else unlessEnded(session::invalidate);
  }

  private Object read(String attribute) {
    try {
      return session.getAttribute(attribute);
    } catch (IllegalStateException error) {
      if (session.isValid()) throw error;
      return null;
    }
  }

  private void write(String attribute, Object value) {
    unlessEnded(() -> session.setAttribute(attribute, value));
  }

  private void unlessEnded(Runnable change) {
    try {
      change.run();
    } catch (IllegalStateException error) {
      if (session.isValid()) throw error;
    }
  }
}
