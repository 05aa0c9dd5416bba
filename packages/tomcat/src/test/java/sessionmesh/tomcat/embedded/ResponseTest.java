package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.servlet.AsyncContext;
import javax.servlet.http.Cookie;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import org.apache.tomcat.util.threads.ThreadPoolExecutor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.internal.request.Exchange;

/** What a response says about its session: the status, the cookies and the stale mark. */
@ExtendWith(Cleanup.class)
class ResponseTest {
  private static final String STALE = "Session-Mesh-Stale";

  private final Site site = new Site();
  private final Browser user = new Browser();
  private Link link;

  private Server startLinked(String onError) throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    return site.start(Site.behind(link, onError));
  }

  @Test
  void staleHeaderIsSentOnlyToUsersWhoSawAChangeAcrossThePartition() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    near.set(user, "x", "old");
    assertEquals("old", far.get(user, "x"));
    pair.cut();
    for (Way way : Way.values()) {
      Browser writer = user.copy();
      Browser reader = user.copy();
      assertEquals(
          way.status,
          near.serve(writer, way.after(session -> session.setAttribute("x", way.name()))).status());
      assertEquals(
          way.status, near.serve(reader, way.after(session -> session.getAttribute("x"))).status());
      assertEquals("1", far.serve(writer, Server.reading("x")).header(STALE), way.name());
      assertEquals("1", far.serve(reader, Server.reading("x")).header(STALE), way.name());
    }
    assertNull(far.serve(user, Server.reading("x")).header(STALE));
  }

  @Test
  void aLateReadDoesNotReplaceTheVersionCookieOfTheNextWrite() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    near.set(user, "x", "old");
    assertEquals("old", far.get(user, "x"));
    pair.cut();
    Browser otherTab = user.copy();
    near.set(user, "x", "first");
    String lateCookie = near.serve(otherTab, Server.reading("x")).header("Set-Cookie");
    assertTrue(lateCookie.startsWith("mesh-token-"), lateCookie);
    near.set(user, "x", "second");
    Map<String, String> newest = Map.copyOf(user.cookies);
    assertEquals(2, newest.size(), newest.toString());
    user.takeCookie(lateCookie);
    assertTrue(user.cookies.entrySet().containsAll(newest.entrySet()), user.cookies.toString());
    near.set(user, "x", "third");
    assertEquals(2, user.cookies.size(), user.cookies.toString());
  }

  /** The sidecar reuses a name after a minute, which an asynchronous request can outlast. */
  @Test
  void theLaterOfTwoSavesDecidesWhetherAVersionCookieIsRemoved() throws Exception {
    Server server = site.start();
    user.takeCookie("mesh-token-b=old");
    Server.Code code =
        (request, response) -> {
          Exchange exchange = Exchange.currentOrCreate();
          exchange.cookies.setVersionCookies(
              server.context(""), Map.of("mesh-token-a", "0", "mesh-token-b", "new"));
          exchange.cookies.setVersionCookies(
              server.context(""), Map.of("mesh-token-a", "new", "mesh-token-b", "0"));
          return null;
        };
    server.serve(user, code);
    assertEquals(Map.of("mesh-token-a", "new"), user.cookies);
  }

  @Test
  void aVersionCookieWithoutAValueIsIgnored() throws Exception {
    Server server = site.start();
    server.set(user, "x", 1);
    String url = server.url("/" + Server.query(Server.reading("x")));
    String cookies = "mesh-token-a; " + user.cookieHeader();
    assertEquals("1", new Browser().get(url, "Cookie", cookies).toString());
  }

  @Test
  void applicationCookiesAreKeptWhenTheSessionCookieIsSuppressed() throws Exception {
    Server server = startLinked("empty");
    link.cut();
    Server.Code code =
        (request, response) -> {
          response.addCookie(new Cookie("theme", "dark"));
          return request.getSession().isNew();
        };
    server.serve(user, code);
    assertEquals(Map.of("theme", "dark"), user.cookies);
  }

  @Test
  void unserializableValueReturns500AndLogsAStackTrace() throws Exception {
    Logs logs = new Logs();
    Server server = site.start(manager -> manager.setUnserializable("fail"));
    Browser.Page page = server.set(user, "x", new ArrayList<>(List.of(new Object())));
    assertEquals(500, page.status());
    assertNull(page.header("Retry-After"));
    assertTrue(logs.await("GET /").contains("\tat "));
  }

  @ParameterizedTest
  @EnumSource(names = {"SMALL_BODY", "LARGE_BODY", "FLUSH", "REDIRECT"})
  void failedSaveReturnsOneErrorPageAndLogsOneLine(Way way) throws Exception {
    Logs logs = new Logs();
    Server server = startLinked("fail");
    Browser.Page page = server.serve(user, way.after(session -> link.cut()));
    assertEquals(503, page.status());
    assertTrue(page.text().contains("Sessions are not available"), page.text());
    assertEquals(1, logs.with("[session-mesh] GET /").size());
  }

  @Test
  void aChangeOnAnotherThreadIsSavedWhenItsRequestCompletes() throws Exception {
    Server server = site.start();
    assertEquals("page", changeOnAnotherThread(server, () -> {}).toString());
    assertEquals("[late]", site.start().get(user, "list"));
  }

  @Test
  void failedSaveOfAnAsynchronousChangeReturns503WithoutTheBody() throws Exception {
    Browser.Page page = changeOnAnotherThread(startLinked("fail"), () -> link.cut());
    assertEquals("503", page.toString());
    assertEquals("close", page.header("Connection"));
  }

  /** The change comes after `meanwhile`, when the request has given up its first thread. */
  @SuppressWarnings("unchecked") // reason: the first line puts the list there
  private Browser.Page changeOnAnotherThread(Server server, Task.Action meanwhile)
      throws Exception {
    server.set(user, "list", new ArrayList<>());
    CompletableFuture<AsyncContext> begun = new CompletableFuture<>();
    Server.Code code =
        (request, response) -> {
          AsyncContext async = request.startAsync();
          async.setTimeout(0);
          begun.complete(async);
          return "page";
        };
    Task<Browser.Page> page = Task.call(() -> server.serve(user, code));
    AsyncContext async = begun.get(Patience.MS, TimeUnit.MILLISECONDS);
    awaitIdleThreads(server);
    HttpSession session = ((HttpServletRequest) async.getRequest()).getSession();
    List<String> list = (List<String>) session.getAttribute("list");
    meanwhile.run();
    list.add("late");
    async.complete();
    return page.result();
  }

  private static void awaitIdleThreads(Server server) throws Exception {
    ThreadPoolExecutor threads =
        (ThreadPoolExecutor) server.tomcat.getConnector().getProtocolHandler().getExecutor();
    Patience.untilEquals(0, threads::getActiveCount);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedSaveOnTheFirstThreadReturns503WhateverStatusAnotherThreadSets(boolean redirects)
      throws Exception {
    Server server = startLinked("fail");
    server.set(user, "x", 1);
    CompletableFuture<AsyncContext> begun = new CompletableFuture<>();
    Server.Code code =
        (request, response) -> {
          request.getSession().setAttribute("x", 2);
          link.cut();
          AsyncContext async = request.startAsync();
          async.setTimeout(0);
          begun.complete(async);
          return null;
        };
    Task<Browser.Page> page = Task.call(() -> server.serve(user, code));
    AsyncContext async = begun.get(Patience.MS, TimeUnit.MILLISECONDS);
    awaitIdleThreads(server);
    // The change stays lost even if the sidecar is back in time.
    link.leadTo(server.sidecar.port);
    HttpServletResponse response = (HttpServletResponse) async.getResponse();
    if (redirects) response.sendRedirect("/thanks");
    else response.setStatus(200);
    async.complete();
    assertEquals(503, page.result().status());
  }

  @Test
  void secondFlushSavesChangesMadeAfterTheFirst() throws Exception {
    Server there = site.start();
    there.set(user, "x", 0);
    Gate gate = new Gate();
    Server.Code stream =
        (request, response) -> {
          response.flushBuffer();
          request.getSession().setAttribute("x", 1);
          response.flushBuffer();
          gate.pass();
          return "ok";
        };
    site.start().begin(user, "/", gate, stream);
    Patience.untilEquals("1", () -> there.get(user, "x"));
  }

  @Test
  void expireIsIgnoredForASessionThatIsKnownToBeStale() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    Browser other = new Browser();
    Browser current = new Browser();
    for (Browser each : List.of(user, other, current)) far.set(each, "x", 1);
    pair.cut();
    near.set(user, "x", 2);
    far.use(user, session -> far.manager().findSession(user.id()).expire());
    far.use(user, session -> far.manager().findSession(other.id()).expire());
    far.use(current, session -> far.manager().findSession(current.id()).expire());
    assertEquals("1", far.get(user, "x"));
    assertEquals("no session", far.get(other, "x"));
    assertEquals("no session", far.get(current, "x"));
  }

  @Test
  void failedSaveDoesNotAffectTheNextRequestOnTheSameConnection() throws Exception {
    Server server = startLinked("fail");
    Server.Code late =
        (request, response) -> {
          HttpSession session = request.getSession();
          response.setContentLength(2);
          response.flushBuffer();
          link.cut();
          session.setAttribute("x", 1);
          return "ok";
        };
    Wire wire = new Wire(server.port());
    wire.get("/" + Server.query(late));
    assertTrue(wire.get("/").startsWith("HTTP/1.1 200"));
  }

  @Test
  void attributeIsPassivatedAtTheEndOfTheRequestAndNotAtAFlush() throws Exception {
    Packable value = new Packable();
    Server.Code code =
        (request, response) -> {
          request.getSession().setAttribute("x", value);
          response.flushBuffer();
          return value.toString();
        };
    assertEquals("never packed", site.start().serve(user, code).toString());
    Server there = site.start();
    Patience.untilEquals("packed", () -> there.get(user, "x"));
  }

  private static final class Packable implements HttpSessionActivationListener, Serializable {
    private static final long serialVersionUID = 1;
    private volatile String state = "never packed";

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      state = "packed";
    }

    @Override
    public String toString() {
      return state;
    }
  }
}
