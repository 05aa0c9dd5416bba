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

/** What a session holds for Spring Security's registries. It can end elsewhere at any moment. */
record SessionLogin(MeshSession session) {
  private static final String EXPIRED = "sessionmesh.expired";

  /** When the application last called `refreshLastRequest`. */
  private static final String REFRESHED = "sessionmesh.refreshed";

  /** An application may call that in each request, and each note of it is a write. */
  private static final long REFRESH_STEP_MS = 60_000;

  /** The registered principal. It is in an array, so that listeners do not take it for a login. */
  private static final String PRINCIPAL = "sessionmesh.principal";

  /** Null if the session has ended. */
  static SessionLogin find(MeshManager manager, String id) {
    return manager.peek(id) instanceof MeshSession found ? new SessionLogin(found) : null;
  }

  /** Null if this thread's request has no session. */
  static SessionLogin ofRequest(MeshManager manager) {
    MeshSession own = manager.sessionOfRequest();
    return own == null || !own.isValid() ? null : new SessionLogin(own);
  }

  /** The name that an Authentication gives its principal; null if that is only `toString`. */
  static String nameOf(Object principal) {
    String name;
    if (principal instanceof UserDetails user) name = user.getUsername();
    else if (principal instanceof AuthenticatedPrincipal user) name = user.getName();
    else name = Identity.nameOf(principal);
    return name == null || name.isEmpty() ? null : name;
  }

  /** `isLimited`: whether it is the SessionRegistry that was told. */
  void begin(String name, Object principal, boolean isLimited) {
    if (name == null || name.isEmpty()) return;
    session.register(user -> user.register(Identity.of(name, principal), isLimited));
    write(EXPIRED, null);
    write(REFRESHED, null);
    Object[] kept = {principal};
    if (isLimited) write(PRINCIPAL, session.canShare(kept) ? kept : null);
    else if (session.user().isUnlimited()) write(PRINCIPAL, null);
  }

  boolean isLimited() {
    return session.user().isRegistered() && !session.user().isUnlimited();
  }

  boolean isKnown() {
    return session.user().isIndexed() || isLimited() || isExpired();
  }

  /** Whether it takes one of the places that `maximumSessions` gives a user. */
  boolean countsFor(String name) {
    if (!session.user().isRegistered()) return belongsTo(name);
    return session.user().isRegisteredAs(name) && !session.user().isUnlimited();
  }

  /** For a session that the index has under this name: false if another user only acts as that. */
  boolean belongsTo(String name) {
    if (session.user().isRegisteredAs(name)) return true;
    String actor = session.user().identity().actor.user;
    return actor == null || actor.equals(name);
  }

  /** The registered principal, and then the acting one. */
  Stream<Object> principals() {
    Authentication current = authenticationIn(Identity.SECURITY_CONTEXT);
    Authentication actor =
        Identity.sourceOf(current) instanceof Authentication source ? source : current;
    Object acting = actor == null ? null : actor.getPrincipal();
    Object kept = read(PRINCIPAL) instanceof Object[] array ? array[0] : null;
    String name = nameOf(kept);
    if (name == null || !session.user().isRegisteredAs(name)) return Stream.ofNullable(acting);
    // The copy lacks what the application has changed in place.
    boolean isSame = kept.getClass().isInstance(acting) && name.equals(nameOf(acting));
    return Stream.concat(Stream.ofNullable(isSame ? null : kept), Stream.ofNullable(acting));
  }

  /** Whether this is its Authentication. A repository may keep that in any attribute. */
  @SuppressWarnings("PMD.CompareObjectsWithEquals") // reason: an equal one is of an earlier login
  boolean holds(Object user) {
    Authentication usual = authenticationIn(Identity.SECURITY_CONTEXT);
    if (usual != null) return usual == user;
    List<String> names = new ArrayList<>();
    unlessEnded(() -> names.addAll(Collections.list(session.getAttributeNames())));
    return names.stream().anyMatch(name -> authenticationIn(name) == user);
  }

  private Authentication authenticationIn(String attribute) {
    return read(attribute) instanceof SecurityContext context ? context.getAuthentication() : null;
  }

  /** The time of the login, until it is refreshed. */
  long refreshedAtMs() {
    long loginMs = session.user().loginTimeMs();
    return read(REFRESHED) instanceof Long atMs ? Math.max(atMs, loginMs) : loginMs;
  }

  void refresh(long nowMs) {
    boolean isRecent = read(REFRESHED) instanceof Long atMs && nowMs - atMs < REFRESH_STEP_MS;
    if (isKnown() && !isRecent) write(REFRESHED, nowMs);
  }

  boolean isExpired() {
    return read(EXPIRED) != null;
  }

  /** A filter runs the logout handlers and shows `expiredUrl`, so the end is left to it. */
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
