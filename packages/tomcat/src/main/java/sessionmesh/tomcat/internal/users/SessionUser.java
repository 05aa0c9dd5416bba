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
 * Keeps a session's {@link IndexEntry} and {@link Registration} in step with its login.
 *
 * <p>They are saved together with the login, so none can be lost without the others. Only a new
 * login gets a new time, or the session would escape a logout that this machine has yet to hear of.
 */
public final class SessionUser {
  private static final Registration BY_CODE = new Registration(UserHashes.NONE, false);

  private final UserIndex index;
  private final Session session;
  private final SessionContent content;
  private final Function<String, Object> attributes;
  private final Warnings warnings;

  private final AtomicReference<Registration> unsaved = new AtomicReference<>();

  /** The one that the save under way has. Saves of a session take turns. */
  private Registration saving;

  /** What {@link #storedLogin} returned when the fields were last found right. */
  private volatile Object[] checked;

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

  /** Notes a login for the next save. Spring may tell of one login twice. */
  public void register(Identity identity, boolean isLimited) {
    UserHashes names = index.namesOf(identity);
    Registration earlier = registration();
    // A second factor, or a password that is asked again, continues the login.
    boolean continues = earlier != null && (unsaved.get() != null || earlier.knows(names));
    unsaved.set(
        continues
            ? new Registration(names.orAliasesOf(earlier.names), isLimited || earlier.isLimited)
            : new Registration(names, isLimited));
    content.noteOtherChange();
  }

  /** Notes only what an OpenID provider calls a login, because Spring may still refuse it. */
  public void link(Identity identity) {
    Registration earlier = registration();
    if (earlier == null) earlier = BY_CODE;
    UserHashes names = new UserHashes(earlier.names.user, index.namesOf(identity).aliases);
    if (names.aliases.isEmpty()) return;
    unsaved.set(new Registration(names, earlier.isLimited));
    content.noteOtherChange();
  }

  /** False for a login that an older jar has made. */
  public boolean isRegistered() {
    return registration() != null;
  }

  public boolean isRegisteredAs(String user) {
    Registration login = registration();
    return login != null && login.names.word().equals(index.nameOf(user));
  }

  /** Whether its login is known to have bypassed `maximumSessions`. */
  public boolean isUnlimited() {
    Registration login = registration();
    return login != null && !login.isLimited;
  }

  /** When its user logged in; for a session without one, when it began. */
  public long loginTimeMs() {
    if (unsaved.get() != null) return System.currentTimeMillis();
    Registration login = storedRegistration();
    long sinceMs = login != null && login.sinceMs > 0 ? login.sinceMs : storedEntry().sinceMs;
    return sinceMs > 0 ? sinceMs : session.getCreationTimeInternal();
  }

  public boolean isIndexed() {
    return !storedEntry().names.isEmpty();
  }

  /** Whether a remember-me cookie has logged this user in. Hold no lock. */
  public boolean isRememberedAs(String user) {
    return user.equals(identity().user) && Identity.isRemembered(attributes);
  }

  public boolean isIndexedAs(String user) {
    return storedEntry().names.contains(index.nameOf(user));
  }

  /** It runs the application's code, so hold no lock. */
  public Identity identity() {
    try {
      return Identity.of(attributes, index.userAttribute, session.getPrincipal());
    } catch (RuntimeException | LinkageError error) {
      warnings.once(Problem.SM_TOMCAT_USER_UNKNOWN, error);
      return Identity.NOBODY;
    }
  }

  /** Whether a change may log somebody in or out. */
  public boolean isAffectedBy(Change change) {
    return unsaved.get() != null || changesUser(change);
  }

  /** Takes the registration in a session's fields to a new id. */
  public static void move(Map<String, byte[]> fields, String newId) {
    Registration login = Registration.in(fields.get(Registration.FIELD));
    if (login != null)
      fields.put(Registration.FIELD, login.under(UserIndex.hashOfId(newId)).bytes());
  }

  /** Removes the user from `fields`, unless `later` has that user too. Returns whether it did. */
  public boolean dropUnlessIn(Map<String, byte[]> later, Map<String, byte[]> fields) {
    List<String> names = IndexEntry.in(fields.get(UnsealedFields.USER)).names;
    List<String> laterNames = IndexEntry.in(later.get(UnsealedFields.USER)).names;
    if (names.isEmpty() || !Collections.disjoint(names, laterNames)) return false;
    index.sources.forEach(fields::remove);
    fields.remove(UnsealedFields.USER);
    fields.remove(Registration.FIELD);
    return true;
  }

  private boolean changesUser(Change change) {
    for (String field : index.sources) {
      byte[] bytes = change.set.get(field);
      if (bytes != null && !Arrays.equals(bytes, content.field(field))) return true;
      if (change.removed.contains(field)) return true;
    }
    return false;
  }

  /** Adds to such a change the fields that it outdates. */
  public void addTo(Change change, Identity identity) {
    saving = unsaved.get();
    Registration stored = storedRegistration();
    if (saving != null) {
      update(change, saving.dated(index.commands.loginTimeMs(saving.names.all)), identity, false);
    } else if (changesUser(change)) {
      boolean isFirst = stored == null && identity.user != null && storedEntry().names.isEmpty();
      boolean isSprings = change.set.containsKey(SessionContent.fieldOf(Identity.SECURITY_CONTEXT));
      update(change, isFirst && isSprings ? BY_CODE : stored, identity, false);
    }
  }

  public void onSaved() {
    unsaved.compareAndSet(saving, null);
  }

  /** A save has failed, and its login is undone. */
  public void onUndone() {
    unsaved.set(null);
  }

  /**
   * Indexes a login that an older jar has made or changed, or one from before `userAttribute` was
   * set. Returns whether it has called `write`, which ends the session if its user was logged out
   * since it began. Hold no lock.
   */
  public boolean catchUp(boolean hasRequests, Consumer<Change> write) {
    Object[] login = storedLogin();
    if (Arrays.equals(login, checked) || unsaved.get() != null) return false;
    boolean isIndexed = isIndexed();
    // Requests under way can still see the previous user.
    if (hasRequests && isIndexed) return false;
    boolean isStored = index.sources.stream().anyMatch(field -> content.field(field) != null);
    Identity identity = isStored ? identity() : Identity.NOBODY;
    Change change = new Change();
    // Another release may be able to read a user that this one cannot.
    if (identity.user != null || !isIndexed) {
      Registration stored = storedRegistration();
      boolean isOutdated =
          stored != null && stored.isOutdated(hashedId(), index.namesOf(identity.actor));
      update(change, isOutdated ? null : stored, identity, true);
    }
    // A request may have begun, and changed the login, while it was read.
    if (!Arrays.equals(login, storedLogin()) || unsaved.get() != null) return false;
    if (!change.isEmpty() && !tryWrite(change, write)) return false;
    checked = login;
    return !change.isEmpty();
  }

  /** `isLate`: the identity was saved some time ago. */
  private void update(Change change, Registration before, Identity identity, boolean isLate) {
    UserHashes actor = index.namesOf(identity.actor);
    UserHashes current = index.namesOf(identity);
    Registration login = before == null ? null : before.under(hashedId()).usedBy(actor);
    // One that is sealed with an unknown key is left to the Tomcats that can read it.
    if (login != null || storedRegistration() != null) {
      put(change, Registration.FIELD, login == null ? null : login.bytes());
    }

    boolean isNamed = login != null && !login.names.all.isEmpty();
    List<String> names = IndexEntry.namesOf(isNamed ? login.names : actor, actor, current);
    IndexEntry stored = storedEntry();
    long sinceMs;
    if (names.isEmpty()) sinceMs = 0;
    else if (isNamed) sinceMs = timeOf(login.sinceMs, login.names.all, names);
    else if (stored.names.contains(actor.word()) || stored.names.contains(current.word())) {
      sinceMs = timeOf(stored.sinceMs, actor.user, names);
    } else sinceMs = isLate ? session.getCreationTimeInternal() : index.commands.loginTimeMs(names);
    if (!names.isEmpty() || !stored.names.isEmpty())
      put(change, UnsealedFields.USER, new IndexEntry(sinceMs, names).bytes());
  }

  /**
   * The time of the login, unless one of its further names was logged out since. An administrator
   * may log a customer out, and then switch to that customer.
   */
  private long timeOf(long loginMs, List<String> own, List<String> names) {
    List<String> further = new ArrayList<>(names);
    further.removeAll(own);
    if (further.isEmpty()) return loginMs;
    IndexEntry stored = storedEntry();
    if (stored.names.equals(names)) return Math.max(loginMs, stored.sinceMs);
    // While an older jar had dropped its own names, a logout may have missed it.
    boolean wasMissed =
        !stored.names.containsAll(own) && index.commands.keptTimeMs(own, loginMs) != loginMs;
    return wasMissed ? loginMs : index.commands.keptTimeMs(further, loginMs);
  }

  /** A full node or session fails no request for this. The next one tries again. */
  private boolean tryWrite(Change change, Consumer<Change> write) {
    try {
      write.accept(change);
      return true;
    } catch (MeshUnavailableException error) {
      if (!UserCommands.isRefusal(error)) throw error;
      warnings.once(Problem.SM_TOMCAT_USER_UNLISTED, error.getCause());
    } catch (AttributeException error) {
      warnings.once(Problem.SM_TOMCAT_USER_UNLISTED, "the session is full");
    }
    return false;
  }

  /**
   * Stored bytes keep their identity until they change. Of the entry only its time counts, so that
   * two Tomcats with different settings do not keep correcting each other.
   */
  private Object[] storedLogin() {
    int count = index.sources.size();
    Object[] login = new Object[count + 2];
    for (int at = 0; at < count; at++) login[at] = content.field(index.sources.get(at));
    login[count] = storedEntry().sinceMs;
    login[count + 1] = session.getIdInternal();
    return login;
  }

  private IndexEntry storedEntry() {
    return IndexEntry.in(content.field(UnsealedFields.USER));
  }

  private Registration storedRegistration() {
    return Registration.in(content.field(Registration.FIELD));
  }

  private Registration registration() {
    Registration latest = unsaved.get();
    return latest == null ? storedRegistration() : latest;
  }

  private String hashedId() {
    return UserIndex.hashOfId(session.getIdInternal());
  }

  private void put(Change change, String field, byte[] bytes) {
    if (!Arrays.equals(bytes, content.field(field))) change.put(field, bytes);
  }
}
