package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.until;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.Readiness;

/** Where a hand-over must not act, and what bounds it. */
@ExtendWith(Cleanup.class)
class HandOverLimitsTest {
  private static final String MARK = "mesh:hand-over";

  private final Site site =
      new Site(
          manager -> {
            manager.setNoticeMs(Patience.FOREVER_MS);
            manager.setHandOverMs(Patience.FOREVER_MS);
          });

  private Object markOf(Browser user) throws Exception {
    return Sidecar.shared(0).ask("HGET", site.keyOf(user), MARK);
  }

  /** Leaves a mark, as a Tomcat does that is killed during its stop. */
  private void leaveMarkBehind(Browser user) throws Exception {
    Sidecar.shared(0)
        .ask("MESH.SAVE", site.keyOf(user), "0", "update", "NOTOUCH", "SET", "1", MARK, "killed");
  }

  @Test
  void nothingIsWrittenOrAwaitedOutsideADeployEvenIfHealthChecksFail() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    List<String> chunks = new CopyOnWriteArrayList<>();
    link.beforeChunk(chunks::add);
    Server one = site.start(Site.behind(link, "fail"));
    Server two = site.start();
    Readiness.require(one.context(""), () -> "the database is away");
    Carts.awaitNotReady(one);
    Browser user = Carts.shopperOn(one);
    Carts.hold(one, user);
    assertEquals("[click]", two.serve(user, Carts.adding("click")).toString());
    assertEquals(1, chunks.stream().filter(each -> each.contains("MESH.SAVE")).count());
  }

  @Test
  void removingAParallelVersionMarksNothing() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(0));
    server.add("/shop##001");
    server.add("/shop##002");
    Browser user = Carts.shopperOn(server);
    Carts.hold(server, user);
    server.tomcat.getHost().removeChild(server.context("/shop##001"));
    assertNull(markOf(user));
  }

  @Test
  void zeroTurnsOffBothMarksAndWaits() throws Exception {
    Server off = site.start(manager -> manager.setHandOverMs(0));
    Browser user = Carts.shopperOn(off);
    Carts.hold(off, user);
    Carts.leave(off);
    assertNull(markOf(user));
    Browser marked = Carts.shopperOn(off);
    leaveMarkBehind(marked);
    assertEquals("[]", off.get(marked, "cart"));
    assertEquals(List.of(0L, 0L), Carts.countsOf(off));
  }

  @ParameterizedTest
  @ValueSource(strings = {"flush", "async", "ended", "failed"})
  void requestHoldsNothingOnceItHasSentBytesOrLeftItsThread(String kind) throws Exception {
    Server leaving = site.start();
    Server staying = site.start();
    Browser user = Carts.shopperOn(leaving);
    Carts.leave(leaving);
    Gate gate = new Gate();
    Server.Code page =
        (request, response) -> {
          Carts.cartOf(request).add("early");
          if ("failed".equals(kind)) throw new IllegalStateException("expected by the test");
          if ("async".equals(kind)) request.startAsync().setTimeout(0);
          if (!"flush".equals(kind)) return null;
          response.flushBuffer();
          gate.pass();
          return "ok";
        };
    Task<Integer> status = Task.call(() -> leaving.serve(user, page).status());
    until("the change is saved", () -> leaving.manager().getSaves() == 2);
    assertEquals("[early]", staying.get(user, "cart"));
    // An error whose status has not been read yet would fail the test.
    if ("failed".equals(kind)) assertEquals(500, status.result());
  }

  @Test
  void markOfAKilledTomcatCostsOneWaitAndStaysHidden() throws Exception {
    Server server = site.start(manager -> manager.setHandOverMs(300));
    Browser user = Carts.shopperOn(server);
    leaveMarkBehind(user);
    Server.Code look =
        (request, response) -> {
          HttpSession session = request.getSession();
          // The wait is not the user's previous request.
          assertTrue(System.currentTimeMillis() - session.getLastAccessedTime() >= 300);
          return Collections.list(session.getAttributeNames());
        };
    assertEquals("[cart]", server.serve(user, look).toString());
    assertNull(markOf(user));
    assertEquals("[]", server.get(user, "cart"));
    assertEquals(List.of(1L, 1L), Carts.countsOf(server));
  }

  @Test
  void anotherTomcatsMarkDoesNotFollowANewId() throws Exception {
    Server server = site.start();
    Browser user = Carts.shopperOn(server);
    Server.Code logIn =
        (request, response) -> {
          leaveMarkBehind(user);
          return request.changeSessionId();
        };
    server.serve(user, logIn);
    assertNull(markOf(user));
  }

  @Test
  void pageDoesNotWaitForAnotherUsersSession() throws Exception {
    Server server = site.start();
    Browser user = Carts.shopperOn(server);
    leaveMarkBehind(user);
    Server.Code admin = (request, response) -> server.manager().findSession(user.id()).getId();
    assertEquals(user.id(), server.serve(new Browser(), admin).toString());
  }

  @Test
  void waitersAndHeldRequestsShareHalfOfTheThreads() throws Exception {
    Server server = site.prepare(manager -> manager.setNoticeMs(0));
    server.tomcat.getConnector().setProperty("minSpareThreads", "1");
    server.tomcat.getConnector().setProperty("maxThreads", "4");
    server.add("");
    server.add("/shop");
    Browser user = Carts.shopperOn(server.start());
    Browser third = Carts.shopperOn(server);
    leaveMarkBehind(user);
    leaveMarkBehind(third);
    Task<Browser.Page> first = Carts.waitingClick(server, user, Carts.adding("first"));
    Gate start = ReplaceTest.replace(server, "/shop");
    Task<Browser.Page> held = Task.call(() -> new Browser().get(server.url("/shop/")));
    until("a request is held", () -> Server.heldCount() == 1);

    assertEquals("[]", server.get(third, "cart"));
    assertEquals(List.of(2L, 1L), Carts.countsOf(server));
    assertEquals(503, new Browser().get(server.url("/shop/")).status());
    start.open();
    assertEquals("ok", held.result().toString());
    Carts.waitingClick(server, user, Carts.adding("second")).assertWaits(100);
    Sidecar.shared(0).ask("HDEL", site.keyOf(user), MARK);
    assertEquals(200, first.result().status());
  }

  @Test
  void marksAreWrittenInParallelBeforeHealthChecksFail() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server leaving = site.start(Site.behind(link, "fail"));
    List<Browser> users = new ArrayList<>();
    while (users.size() < 8) users.add(Carts.shopperOn(leaving));
    for (Browser each : users) Carts.hold(leaving, each);
    // No mark passes until all are under way, and a health check has been answered meanwhile.
    CountDownLatch sent = new CountDownLatch(users.size());
    Gate gate = new Gate();
    link.beforeChunk(
        chunk -> {
          if (!chunk.contains("MESH.SAVE")) return;
          sent.countDown();
          gate.pass();
        });
    leaving.check();
    long start = System.nanoTime();
    Task.run(() -> Readiness.drain(leaving.context("")));
    until("all marks are sent", () -> sent.getCount() == 0);
    // A slow machine can hide a fault from this check, but cannot fail it.
    assertTrue("ready".equals(leaving.check()) || Patience.msSince(start) >= 2_000);
    gate.open();
    for (Browser each : users) until("it is marked", () -> markOf(each) != null);
  }

  @Test
  void frozenSidecarDelaysAStopByNoMoreThanDrainMsAllows() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server leaving =
        site.start(
            Site.behind(link, "fail")
                .andThen(manager -> manager.setTimeoutMs(Patience.FOREVER_MS))
                .andThen(manager -> manager.setDrainMs(100)));
    for (int count = 0; count < 30; count++) Carts.hold(leaving, Carts.shopperOn(leaving));
    AtomicInteger sent = new AtomicInteger();
    Gate frozen = new Gate();
    link.beforeChunk(
        chunk -> {
          if (chunk.contains(MARK)) sent.incrementAndGet();
          frozen.pass();
        });
    Task.run(() -> Readiness.drain(leaving.context(""))).result();
    assertTrue(sent.get() <= 24, sent + " marks were sent at once");
  }

  @Test
  void requestSucceedsIfItsMarkIsRefusedAndRemovesItAnyway() throws Exception {
    Sidecar near = Sidecar.start("--keys.onDegraded", "fail", "--ackDeadlineMs", "500");
    Sidecar far = Sidecar.start("--seeds", "127.0.0.1:" + near.meshPort);
    near.awaitPeers(1);
    far.awaitPeers(1);
    Browser user = Carts.shopperOn(site.start(manager -> manager.setPort(far.port)));
    Server leaving = site.start(manager -> manager.setPort(near.port));
    new Watcher(leaving);
    Carts.leave(leaving);
    far.pause();
    Server.Code read =
        (request, response) -> {
          assertEquals(1L, near.ask("HEXISTS", site.keyOf(user), MARK));
          assertEquals(1, leaving.manager().getOutages());
          far.resume();
          return Carts.cartOf(request);
        };
    assertEquals("[]", leaving.serve(user, read).toString());
    assertNull(near.ask("HGET", site.keyOf(user), MARK));
  }
}
