package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static sessionmesh.kit.Patience.until;
import static sessionmesh.kit.Patience.untilEquals;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionBindingListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;

/** Which listeners hear of a session that is older than their application's start. */
@ExtendWith(Cleanup.class)
class OlderSessionsTest {
  private final Site site = new Site();
  private final Browser user = new Browser();

  /** Returns when the Tomcat has a copy of the user's session, without a request for it. */
  private Server preloaded(Server server) throws Exception {
    until("it has preloaded the session", () -> Watcher.hasCopy(server, user.id()));
    return server;
  }

  /** Leaves the user's session behind, as the release before a deploy does. */
  private void beginOnFormerRelease() throws Exception {
    Server former = site.start();
    former.set(user, "cart", "tea");
    former.context("").stop();
  }

  private void logOutWithoutTomcat() throws Exception {
    Sidecar.shared(0).ask("MESH.DESTROY", site.keyOf(user));
  }

  /** A stop claims the ends that the Tomcat has noticed, so no call comes later. */
  private static List<Integer> callsAfterStop(Server server, String id) throws Exception {
    until("it has noticed the end", () -> !Watcher.hasCopy(server, id));
    server.context("").stop();
    return List.of(server.begun.get(), server.ended.size());
  }

  @Test
  void onlyTheTomcatThatHasServedTheUserHearsTheEnd() throws Exception {
    beginOnFormerRelease();
    Server serving = preloaded(site.start());
    Server idle = preloaded(site.start());
    assertEquals(0, serving.begun.get());
    serving.serve(user, (request, response) -> request.changeSessionId());
    assertEquals(List.of(user.id()), serving.live);
    preloaded(idle);
    serving.use(user, HttpSession::invalidate);
    until(
        "the end is marked", () -> idle.sidecar.poll("GET", "ended--" + site.keyOf(user)) != null);
    assertEquals(List.of(0, 0), callsAfterStop(idle, user.id()));
    assertEquals(List.of(1, 1), callsAfterStop(serving, user.id()));
  }

  @Test
  void oneTomcatHearsTheEndOfAnAbandonedSession() throws Exception {
    beginOnFormerRelease();
    Server one = preloaded(site.start());
    Server two = preloaded(site.start());
    logOutWithoutTomcat();
    until("a Tomcat has heard it", () -> one.ended.size() + two.ended.size() > 0);
    List<Integer> first = callsAfterStop(one, user.id());
    List<Integer> second = callsAfterStop(two, user.id());
    assertEquals(
        List.of(1, 1), List.of(first.get(0) + second.get(0), first.get(1) + second.get(1)));
    assertEquals(first.get(0), first.get(1));
  }

  @Test
  void bothTomcatsThatHaveServedTheUserHearTheEnd() throws Exception {
    beginOnFormerRelease();
    List<Server> both = List.of(preloaded(site.start()), preloaded(site.start()));
    for (Server each : both) each.get(user, "cart");
    logOutWithoutTomcat();
    for (Server each : both) untilEquals(List.of(user.id()), () -> each.ended);
  }

  @Test
  void listenersSeeTheLastStateIfTheServingTomcatHasStopped() throws Exception {
    Server one = site.start();
    one.set(user, "cart", "tea");
    Server two = site.prepare(manager -> {});
    List<Object> carts = new CopyOnWriteArrayList<>();
    Server.onDestroyed(two.add(""), session -> carts.add(session.getAttribute("cart")));
    Watcher watcher = new Watcher(preloaded(two.start()));
    watcher.round();
    one.serve(user, (request, response) -> request.changeSessionId());
    watcher.runUntil(true, () -> Watcher.hasCopy(two, user.id()));
    watcher.round();
    one.set(user, "cart", "coffee");
    watcher.round();
    one.context("").stop();
    logOutWithoutTomcat();
    watcher.runUntil(List.of("coffee"), () -> carts);
  }

  @Test
  void tomcatThatCannotClaimCallsItsListeners() throws Exception {
    beginOnFormerRelease();
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = preloaded(site.start(Site.behind(link, "fail")));
    Watcher watcher = new Watcher(server);
    logOutWithoutTomcat();
    watcher.runUntil(false, () -> Watcher.hasCopy(server, user.id()));
    link.cut();
    assertEquals(List.of(1, 1), callsAfterStop(server, user.id()));
  }

  @Test
  void eachProgramThatSharesTheSessionHearsItsEnd() throws Exception {
    Server serving = site.start();
    serving.set(user, "cart", "tea");
    Server other = site.prepare(manager -> manager.setApplication("/"));
    other.add("/other");
    other.start();
    until("it has preloaded the session", () -> Watcher.hasCopy(other, "/other", user.id()));
    serving.use(user, HttpSession::invalidate);
    untilEquals(List.of(user.id()), () -> other.ended);
  }

  @Test
  void slowListenersMakeTheOtherTomcatWait() throws Exception {
    Server serving = site.prepare(manager -> {});
    Server.onDestroyed(
        serving.add(""), session -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500)));
    serving.start();
    List<Browser> users = Stream.generate(Browser::new).limit(20).toList();
    for (Browser each : users) serving.set(each, "cart", "tea");
    Server idle = site.start();
    for (Browser each : users) until("it is preloaded", () -> Watcher.hasCopy(idle, each.id()));
    for (Browser each : users) Sidecar.shared(0).ask("MESH.DESTROY", site.keyOf(each));
    untilEquals(users.size(), serving.ended::size);
    assertEquals(List.of(), idle.ended);
  }

  static final class Stock implements HttpSessionBindingListener, Serializable {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void endIsMarkedIfTheOnlyListenerWasRemovedJustBefore() throws Exception {
    Server server = site.start();
    server.context("").setApplicationLifecycleListeners(null);
    server.set(user, "stock", new Stock());
    server.use(
        user,
        session -> {
          session.removeAttribute("stock");
          session.invalidate();
        });
    until("it is marked", () -> server.sidecar.poll("GET", "ended--" + site.keyOf(user)) != null);
  }

  @Test
  void applicationWithoutListenersLeavesNoMark() throws Exception {
    Server server = site.start();
    server.context("").setApplicationLifecycleListeners(null);
    server.set(user, "cart", "tea");
    server.use(user, HttpSession::invalidate);
    server.context("").stop();
    assertNull(server.sidecar.ask("GET", "ended--" + site.keyOf(user)));
  }
}
