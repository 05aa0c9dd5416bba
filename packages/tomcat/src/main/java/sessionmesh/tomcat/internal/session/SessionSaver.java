package sessionmesh.tomcat.internal.session;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SaveTrigger;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.attribute.Snapshot;
import sessionmesh.tomcat.internal.login.Authentication;
import sessionmesh.tomcat.internal.request.SaveRequest;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Event;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Stage;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.IdChangeLinks;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.SaveResult;
import sessionmesh.tomcat.internal.users.Identity;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/**
 * Writes the changes of this Tomcat's copy of a session to the mesh. It has no mutable state.
 * {@code ResponseGate} decides when a request saves.
 */
final class SessionSaver {
  /** The result of one attempt to save. */
  private enum AttemptResult {
    DONE,
    RETRY,
    /**
     * The save affects the login, so it must be repeated with the user's identity. Reading the
     * identity runs application code, which other saves avoid.
     */
    RETRY_WITH_IDENTITY
  }

  private final SessionSync sync;
  private final SessionLoader loader;
  private final LocalSession session;
  private final SessionLifecycle lifecycle;
  private final SessionServices services;
  private final MeshClient client;

  SessionSaver(
      SessionSync sync, SessionLoader loader, LocalSession session, SessionServices services) {
    this.sync = sync;
    this.loader = loader;
    this.session = session;
    this.services = services;
    lifecycle = session.lifecycle;
    client = services.sidecar.client;
  }

  /** Serializes the changes, and returns when the mesh has acknowledged them. */
  void save(SaveRequest save) {
    SessionAccess access = save.access;
    SaveTrigger trigger = save.trigger;
    if (!session.isLive() || lifecycle.isEmpty()) return;
    try {
      // Encode before taking the lock, because serialization runs the application's code.
      List<Snapshot> snapshots = session.serializer.takeSnapshots(access, trigger);
      boolean needsIdentity = false;
      AttemptResult attempt;
      do {
        Authentication.Fields login = session.authentication.encodeFields();
        Identity identity = needsIdentity ? session.user.identity() : null;
        attempt = sync.callLocked(() -> saveLocked(snapshots, login, identity, save));
        needsIdentity |= attempt == AttemptResult.RETRY_WITH_IDENTITY;
      } while (attempt != AttemptResult.DONE);
      // A superseded copy saves nothing. Discard its changes, so that they are not saved later if
      // the copy moves to the new id (M13).
      if (lifecycle.isSuperseded()) discard(access, trigger);
      if (trigger == SaveTrigger.END) access.onFullySaved();
    } catch (AttributeException error) {
      markSaveFailed(access, trigger);
      throw error;
    } catch (MeshUnavailableException error) {
      // A failed retry keeps its changes, because the watcher thread will try again.
      if (trigger == SaveTrigger.RETRY) throw error;
      markSaveFailed(access, trigger);
      services.outcomes.onSaveFailed(error);
    }
  }

  /**
   * Makes one attempt to save, under the lock.
   *
   * @param identity the session's user; null until an attempt has returned {@code
   *     RETRY_WITH_IDENTITY}
   */
  private AttemptResult saveLocked(
      List<Snapshot> snapshots, Authentication.Fields login, Identity identity, SaveRequest save) {
    if (lifecycle.isSuperseded() && !session.usage.isInUse()) sync.applyEvent(Event.DESTROY);
    if (!session.isLive() || lifecycle.isSuperseded()) return AttemptResult.DONE;
    if (!session.authentication.isCurrent(login)) return AttemptResult.RETRY;
    SessionContent.Draft draft =
        session.content.prepareSave(
            snapshots,
            metadataFields(login),
            lifecycle.isUnsaved(),
            services.attributeRules.codec::sign);
    if (session.user.isAffectedBy(draft.change)) {
      if (identity == null) return AttemptResult.RETRY_WITH_IDENTITY;
      session.user.addIndexFields(draft.change, identity);
    }
    boolean needsCookie = save.canSetCookies() && sync.needsVersionCookie(save.access);
    try {
      if (needsCookie || needsSave(draft.change)) {
        commit(draft, save);
      } else {
        // Nothing to write, but still check for overlapping writes: in a double click, both
        // requests make the same change, so the second one finds it stored already.
        warnOfOverlappingWrites(draft, false);
        session.content.onSaved(draft);
      }
    } catch (AttributeException tooLarge) {
      session.serializer.keepLargestLocal(draft.written, tooLarge);
      return AttemptResult.RETRY;
    }
    if (identity != null && !lifecycle.isSuperseded()) session.user.onSaved();
    save.access.onSaved(sync.commitCount(), save.canSetCookies());
    return AttemptResult.DONE;
  }

  /**
   * Writes fields to the mesh without changing the local copy, which gets them at its next load.
   */
  void saveDirectly(Change change, MeshClient meshClient) {
    sync.runLocked(
        () -> {
          MeshClient.SaveOptions options = new MeshClient.SaveOptions();
          options.idleMs = sync.savedIdleMs();
          options.keepsIdleTime = true;
          options.renews = false;
          options.change = change;
          loader.dropLease();
          meshClient.save(sync.id(), MeshClient.Mode.UPDATE, options);
        });
  }

  /**
   * Returns the fields to save that are not attributes, such as the login and the creation time.
   */
  private Map<String, byte[]> metadataFields(Authentication.Fields login) {
    Map<String, byte[]> fields = login.bytes;
    if (lifecycle.isUnsaved()) {
      fields.put(UnsealedFields.APPLICATION_VERSION, services.application.versionField());
    }
    if (session.idleMs() != sync.savedIdleMs()
        && session.content.field(Adoption.FULL_IDLE_MS_FIELD) != null) {
      fields.put(Adoption.FULL_IDLE_MS_FIELD, null);
    }
    String createdAt = Long.toString(session.getCreationTimeInternal());
    fields.put(UnsealedFields.CREATED_AT, createdAt.getBytes(StandardCharsets.UTF_8));
    if (lifecycle.stage() == Stage.REPLACING)
      fields.put(IdChangeLinks.FORMER_IDS, IdChangeLinks.withId(null, lifecycle.requestedId));
    return fields;
  }

  private boolean needsSave(Change change) {
    return lifecycle.isUnsaved() || !change.isEmpty() || session.idleMs() != sync.savedIdleMs();
  }

  /**
   * Writes a draft to the mesh, and updates the local state from the reply. If the sidecar has lost
   * the session, writes the whole session.
   */
  private void commit(SessionContent.Draft draft, SaveRequest save) {
    Change change = draft.change;
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = session.idleMs();
    options.keepsIdleTime = options.idleMs == sync.savedIdleMs();
    options.renews = !save.access.isOutsideRequest();
    options.version = sync.version();
    options.change = change;
    options.versionCookies = save.canSetCookies() ? save.versionCookies() : null;
    if (save.canSetCookies()) options.lease = loader.replaceLease(options.versionCookies);
    else loader.dropLease();
    SaveResult saved = client.save(sync.id(), saveMode(), options);
    // The reply to MESH.SAVE has the new version only if the caller sent the previous one. So a
    // reply without a version means that the session has changed since this copy last saw it.
    boolean isOutdated = sync.version().sessionName != null && saved.version.sessionName == null;
    // A resent save looks outdated because of its own first attempt. It commits nothing, so only a
    // committed save counts as an overlap.
    warnOfOverlappingWrites(draft, isOutdated && saved.status == SaveResult.Status.COMMITTED);
    if (saved.status == SaveResult.Status.ABSENT) {
      session.content.storedFields().forEach(change.set::putIfAbsent);
      change.set.keySet().removeAll(change.removed);
      saved = client.save(sync.id(), MeshClient.Mode.RESTORE, options);
    }
    if (saved.status == SaveResult.Status.GONE) {
      sync.onChangesDropped();
      sync.onDestroyed(client);
      return;
    }
    if (lifecycle.stage() == Stage.REPLACING) sync.retireOldId(lifecycle.requestedId, sync.id());

    session.content.onSaved(draft);
    boolean isFirstSave = sync.applyEvent(Event.SAVE);
    if (isFirstSave || options.idleMs != sync.savedIdleMs()) {
      session.usage.scheduleCheckIn(options.idleMs == 0 ? Long.MAX_VALUE : options.idleMs);
    }
    if (isFirstSave || saved.status == SaveResult.Status.COMMITTED) sync.onCommitted();
    sync.setVersion(saved.version);
    loader.onSaved(options.lease);
    sync.onIdleTimeoutStored(options.idleMs);
    services.outcomes.onSaved(saved.isDegraded);
    save.setVersionCookies(services.application.context, saved.cookies);
  }

  private void warnOfOverlappingWrites(SessionContent.Draft draft, boolean isOutdated) {
    if (sync.mayHaveOverlappedItself()) return;
    List<String> names = session.content.possibleLostUpdates(draft, isOutdated);
    if (!names.isEmpty()) services.warnings.onOverlap(names);
  }

  private MeshClient.Mode saveMode() {
    if (lifecycle.isShared()) return MeshClient.Mode.UPDATE;
    boolean keepsRequestedId = lifecycle.isProvisional() && sync.id().equals(lifecycle.requestedId);
    return keepsRequestedId ? MeshClient.Mode.ADOPT : MeshClient.Mode.CREATE;
  }

  private void markSaveFailed(SessionAccess access, SaveTrigger trigger) {
    sync.onChangesDropped();
    access.onSaveFailed();
    session.content.discardPending(trigger == SaveTrigger.RETRY);
  }

  /** Gives up the changes that this save would have written. */
  void discard(SessionAccess access, SaveTrigger trigger) {
    sync.onChangesDropped();
    access.discard();
    session.content.discardPending(trigger == SaveTrigger.RETRY);
  }
}
