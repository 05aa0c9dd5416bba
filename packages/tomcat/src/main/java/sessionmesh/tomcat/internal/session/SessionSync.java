package sessionmesh.tomcat.internal.session;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.Moment;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.attribute.Snapshot;
import sessionmesh.tomcat.internal.attribute.Visit;
import sessionmesh.tomcat.internal.jvm.QueuedMonitor;
import sessionmesh.tomcat.internal.login.Authentication;
import sessionmesh.tomcat.internal.login.SignOn;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.Life.Event;
import sessionmesh.tomcat.internal.session.Life.Stage;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.Leases;
import sessionmesh.tomcat.internal.sidecar.Loaded;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Renames;
import sessionmesh.tomcat.internal.sidecar.Saved;
import sessionmesh.tomcat.internal.sidecar.Version;
import sessionmesh.tomcat.internal.users.Identity;
import sessionmesh.tomcat.internal.value.OpenFields;

/**
 * Keeps one copy of a session in step with the mesh: loads what others changed, and saves what was
 * changed here.
 *
 * <p>Its lock is held while the sidecar is asked, and guards the session's {@link Life}. The
 * application's code never runs under it.
 */
final class SessionSync {
  /** What the mesh says of an id. */
  enum Verdict {
    FOUND,
    NONE,
    /** It may be on a machine that cannot be reached. */
    UNKNOWN,
    /** The same, but the cluster did not make the id. */
    FOREIGN,
    /** Nothing may begin under it: it was changed a moment ago, and the user has a newer one. */
    CLOSED
  }

  /** Whether the copy may show a login or an idle time that the mesh never got. */
  private enum Health {
    SOUND,
    /** A save has failed, and requests may still be using what it had. */
    SPOILED,
    /** Those requests have ended, and the next load undoes it. */
    DIVERGED
  }

  /** How an attempt to save has ended. */
  private enum Attempt {
    DONE,
    AGAIN,
    /** Only the rare save that changes a login goes round again to ask for its user. */
    AGAIN_WITH_USER
  }

  private final QueuedMonitor lock = new QueuedMonitor();
  private final LocalSession copy;
  private final Life life;
  private final Services services;
  private final MeshClient client;
  private final Runnable onIdLost;

  private final AtomicReference<Health> health = new AtomicReference<>(Health.SOUND);
  private volatile Version version = Version.NONE;
  private volatile long commits;

  /** What the sidecar calls it in its list of changes; null while that is not known. */
  private volatile String name;

  /** The id that another Tomcat has given it; null while none is known. */
  private volatile String newId;

  private volatile String refusedId;

  /** While it holds, `version` is what the sidecar has. */
  private Leases.Lease lease;

  private long savedIdleMs;

  /** `onIdLost` runs under the lock, when the mesh no longer has the session under its id. */
  SessionSync(LocalSession copy, Services services, Runnable onIdLost) {
    this.copy = copy;
    this.services = services;
    this.onIdLost = onIdLost;
    life = copy.life;
    client = services.sidecar.client;
  }

  /**
   * Takes in what the mesh has by now. Without a request, `exchange` is null, and the session is
   * not renewed.
   */
  Verdict load(Exchange exchange, MeshClient source) {
    return lock.call(() -> loadLocked(exchange, source));
  }

  private Verdict loadLocked(Exchange exchange, MeshClient source) {
    if (!copy.isLive()) return Verdict.NONE;
    if (!life.isShared()) return Verdict.FOUND;
    boolean isRequest = exchange != null;
    Map<String, String> cookies = isRequest ? exchange.versionCookies() : Collections.emptyMap();
    if (isRequest && !isSpoiled() && services.sidecar.leases.use(id(), lease, cookies)) {
      copy.usage.touch();
      exchange.visit(copy).commitsSeen = commits;
      return Verdict.FOUND;
    }

    // Without a request, the lease stays: the sidecar has ended it if there is anything new.
    Leases.Lease asked = isRequest ? replaceLease(exchange) : null;
    Loaded loaded = source.load(id(), version, cookies, isRequest, asked);
    if (isRequest) copy.usage.touch();
    if (isRequest && loaded.isStale) exchange.markStale();
    if (loaded.status != Loaded.Status.FOUND) return onMissing(loaded.status);

    on(Event.FIND);
    setVersion(loaded.version);
    boolean isDiverged = health.get() == Health.DIVERGED;
    boolean isIdleSetHere =
        copy.idleMs() != savedIdleMs && copy.getCreationTimeInternal() != 0 && !isDiverged;
    if (!isIdleSetHere) copy.takeIdleMs(loaded.idleMs);
    savedIdleMs = isIdleSetHere ? loaded.idleMs : copy.idleMs();
    if (loaded.fields != null) {
      copy.authentication.receive(loaded.fields, isDiverged);
      copy.content.rebase(loaded.fields);
      health.compareAndSet(Health.DIVERGED, Health.SOUND);
    }
    copy.takeTimes(loaded.idleMs == 0 ? 0 : Math.max(0, loaded.idleMs - loaded.leftMs));
    copy.usage.checkIn(loaded.idleMs == 0 ? Long.MAX_VALUE : loaded.leftMs);
    if (isRequest) {
      Adoption.restoreIdleTime(copy);
      lease = asked;
      Visit visit = exchange.visit(copy);
      visit.isUnshared = loaded.isUnshared;
      visit.commitsSeen = commits;
    }
    return Verdict.FOUND;
  }

  private Verdict onMissing(Loaded.Status status) {
    // If the sidecar has only lost it, a request under way here gives it back when it saves.
    boolean isInUse = copy.usage.hasRequests();
    switch (status) {
      case UNKNOWN:
        return isInUse ? Verdict.FOUND : Verdict.UNKNOWN;
      case FOREIGN:
        return isInUse ? Verdict.FOUND : Verdict.FOREIGN;
      case UNJUDGED:
        return Verdict.CLOSED;
      case REPLACED:
        loseId(Event.SUPERSEDE);
        return Verdict.CLOSED;
      case DESTROYED:
        loseId(Event.DESTROY);
        return Verdict.NONE;
      default:
        if (status == Loaded.Status.ABSENT && isInUse) return Verdict.FOUND;
        loseId(Event.EXPIRE);
        return Verdict.NONE;
    }
  }

  /** Saves as {@link StoredSession#save} says. */
  void save(Visit visit, Exchange exchange, Moment moment) {
    if (!copy.isLive() || life.isEmpty()) return;
    try {
      // Encoding runs the application's code, so it comes before the lock.
      List<Snapshot> snapshots = copy.serializer.snapshots(visit, moment);
      boolean needsUser = false;
      Attempt attempt;
      do {
        Authentication.Fields login = copy.authentication.fields();
        Identity identity = needsUser ? copy.user.identity() : null;
        attempt = lock.call(() -> saveLocked(snapshots, login, identity, visit, exchange));
        needsUser |= attempt == Attempt.AGAIN_WITH_USER;
      } while (attempt != Attempt.DONE);
      if (visit != null && moment == Moment.END) visit.isDone = true;
    } catch (AttributeException error) {
      spoil(visit, moment);
      throw error;
    } catch (MeshUnavailableException error) {
      // The watcher tries again.
      if (moment == Moment.RETRY) throw error;
      spoil(visit, moment);
      services.outcomes.onUnsaved(error);
    }
  }

  /** `identity` is null until an attempt has asked for it. */
  private Attempt saveLocked(
      List<Snapshot> snapshots,
      Authentication.Fields login,
      Identity identity,
      Visit visit,
      Exchange exchange) {
    if (!copy.isLive()) return Attempt.DONE;
    if (!copy.authentication.isCurrent(login)) return Attempt.AGAIN;
    SessionContent.Draft draft =
        copy.content.draft(
            snapshots, ownFields(login), life.isUnsaved(), services.attributes.codec::sign);
    if (copy.user.isAffectedBy(draft.change)) {
      if (identity == null) return Attempt.AGAIN_WITH_USER;
      copy.user.addTo(draft.change, identity);
    }
    boolean needsCookie = exchange != null && needsVersionCookie(visit);
    try {
      if (needsCookie || isNews(draft.change)) commit(draft, exchange);
      else copy.content.saved(draft);
    } catch (AttributeException tooLarge) {
      copy.serializer.shrink(draft.written, tooLarge);
      return Attempt.AGAIN;
    }
    if (identity != null) copy.user.onSaved();
    if (visit != null) visit.commitsSeen = commits;
    if (exchange != null) visit.isUnshared = false;
    return Attempt.DONE;
  }

  /** Writes fields past this copy, which learns of the result with its next load. */
  void amend(Change change, MeshClient target) {
    lock.run(
        () -> {
          MeshClient.SaveOptions options = new MeshClient.SaveOptions();
          options.idleMs = savedIdleMs;
          options.keepsIdleTime = true;
          options.change = change;
          lease = null;
          target.save(id(), MeshClient.Mode.UPDATE, options);
        });
  }

  /** The fields that are not attributes. */
  private Map<String, byte[]> ownFields(Authentication.Fields login) {
    Map<String, byte[]> fields = login.bytes;
    if (copy.isBeforeFirstSave()) {
      fields.put(OpenFields.APPLICATION_VERSION, services.application.versionField());
    }
    if (copy.idleMs() != savedIdleMs && copy.content.field(Adoption.IDLE_MS) != null) {
      fields.put(Adoption.IDLE_MS, null);
    }
    String createdAt = Long.toString(copy.getCreationTimeInternal());
    fields.put(OpenFields.CREATED_AT, createdAt.getBytes(StandardCharsets.UTF_8));
    if (life.formerId() != null) {
      byte[] earlier = copy.content.field(Renames.FORMER_IDS);
      fields.put(Renames.FORMER_IDS, Renames.withFormerId(earlier, life.formerId()));
    }
    return fields;
  }

  /** A session whose old id was logged out meanwhile does not live on under a new one. */
  private boolean hasEndedUnderFormerId() {
    String formerId = life.formerId();
    if (formerId == null || life.isStandIn()) return false;
    MeshClient.SaveOptions nothing = new MeshClient.SaveOptions();
    nothing.idleMs = savedIdleMs;
    nothing.keepsIdleTime = true;
    Saved saved = client.save(formerId, MeshClient.Mode.UPDATE, nothing);
    if (saved.status != Saved.Status.GONE) return false;
    health.set(Health.SPOILED);
    if (life.isUnsaved()) refusedId = id();
    // Another Tomcat may have changed the id first. Nothing is known under this one's new id.
    newId = Renames.newIdOf(client, formerId);
    loseId(Event.EXPIRE);
    return true;
  }

  private boolean isNews(Change change) {
    return life.isUnsaved() || !change.isEmpty() || copy.idleMs() != savedIdleMs;
  }

  /** Writes a draft, or the whole session if the sidecar has lost it, and takes in the answer. */
  private void commit(SessionContent.Draft draft, Exchange exchange) {
    if (hasEndedUnderFormerId()) return;
    Change change = draft.change;
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = copy.idleMs();
    options.keepsIdleTime = options.idleMs == savedIdleMs;
    options.version = version;
    options.change = change;
    options.versionCookies = exchange == null ? null : exchange.versionCookies();
    options.lease = replaceLease(exchange);
    Saved saved = client.save(id(), mode(), options);
    if (saved.status == Saved.Status.ABSENT) {
      copy.content.all().forEach(change.set::putIfAbsent);
      change.set.keySet().removeAll(change.removed);
      saved = client.save(id(), MeshClient.Mode.RESTORE, options);
    }
    if (saved.status == Saved.Status.GONE) {
      health.set(Health.SPOILED);
      loseId(Event.DESTROY);
      return;
    }

    copy.content.saved(draft);
    boolean isFirst = on(Event.SAVE);
    if (isFirst || options.idleMs != savedIdleMs) {
      copy.usage.checkIn(options.idleMs == 0 ? Long.MAX_VALUE : options.idleMs);
    }
    if (isFirst || saved.status == Saved.Status.COMMITTED) commits++;
    setVersion(saved.version);
    lease = options.lease;
    savedIdleMs = options.idleMs;
    services.outcomes.onSaved(saved.isDegraded);
    retireFormerId();
    if (exchange != null) exchange.setVersionCookies(services.application.context, saved.cookies);
  }

  private MeshClient.Mode mode() {
    if (life.isShared()) return MeshClient.Mode.UPDATE;
    boolean isAdopted = life.isStandIn() && id().equals(life.cameAs);
    return isAdopted ? MeshClient.Mode.ADOPT : MeshClient.Mode.CREATE;
  }

  private void retireFormerId() {
    String formerId = life.formerId();
    if (formerId == null) return;
    Renames.record(client, formerId, id());
    SignOn signOn = services.signOnOf.apply(copy);
    if (signOn != null && signOn.isFound()) signOn.join(copy);
    destroy(formerId, true);
    on(Event.RETIRE);
  }

  private void spoil(Visit visit, Moment moment) {
    health.set(Health.SPOILED);
    if (visit != null) visit.hasFailed = true;
    copy.content.undoDue(moment == Moment.RETRY);
  }

  /** The last request has ended. A login or an idle time that could not be saved is undone. */
  void rest() {
    if (!isSpoiled()) return;
    lock.run(
        () -> {
          if (copy.usage.hasRequests()) return;
          health.set(Health.DIVERGED);
          copy.user.onUndone();
          version = Version.NONE;
          lease = null;
        });
  }

  /** Restarts the idle time, if the session still lives. */
  void renew(MeshClient source) {
    if (!life.isShared() || copy.idleMs() == 0) return;
    try {
      source.load(id(), version, Collections.emptyMap(), true, null);
      copy.usage.checkIn(copy.idleMs());
    } catch (MeshUnavailableException error) {
      services.outcomes.onOutage();
    }
  }

  /** Destroys the session on all Tomcats. False if it had ended before. */
  boolean logOut() {
    return lock.call(this::logOutLocked);
  }

  private boolean logOutLocked() {
    if (!copy.isLive()) return false;
    endSignOn();
    if (life.formerId() != null) destroy(life.formerId(), false);
    // Also where nothing is known of it here: it may live on the other side of a cut.
    if (life.cameAs != null) destroy(life.cameAs, false);
    if (life.isShared() && !id().equals(life.cameAs)) destroy(id(), false);
    return on(Event.END);
  }

  /**
   * If the session has got another id that this copy has not followed, destroys it under that one,
   * and returns true. The copy keeps its id, so that its requests never see the new one (M13).
   */
  boolean logOutUnderNewId() {
    return lock.call(this::logOutUnderNewIdLocked);
  }

  private boolean logOutUnderNewIdLocked() {
    // A request that only came with the old id has an empty copy, and ends nothing.
    if (!life.isShared() && !life.isGone()) return false;
    String knownId = id().equals(refusedId) ? life.givenUpId() : id();
    // The search for a link that does not exist asks all machines, which a usual logout is spared.
    Loaded.Status status =
        client.load(knownId, version, Collections.emptyMap(), false, null).status;
    if (status != Loaded.Status.REPLACED && status != Loaded.Status.DESTROYED) return false;
    Set<String> laterIds = Renames.laterIdsOf(client, knownId);
    if (laterIds.isEmpty()) {
      // Under a request, this is a second click on "log out".
      if (!copy.usage.hasRequests()) services.outcomes.onMissedLogout(services.application.name);
      return false;
    }
    endSignOn();
    for (String each : laterIds) destroy(each, false);
    loseId(Event.DESTROY);
    return true;
  }

  /** Ends its single sign-on, if it has one, and the other sessions of that. */
  void endSignOn() {
    SignOn signOn = services.signOnOf.apply(copy);
    if (signOn != null) signOn.logOut(copy);
  }

  /** Gives the session its first id, or another one. The next save tells the mesh. */
  void setId(String ownId) {
    lock.run(
        () -> {
          if (!ownId.equals(id()) && on(Event.RENAME)) forgetVersion();
          copy.takeOwnId(ownId);
        });
  }

  /** For a session that has lost its id: the one under which it lives on, or null. */
  String findNewId(MeshClient source) {
    if (newId == null && life.stage() != Stage.EXPIRED) newId = Renames.newIdOf(source, id());
    return newId;
  }

  /** Continues under the id that another Tomcat has given it. */
  void follow(String otherId) {
    lock.run(
        () -> {
          on(Event.FOLLOW);
          copy.takeId(otherId);
          forgetVersion();
          newId = null;
          lease = null;
        });
  }

  /** The list of changes says that another Tomcat has changed the id of the session so named. */
  void noteReplaced(Version end) {
    lock.run(
        () -> {
          if (end.session.equals(name)) on(Event.SUPERSEDE);
        });
  }

  /** Returns whether the event has changed the session's stage. */
  boolean on(Event event) {
    return lock.call(() -> life.on(event, id()));
  }

  boolean needsVersionCookie(Visit visit) {
    return visit.isUnshared || visit.commitsSeen != commits;
  }

  boolean isSpoiled() {
    return health.get() == Health.SPOILED;
  }

  boolean has(Version other) {
    return version.matches(other);
  }

  String knownNewId() {
    return newId;
  }

  String refusedId() {
    return refusedId;
  }

  String name() {
    return name;
  }

  private String id() {
    return copy.getIdInternal();
  }

  private void loseId(Event how) {
    on(how);
    onIdLost.run();
  }

  private void destroy(String id, boolean isRegenerated) {
    services.outcomes.onSaved(client.destroy(id, isRegenerated));
  }

  private void setVersion(Version now) {
    version = now;
    if (now.session != null) name = now.session;
  }

  private void forgetVersion() {
    version = Version.NONE;
    name = null;
  }

  /** Gives up the lease, and returns the one to ask for. Only requests get one. */
  private Leases.Lease replaceLease(Exchange exchange) {
    Leases.Lease previous = lease;
    lease = null;
    return exchange == null
        ? null
        : services.sidecar.leases.next(previous, exchange.versionCookies());
  }
}
