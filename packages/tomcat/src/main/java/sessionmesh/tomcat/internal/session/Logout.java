package sessionmesh.tomcat.internal.session;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.catalina.Session;
import sessionmesh.tomcat.internal.login.SignOn;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.Life.Event;
import sessionmesh.tomcat.internal.sidecar.Loaded;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Renames;

/** Ends a session in the mesh, under every id that it has there (P3). */
final class Logout {
  private final MeshSession session;
  private final SessionSync sync;
  private final Life life;
  private final Services services;
  private final MeshClient client;

  Logout(MeshSession session) {
    this.session = session;
    sync = session.sync;
    life = session.life;
    services = session.services;
    client = services.sidecar.client;
  }

  /** Destroys the id that this copy has. False if it had ended before. */
  boolean ofOwnId() {
    return sync.locked(this::ofOwnIdLocked);
  }

  private boolean ofOwnIdLocked() {
    if (!session.isLive()) return false;
    String id = session.getIdInternal();
    ofSignOn();
    // Also where nothing is known of it here: it may live on the other side of a cut.
    if (life.cameAs != null) sync.destroy(life.cameAs, false);
    if (life.isShared() && !id.equals(life.cameAs)) sync.destroy(id, false);
    return sync.on(Event.END);
  }

  /**
   * Destroys the ids that other Tomcats have given the session. Returns true if this copy's own id
   * is gone already. The copy keeps that id, so that its requests never see a new one (M13).
   */
  boolean ofOtherIds() {
    return sync.locked(this::ofOtherIdsLocked);
  }

  private boolean ofOtherIdsLocked() {
    // A request that only came with the old id has an empty copy, and ends nothing.
    if (!life.isShared() && !life.isGone()) return false;
    // The search for a link that does not exist asks all machines, which a usual logout is spared.
    Loaded now = sync.peek();
    if (!now.status.isGivenUp() && !life.isSuperseded()) {
      byte[] siblings =
          now.fields == null
              ? session.content.field(Renames.SIBLINGS)
              : now.fields.get(Renames.SIBLINGS);
      destroyWithSiblings(Renames.idsIn(siblings));
      return false;
    }
    String newId = sync.findNewId(client);
    if (newId == null) {
      // Under a request, this is a second click on "log out".
      if (!session.usage.hasRequests()) services.outcomes.onMissedLogout(services.application.name);
      return false;
    }
    ofSignOn();
    sync.loseId(Event.SUPERSEDE);
    destroyWithSiblings(Collections.singletonList(newId));
    sync.on(Event.DESTROY);
    return true;
  }

  /** "End my other sessions" ends a sibling too, and that must not end the caller's. */
  private void destroyWithSiblings(List<String> ids) {
    Set<String> others = Renames.withSiblings(client, ids);
    others.remove(session.getIdInternal());
    Session callers = Exchange.current() == null ? null : Exchange.current().ownSession();
    if (callers != null && life.stage() == Life.Stage.SHARED)
      others.remove(callers.getIdInternal());
    for (String id : others) sync.destroy(id, false);
  }

  /** Ends its single sign-on, if it has one, and the other sessions of that. */
  void ofSignOn() {
    SignOn signOn = services.signOnOf.apply(session);
    if (signOn != null) signOn.logOut(session);
  }
}
