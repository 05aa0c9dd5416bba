package sessionmesh.tomcat.internal.users;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.catalina.Session;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.UserCommands;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/**
 * Keeps a session's {@link IndexEntry} and {@link Registration} consistent with its login.
 *
 * <p>Both are written in the same save as the login, so none of the three is stored without the
 * others. Only a new login gets a new login time. Otherwise the session could escape a logout by
 * user name that has not reached this machine yet.
 */
public final class SessionUser {
  private static final Registration PROGRAMMATIC_LOGIN = new Registration(UserHashes.NONE, false);

  private final UserIndex index;
  private final Session session;
  private final SessionContent content;
  private final Function<String, Object> attributes;
  private final Warnings warnings;

  private final AtomicReference<Registration> unsaved = new AtomicReference<>();

  /** The registration that the current save writes. Guarded by the session's save lock. */
  private Registration beingSaved;

  /** The result of {@link #storedLogin} when {@link #repairIndex} last verified the fields. */
  private volatile Object[] lastVerifiedLogin;

  public SessionUser(
      UserIndex index,
      Session session,
      SessionContent content,
      Function<String, Object> attributes,
      Warnings warnings) {
    this.index = index;
    this.session = session;
    this.content = content;
    this.attributes = attributes;
    this.warnings = warnings;
  }

  /** Records a login for the next save. Spring may report the same login twice. */
  public void register(Identity identity, boolean isLimited) {
    UserHashes names = index.hashesOf(identity);
    Registration earlier = registration();
    // A second factor or a re-entered password continues the earlier login: keep its details.
    boolean continuesLogin =
        earlier != null && (unsaved.get() != null || earlier.matchesUser(names));
    unsaved.set(
        continuesLogin
            ? new Registration(
                names.withFallbackAliases(earlier.names), isLimited || earlier.isLimited)
            : new Registration(names, isLimited));
    content.markMetadataChanged();
  }

  /**
   * Records only the OpenID aliases of a login, and not its user, because Spring Security may still
   * reject the login.
   */
  public void link(Identity identity) {
    Registration earlier = registration();
    if (earlier == null) earlier = PROGRAMMATIC_LOGIN;
    UserHashes names = new UserHashes(earlier.names.user, index.hashesOf(identity).aliases);
    if (names.aliases.isEmpty()) return;
    unsaved.set(new Registration(names, earlier.isLimited));
    content.markMetadataChanged();
  }

  /** Whether the session has a {@link Registration}. Some stored logins have none. */
  public boolean isRegistered() {
    return registration() != null;
  }

  public boolean isRegisteredAs(String user) {
    Registration login = registration();
    return login != null && login.names.primaryHash().equals(index.hashOf(user));
  }

  /** Whether the session's login is known not to count for {@code maximumSessions}. */
  public boolean isUnlimited() {
    Registration login = registration();
    return login != null && !login.isLimited;
  }

  /** Returns when the user logged in, or the session's creation time if no login is recorded. */
  public long loginTimeMs() {
    if (unsaved.get() != null) return System.currentTimeMillis();
    Registration login = storedRegistration();
    long sinceMs =
        login != null && login.loginTimeMs > 0 ? login.loginTimeMs : storedEntry().loginTimeMs;
    return sinceMs > 0 ? sinceMs : session.getCreationTimeInternal();
  }

  public boolean isIndexed() {
    return !storedEntry().names.isEmpty();
  }

  /** Whether this attribute names the session's user. */
  public boolean isLoginAttribute(String name) {
    return index.loginFields.contains(SessionContent.fieldOf(name));
  }

  /** Whether a remember-me cookie logged this user in. The caller must hold no lock. */
  public boolean isRememberedAs(String user) {
    return user.equals(identity().user) && Identity.isRemembered(attributes);
  }

  public boolean isIndexedAs(String user) {
    return storedEntry().names.contains(index.hashOf(user));
  }

  /** Returns the session's user. Runs application code, so the caller must hold no lock. */
  public Identity identity() {
    try {
      return Identity.of(attributes, index.userAttribute, session.getPrincipal());
    } catch (RuntimeException | LinkageError error) {
      warnings.warnOnce(Problem.SM_TOMCAT_USER_UNKNOWN, error);
      index.evidence.onUnreadableUser();
      return Identity.NOBODY;
    }
  }

  /**
   * Whether saving {@code change} may log a user in or out, and so needs {@link #addIndexFields}.
   */
  public boolean isAffectedBy(Change change) {
    noteAttributes();
    return unsaved.get() != null || changesUser(change);
  }

  private void noteAttributes() {
    if (!index.evidence.hasSeenAttribute() && !content.names(null).isEmpty())
      index.evidence.onAttribute();
  }

  /** Returns the stored index entry, or null if the session has none. */
  public byte[] indexField() {
    return content.field(UnsealedFields.USER);
  }

  /** Updates the registration in a session's {@code fields} for a new session id. */
  public static void updateForNewId(Map<String, byte[]> fields, String newId) {
    Registration login = Registration.parse(fields.get(Registration.FIELD));
    if (login != null)
      fields.put(Registration.FIELD, login.withIdHash(UserIndex.hashOfId(newId)).bytes());
  }

  /**
   * Removes the indexed user's login from {@code fields}, unless {@code laterFields} has the same
   * user. Returns whether it was removed.
   */
  public boolean removeUserUnlessIn(Map<String, byte[]> laterFields, Map<String, byte[]> fields) {
    List<String> names = IndexEntry.parse(fields.get(UnsealedFields.USER)).names;
    List<String> laterNames = IndexEntry.parse(laterFields.get(UnsealedFields.USER)).names;
    if (names.isEmpty() || !Collections.disjoint(names, laterNames)) return false;
    index.loginFields.forEach(fields::remove);
    fields.remove(UnsealedFields.USER);
    fields.remove(Registration.FIELD);
    return true;
  }

  private boolean changesUser(Change change) {
    for (String field : index.loginFields) {
      byte[] bytes = change.set.get(field);
      if (bytes != null && !Arrays.equals(bytes, content.field(field))) return true;
      if (change.removed.contains(field)) return true;
    }
    return false;
  }

  /** Adds the updated index entry and registration to a change that affects the login. */
  public void addIndexFields(Change change, Identity identity) {
    beingSaved = unsaved.get();
    Registration stored = storedRegistration();
    if (beingSaved != null) {
      update(
          change,
          beingSaved.withLoginTime(index.commands.loginTimeMs(beingSaved.names.all)),
          identity,
          false);
    } else if (changesUser(change)) {
      boolean isFirstLogin =
          stored == null && identity.user != null && storedEntry().names.isEmpty();
      boolean setsSecurityContext =
          change.set.containsKey(SessionContent.fieldOf(Identity.SECURITY_CONTEXT));
      update(
          change,
          isFirstLogin && setsSecurityContext ? PROGRAMMATIC_LOGIN : stored,
          identity,
          false);
    }
  }

  public void onSaved() {
    unsaved.compareAndSet(beingSaved, null);
  }

  /** Discards the unsaved registration, when a login that could not be saved is rolled back. */
  public void onRolledBack() {
    unsaved.set(null);
  }

  /**
   * Indexes a login that is stored without its index, or that predates the {@code userAttribute}
   * option. The caller must hold no lock.
   *
   * @param write saves the index fields; that ends the session if its user was logged out by name
   *     after the session began
   * @return whether fields were written
   */
  public boolean repairIndex(boolean hasRequests, Consumer<Change> write) {
    Object[] login = storedLogin();
    if (Arrays.equals(login, lastVerifiedLogin) || unsaved.get() != null) return false;
    boolean isIndexed = isIndexed();
    if (isIndexed) index.evidence.onLogin();
    noteAttributes();
    // Running requests may still see the previous user, so leave an existing entry alone.
    if (hasRequests && isIndexed) return false;
    boolean isStored = index.loginFields.stream().anyMatch(field -> content.field(field) != null);
    Identity identity = isStored ? identity() : Identity.NOBODY;
    Change change = new Change();
    // Keep an existing entry if no user is found: another release may be able to read the user.
    if (identity.user != null || !isIndexed) {
      Registration stored = storedRegistration();
      boolean isOutdated =
          stored != null && stored.isOutdated(hashedId(), index.hashesOf(identity.actor));
      update(change, isOutdated ? null : stored, identity, true);
    }
    // Give up if a request changed the login while it was being read.
    if (!Arrays.equals(login, storedLogin()) || unsaved.get() != null) return false;
    if (!change.isEmpty() && !tryWrite(change, write)) return false;
    lastVerifiedLogin = login;
    return !change.isEmpty();
  }

  /**
   * Adds the registration and the index entry to {@code change}, if they differ from the stored
   * ones.
   *
   * @param isBackfill whether the login was saved earlier, so that it must not be dated now
   */
  private void update(Change change, Registration before, Identity identity, boolean isBackfill) {
    UserHashes actor = index.hashesOf(identity.actor);
    UserHashes current = index.hashesOf(identity);
    Registration login = before == null ? null : before.withIdHash(hashedId()).withActor(actor);
    // Do not delete a registration that this Tomcat cannot decrypt: another may have the key.
    if (login != null || storedRegistration() != null) {
      putIfChanged(change, Registration.FIELD, login == null ? null : login.bytes());
    }

    boolean hasRegisteredNames = login != null && !login.names.all.isEmpty();
    List<String> names =
        IndexEntry.namesOf(hasRegisteredNames ? login.names : actor, actor, current);
    if (!names.isEmpty()) index.evidence.onLogin();
    IndexEntry stored = storedEntry();
    long sinceMs;
    if (names.isEmpty()) sinceMs = 0;
    else if (hasRegisteredNames) sinceMs = indexTimeOf(login.loginTimeMs, login.names.all, names);
    else if (stored.names.contains(actor.primaryHash())
        || stored.names.contains(current.primaryHash())) {
      sinceMs = indexTimeOf(stored.loginTimeMs, actor.user, names);
    } else
      sinceMs = isBackfill ? session.getCreationTimeInternal() : index.commands.loginTimeMs(names);
    if (!names.isEmpty() || !stored.names.isEmpty())
      putIfChanged(change, UnsealedFields.USER, new IndexEntry(sinceMs, names).bytes());
  }

  /**
   * Returns the time for the index entry: the login time, or a new one if any of {@code names}
   * beyond the user's own has been logged out since the login. For example, an administrator who
   * logs a customer out and then switches to that customer must not be ended by that logout.
   */
  private long indexTimeOf(long loginMs, List<String> ownNames, List<String> names) {
    List<String> extraNames = new ArrayList<>(names);
    extraNames.removeAll(ownNames);
    if (extraNames.isEmpty()) return loginMs;
    IndexEntry stored = storedEntry();
    if (stored.names.equals(names)) return Math.max(loginMs, stored.loginTimeMs);
    // If the stored entry has lost the user's own names, then a logout of that user may have
    // missed this session. Keep the old time then, so that the logout takes effect.
    boolean hasMissedLogout =
        !stored.names.containsAll(ownNames)
            && index.commands.loginTimeForAddedNamesMs(ownNames, loginMs) != loginMs;
    return hasMissedLogout ? loginMs : index.commands.loginTimeForAddedNamesMs(extraNames, loginMs);
  }

  /**
   * Writes the index fields. If the sidecar refuses them or the session is full, this logs a
   * warning and returns false instead of failing the request. The next request tries again.
   */
  private boolean tryWrite(Change change, Consumer<Change> write) {
    try {
      write.accept(change);
      return true;
    } catch (MeshUnavailableException error) {
      if (!UserCommands.isErrorReply(error)) throw error;
      warnings.warnOnce(Problem.SM_TOMCAT_USER_UNLISTED, error.getCause());
    } catch (AttributeException error) {
      warnings.warnOnce(Problem.SM_TOMCAT_USER_UNLISTED, "the session is full");
    }
    return false;
  }

  /**
   * Returns a fingerprint of the stored login, to detect changes. Its byte arrays are compared by
   * identity, which works because a stored array is replaced only when its field changes. It has
   * the index entry's time but not its names, so that two Tomcats with different settings do not
   * keep overwriting each other's entry.
   */
  private Object[] storedLogin() {
    int count = index.loginFields.size();
    Object[] login = new Object[count + 2];
    for (int at = 0; at < count; at++) login[at] = content.field(index.loginFields.get(at));
    login[count] = storedEntry().loginTimeMs;
    login[count + 1] = session.getIdInternal();
    return login;
  }

  private IndexEntry storedEntry() {
    return IndexEntry.parse(content.field(UnsealedFields.USER));
  }

  private Registration storedRegistration() {
    return Registration.parse(content.field(Registration.FIELD));
  }

  private Registration registration() {
    Registration latest = unsaved.get();
    return latest == null ? storedRegistration() : latest;
  }

  private String hashedId() {
    return UserIndex.hashOfId(session.getIdInternal());
  }

  private void putIfChanged(Change change, String field, byte[] bytes) {
    if (!Arrays.equals(bytes, content.field(field))) change.put(field, bytes);
  }
}
