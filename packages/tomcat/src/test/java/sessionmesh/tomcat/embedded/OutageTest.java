package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import javax.servlet.http.HttpSession;
import org.apache.catalina.Valve;
import org.apache.catalina.authenticator.NonLoginAuthenticator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshUnavailableException;

/** A request that cannot reach the sidecar fails or waits, and no session is lost by it. */
@ExtendWith(Cleanup.class)
class OutageTest {
  private final Site site = new Site();
  private final Browser user = new Browser();
  private Link link;

  private Server startLinked(String onError) throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    return site.start(Site.behind(link, onError));
  }

  @Test
  void requestsGet503WhileTheSidecarIsDownAndKeepTheirSessionAfterItsRestart() throws Exception {
    Pair pair = new Pair();
    Server here =
        site.start(
            manager -> {
              manager.setPort(pair.near.port);
              manager.setReconnectMs(0);
              // A lease can outlast its sidecar by a moment.
              manager.setLeases(false);
            });
    Server there = site.start(manager -> manager.setPort(pair.far.port));
    here.set(user, "x", 1);
    String id = user.id();
    Logs logs = new Logs();
    pair.near.kill();
    Browser.Page refused = here.serve(user, Server.reading("x"));
    assertEquals(503, refused.status());
    assertEquals("1", refused.header("Retry-After"));
    assertEquals(503, here.set(user, "x", 2).status());
    assertEquals(503, here.use(user, HttpSession::invalidate).status());
    assertEquals("1", there.get(user, "x"));
    assertTrue(logs.await("GET /: ").matches("(?s).*SM_TOMCAT_SIDECAR\\)\\s*"), "No stack trace");

    succeed(pair);
    Patience.untilEquals("1", () -> here.get(user, "x"));
    assertEquals(id, user.id());
  }

  @Test
  void aRequestWaitsForASidecarThatRestarts() throws Exception {
    Pair pair = new Pair();
    Server server =
        site.start(
            manager -> {
              manager.setPort(pair.near.port);
              manager.setReconnectMs(Patience.MS);
            });
    server.set(user, "x", 1);
    pair.near.kill();
    Task<Browser.Page> page = Task.call(() -> server.set(user, "y", 2));
    page.assertWaits(200);
    succeed(pair);
    assertEquals("ok", page.result().toString());
    assertEquals("1 2", server.get(user, "x") + " " + server.get(user, "y"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void firstRequestOfEachOutageWaitsForReconnectMs(boolean hadOutage) throws Exception {
    int reconnectMs = 500;
    link = Link.to(Sidecar.shared(0).port);
    Server server =
        site.start(
            manager -> {
              manager.setPort(link.port());
              manager.setReconnectMs(reconnectMs);
            });
    server.set(user, "x", 1);
    if (hadOutage) {
      link.cut();
      assertEquals(503, server.set(user, "x", 2).status());
      link.leadTo(Sidecar.shared(0).port);
    }
    Patience.until("a health check passes", server.manager()::isSidecarReady);

    link.cut();
    assertFalse(server.manager().isSidecarReady());
    long start = System.nanoTime();
    assertEquals(503, server.set(user, "x", 3).status());
    assertTrue(Patience.msSince(start) >= reconnectMs, "The request did not wait");
  }

  /** Starts an empty sidecar on the port of the killed one. */
  private static void succeed(Pair pair) throws Exception {
    Sidecar.start(
        "--redis.listen",
        "127.0.0.1:" + pair.near.port,
        "--seeds",
        "127.0.0.1:" + pair.far.meshPort);
  }

  @ParameterizedTest
  @EnumSource
  void aChangeThatCannotBeSavedFailsItsResponseAndIsUndone(Way way) throws Exception {
    Server server = startLinked("fail");
    server.set(user, "x", 1);
    Server.Use lost =
        session -> {
          session.setAttribute("x", 2);
          link.cut();
        };
    Browser.Page page = server.serve(user, way.after(lost));
    assertTrue(page.status() >= 500, page.toString());
    assertFalse(page.text().startsWith("page"));
    link.leadTo(Sidecar.shared(0).port);
    Patience.untilEquals("1", () -> server.get(user, "x"));
    assertEquals("1", site.start().get(user, "x"));
  }

  @Test
  void committedResponseIsAbortedIfALaterChangeCannotBeSaved() throws Exception {
    Logs logs = new Logs();
    Server server = startLinked("fail");
    Server.Code late =
        (request, response) -> {
          HttpSession session = request.getSession();
          response.flushBuffer();
          link.cut();
          session.setAttribute("x", 1);
          return "page";
        };
    assertThrows(IOException.class, () -> server.serve(user, late));
    logs.await("SM_TOMCAT_SIDECAR");
  }

  @ParameterizedTest
  @CsvSource({"fail, true", "fail, false", "empty, false"})
  void aLoginThatCannotBeSavedIsUndoneAndKeepsTheSession(String onError, boolean hasNewId)
      throws Exception {
    Server server = startLinked(onError);
    server.set(user, "x", 1);
    String id = user.id();
    Server.Code login =
        (request, response) -> {
          if (!hasNewId) link.cut();
          request.login("ada", Server.PASSWORD);
          link.cut();
          return "ok";
        };
    assertEquals(503, server.serve(user, login).status());
    assertEquals(hasNewId, !id.equals(user.id()));
    link.leadTo(Sidecar.shared(0).port);
    Patience.untilEquals("1", () -> server.get(user, "x"));
    assertEquals("nobody", server.who(user));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "empty"})
  void failedInvalidateReturns503EvenIfTheApplicationCatchesTheException(String onError)
      throws Exception {
    Server server = startLinked(onError);
    server.set(user, "x", 1);
    Server.Use logout =
        session -> {
          link.cut();
          assertThrows(MeshUnavailableException.class, session::invalidate);
        };
    assertEquals(503, server.use(user, logout).status());
    assertEquals(List.of(), server.ended);
  }

  @Test
  void onErrorEmptyServesAnEmptySessionAndKeepsTheCookie() throws Exception {
    Server server = startLinked("empty");
    Server healthy = site.start();
    healthy.set(user, "x", 1);
    String id = user.id();
    link.cut();
    assertEquals("ok", server.set(user, "x", 2).toString());
    assertEquals("null", server.get(user, "x"));
    assertEquals(503, server.use(user.copy(), HttpSession::invalidate).status());
    assertEquals("log in, please", user.get(server.url("/secure")).toString());
    Server.Code signIn =
        (request, response) -> {
          request.getSession().setAttribute("user", "ada");
          return request.changeSessionId();
        };
    assertEquals(200, server.serve(user, signIn).status());
    assertEquals(id, user.id());

    Browser visitor = new Browser();
    assertEquals("ok", server.set(visitor, "x", 2).toString());
    assertFalse(visitor.cookies.containsKey("JSESSIONID"));
    assertEquals("1", healthy.get(user, "x"));
  }

  @Test
  void onlyRequestsThatUseTheSessionFailIfTheAuthenticatorCacheIsOff() throws Exception {
    Server server = startLinked("fail");
    server.set(user, "x", 1);
    link.cut();
    assertEquals(503, user.get(server.url("/")).status());
    NonLoginAuthenticator authenticator = new NonLoginAuthenticator();
    authenticator.setCache(false);
    server.context("").getPipeline().removeValve((Valve) server.context("").getAuthenticator());
    server.context("").getPipeline().addValve(authenticator);
    assertEquals("ok", user.get(server.url("/")).toString());
    assertEquals(503, server.serve(user, Server.reading("x")).status());
  }

  @Test
  void unreachableSessionGetsAProvisionalSessionThatMergesAfterThePartition() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    pair.cut();
    near.set(user, "x", 1);
    String id = user.id();
    Browser.Page page = far.set(user, "y", 2);
    assertEquals("ok", page.toString());
    assertEquals("1", page.header("Session-Mesh-Stale"));
    assertEquals(id, user.id());
    pair.heal();
    Patience.untilEquals("1", () -> far.get(user, "x"));
    Patience.untilEquals("2", () -> near.get(user, "y"));
  }

  @Test
  void invalidatingANewSessionDuringAPartitionLeavesNoProvisionalSession() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    near.set(user, "x", 1);
    pair.cut();
    Browser.Page page =
        near.serve(
            user,
            (request, response) -> {
              request.getSession().invalidate();
              request.getSession();
              String ended = request.changeSessionId();
              request.getSession().invalidate();
              return request.getSession(false) + " " + ended.equals(request.getSession().getId());
            });
    assertEquals("null false", page.toString());
  }

  @Test
  void onErrorEmptySetsTheUnknownRequestAttributeAndCountsTheOutage() throws Exception {
    Server server = startLinked("empty");
    server.set(user, "x", 1);
    link.cut();
    assertEquals(
        "true",
        server
            .serve(user, (request, response) -> request.getAttribute("session-mesh.unknown"))
            .toString());
    assertEquals(1, server.manager().getOutages());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void idChangeOrInvalidateDuringAnOutageReturns503AndIsCounted(boolean isLogin) throws Exception {
    Server server = startLinked("empty");
    server.set(user, "x", 1);
    Server.Code code =
        (request, response) -> {
          HttpSession session = request.getSession();
          link.cut();
          return assertThrows(
              MeshUnavailableException.class,
              isLogin ? request::changeSessionId : session::invalidate);
        };
    assertEquals(503, server.serve(user, code).status());
    assertEquals(1, server.manager().getOutages());
  }
}
