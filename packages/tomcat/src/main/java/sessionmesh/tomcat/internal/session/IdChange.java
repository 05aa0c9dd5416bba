package sessionmesh.tomcat.internal.session;

import java.util.Map;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.Moment;
import sessionmesh.tomcat.internal.attribute.Visit;
import sessionmesh.tomcat.internal.login.Authentication;
import sessionmesh.tomcat.internal.login.LoginCodec;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.request.Exchange;
import sessionmesh.tomcat.internal.session.Life.Event;
import sessionmesh.tomcat.internal.session.Life.Stage;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Renames;

/**
 * One call of `changeSessionId()` (M13).
 *
 * <p>The id changes in the mesh before the call returns, from the latest state in reach. That
 * happens under the session's lock, so each request of this Tomcat either had the session before,
 * and follows it, or finds the old id gone.
 *
 * <p>Requests on another Tomcat never follow: a sidecar that lags still serves the old id, so they
 * may have arrived after the change. If one of them changes the id too, it gets a sibling, which is
 * a session of its own made from its copy.
 */
final class IdChange {
  private final String newId;
  private final MeshClient client;
  private final Exchange exchange = Exchange.current();
  private MeshSession session;

  IdChange(MeshSession session, String newId) {
    this.session = session;
    this.newId = newId;
    client = session.services.sidecar.client;
  }

  void run(boolean tellsApplication, boolean tellsContainer) {
    if (newId.equals(session.getIdInternal())) return;
    String oldId;
    boolean isSibling;
    try {
      oldId = session.sync.locked(this::move);
      isSibling = oldId == null && session.life.isSuperseded();
      if (isSibling) {
        leaveOtherRequests();
        oldId = session.sync.locked(this::moveToSibling);
      }
    } catch (MeshUnavailableException | AttributeException error) {
      fail(error);
      throw error;
    }
    if (oldId == null) {
      refuse();
      return;
    }
    session.authentication.catchUp();
    if (session.life.stage() == Stage.RENAMED_PLACEHOLDER && NewCookie.mayHaveLostLogin(session)) {
      session.sync.on(Event.USE);
    }
    if (session.isAnnounced())
      session.tellChangedSessionId(newId, oldId, tellsApplication, tellsContainer);
    else if (!session.life.isEmpty()) session.announce();
    if (isSibling) session.bindings.bindAll();
    else session.bindings.settle();
  }

  /** Returns the old id; null if the session has ended, or another Tomcat was first. */
  private String move() {
    session.sync.load(null, client);
    if (!session.isLive() || session.life.isSuperseded()) return null;
    if (session.isShared() && !session.sync.moveTo(newId)) return null;
    session.sync.on(Event.RENAME);
    return takeId();
  }

  private void leaveOtherRequests() {
    boolean isOwn = exchange != null && exchange.ownSession() == session;
    if (!session.usage.isHeldByOthers(session.visit())) return;
    if (!isOwn) throw new IllegalStateException(Problem.SM_TOMCAT_ID_CHANGED.message());
    session = session.branch(exchange);
  }

  /** Returns the old id; null if the session has ended under its new one (P3). */
  private String moveToSibling() {
    String otherId = session.isLive() ? session.sync.findNewId(client) : null;
    if (otherId == null) return null;
    Renames.Latest other = Renames.addSibling(client, otherId, newId);
    if (other.hasEnded()) return null;

    Map<String, byte[]> fields = session.content.all();
    if (other.isFound()) dropWhatIsGone(fields, other.loaded.fields);
    fields.put(Renames.SIBLINGS, Renames.withId(fields.get(Renames.SIBLINGS), other.id));
    session.sync.rebase(fields);
    if (!session.sync.moveTo(newId)) return null;
    session.beginAgain();
    session.cookieCheck = NewCookie.checkOfSibling(session, other.id);
    for (Visit each : session.content.visits()) each.hasFailed = false;
    return takeId();
  }

  /** A sibling gets no value from the other session, but must not revive a login or a token. */
  private void dropWhatIsGone(Map<String, byte[]> fields, Map<String, byte[]> later) {
    if (session.user.dropUnlessIn(later, fields)) LoginCodec.USER.forEach(fields::remove);
    fields.keySet().removeIf(each -> !later.containsKey(each) && !Authentication.isOfForm(each));
  }

  private String takeId() {
    String oldId = session.getIdInternal();
    session.held.rename(session, newId);
    // After a logout, Tomcat looks for this id, of which the mesh may never have heard.
    if (exchange != null) exchange.remember(session.services.application.context, newId, session);
    session.content.noteOtherChange();
    return oldId;
  }

  /** The request goes on as if it had known of the logout: it may begin another session. */
  private void refuse() {
    session.cookieCheck = () -> false;
    session.sync.loseId(Event.DESTROY);
    session.endIfLeaving(true);
  }

  /** A login must not be saved under the old id, whatever `onError` says. */
  private void fail(RuntimeException error) {
    if (error instanceof MeshUnavailableException) session.services.outcomes.onOutage();
    session.sync.spoil(session.visit(), Moment.END);
    if (exchange != null) exchange.fail(error);
  }
}
