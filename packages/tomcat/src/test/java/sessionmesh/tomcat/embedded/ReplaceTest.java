package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.servlet.ServletException;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardThreadExecutor;
import org.apache.catalina.valves.rewrite.RewriteValve;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Task;

/** P7: what becomes of requests while one application is reloaded, replaced or removed. */
@ExtendWith(Cleanup.class)
class ReplaceTest {
  private static final String REPLACING = "503 not ready: an application is being replaced";

  private final Site site = new Site();
  private final Browser user = new Browser();

  @Test
  void reloadFailsReadinessButKeepsServingDuringTheNoticePeriod() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    assertEquals("ready", server.check());
    Task<?> reload = Task.run(server.context("")::reload);
    reload.awaitSleep();
    assertEquals(REPLACING, server.check());
    assertEquals("ok", server.set(user, "x", 1).toString());
    reload.assertWaits(200);
  }

  @Test
  void reloadFinishesRunningRequestsAndHoldsNewOnesUntilRestart() throws Exception {
    Server server = site.start();
    server.set(user, "x", 1);
    Gate gate = new Gate();
    Task<Browser.Page> running = server.begin(user, "/", gate, Server.dispatchingAfter(gate));
    Gate start = gateStart(server.context(""));
    Task<?> reload = Task.run(server.context("")::reload);
    reload.awaitSleep();

    Task<String> held = Task.call(() -> server.get(user, "x"));
    held.assertWaits(300);
    gate.open();
    assertEquals("ok", running.result().toString());
    start.awaitArrival();
    assertEquals(REPLACING, server.check());
    held.assertWaits(100);
    start.open();
    assertEquals("1", held.result());
    reload.result();
    assertEquals("ready", server.check());
    assertEquals(List.of(), server.ended);
  }

  @Test
  void aRunningRequestThatIsRewrittenDuringAReloadIsNotHeld() throws Exception {
    Server server = site.prepare(manager -> {});
    StandardContext shop = server.add("/shop");
    Gate gate = new Gate();
    RewriteValve rewrite =
        new RewriteValve() {
          @Override
          public void invoke(Request request, Response response)
              throws IOException, ServletException {
            if (request.getRequestURI().endsWith("/old")) gate.pass();
            super.invoke(request, response);
          }
        };
    shop.getPipeline().addValve(rewrite);
    server.start();
    rewrite.setConfiguration("RewriteRule ^/old$ /new");
    Server.Code path = (request, response) -> request.getPathInfo();
    Task<Browser.Page> running = server.begin(user, "/shop/old", gate, path);
    Gate start = gateStart(shop);
    Task<?> reload = Task.run(shop::reload);
    reload.awaitSleep();
    gate.open();
    assertEquals("/new", running.result().toString());
    start.open();
    reload.result();
  }

  @Test
  void redeployedApplicationServesAHeldRequestWithItsSessionAndSecureFlag() throws Exception {
    Server server = site.start();
    server.tomcat.getConnector().setSecure(true);
    server.add("/shop");
    server.serve(user, "/shop/", (request, response) -> request.getSession().getId());
    Gate start = replace(server, "/shop");
    Server.Code describe =
        (request, response) ->
            List.of(request.getContextPath(), request.isSecure(), request.getSession().getId());
    Task<Browser.Page> held = Task.call(() -> server.serve(user.copy(), "/shop/", describe));
    held.assertWaits(300);
    start.open();
    assertEquals("[/shop, true, " + user.id() + "]", held.result().text());
  }

  @Test
  void redeployNeitherHoldsNorWaitsForRequestsOfOtherApplications() throws Exception {
    Server server = site.start();
    server.add("/shop");
    server.add("/shop/admin");
    server.block("/");
    replace(server, "/shop");
    Server.Code name = (request, response) -> request.getContextPath();
    assertEquals("/shop/admin", server.serve(user, "/shop/admin/", name).toString());
    assertEquals("", server.serve(user, "/shopping", name).toString());
  }

  @Test
  void redeployHoldsRequestsOnAtMostHalfOfTheThreadsAndRejectsTheRest() throws Exception {
    Logs logs = new Logs();
    Server server = site.prepare(manager -> {});
    server.tomcat.getConnector().setProperty("maxThreads", "4");
    server.add("/shop");
    Gate start = replace(server.start(), "/shop");
    List<Integer> statuses = new CopyOnWriteArrayList<>();
    for (int count = 0; count < 5; count++) {
      Task.call(() -> statuses.add(new Browser().get(server.url("/shop/")).status()));
    }
    Patience.untilEquals(List.of(503, 503, 503), () -> statuses);
    assertEquals(REPLACING, server.check());
    start.open();
    Patience.untilEquals(List.of(503, 503, 503, 200, 200), () -> statuses);
    assertEquals(1, logs.with("SM_TOMCAT_HOLD").size());
  }

  @Test
  void heldRequestGets503AfterHoldMs() throws Exception {
    Server server = site.start(manager -> manager.setHoldMs(200));
    server.add("/shop");
    replace(server, "/shop");
    long start = System.nanoTime();
    Browser.Page page = user.get(server.url("/shop/"));
    assertTrue(Patience.msSince(start) >= 200);
    assertEquals("503 The application is starting. Try again in a moment.", page.toString());
    assertEquals("5", page.header("Retry-After"));
  }

  @Test
  void withDrainMsZeroNoRequestIsAwaitedOrHeld() throws Exception {
    Server server = site.prepare(manager -> manager.setDrainMs(0));
    server.add("/shop");
    server.start().block("/shop/");
    replace(server, "/shop");
    assertEquals(404, user.get(server.url("/shop/")).status());
  }

  @Test
  void undeployingAnOldParallelVersionKeepsTomcatReady() throws Exception {
    Server server = site.prepare(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    StandardContext old = server.add("/shop##1");
    server.start().serve(user, "/shop/", (request, response) -> request.getSession().getId());
    Gate running = server.block("/shop/");
    server.add("/shop##2");
    assertEquals("ready", server.check());
    Task<?> removal = Task.run(() -> server.tomcat.getHost().removeChild(old));
    removal.awaitSleep();
    assertEquals("ready", server.check());
    assertEquals("ok", new Browser().get(server.url("/shop/")).toString());

    // Its own users wait, because its running requests may still change their sessions.
    Server.Code id = (request, response) -> request.getSession().getId();
    Task<Browser.Page> held = Task.call(() -> server.serve(user.copy(), "/shop/", id));
    held.assertWaits(300);
    running.open();
    removal.result();
    assertEquals(user.id(), held.result().text());
  }

  @Test
  void undeployedApplicationReturns404AndReadinessRecovers() throws Exception {
    Server server = site.prepare(manager -> {});
    StandardContext shop = server.add("/shop");
    server.start();
    long start = System.nanoTime();
    server.tomcat.getHost().removeChild(shop);
    assertEquals(404, user.get(server.url("/shop/")).status());
    assertTrue(Patience.msSince(start) >= 5_000, "A successor has five seconds to appear");
    assertEquals("ready", server.check());
  }

  @Test
  void holdWarningIsLoggedOncePerRedeployWithTheSharedExecutorsThreadLimit() throws Exception {
    Logs logs = new Logs();
    Server server = site.prepare(manager -> manager.setHoldMs(1));
    StandardThreadExecutor shared = new StandardThreadExecutor();
    shared.setName("shared");
    shared.setMaxThreads(8_642);
    server.tomcat.getService().addExecutor(shared);
    server.tomcat.getConnector().getProtocolHandler().setExecutor(shared);
    server.start();
    for (String name : List.of("/shop", "/blog")) {
      server.add(name);
      replace(server, name);
      Browser.Page page = user.get(server.url(name + "/"));
      assertEquals(503, page.status());
      assertTrue(page.header("Content-Type").startsWith("text/plain"));
    }
    assertEquals(
        2, logs.with("SM_TOMCAT_HOLD").stream().filter(each -> each.contains("4321")).count());
  }

  /** Removes an application, and returns when its successor is held in its start. */
  static Gate replace(Server server, String name) throws Exception {
    StandardContext successor = server.application(name);
    Gate start = gateStart(successor);
    Task.run(
        () -> {
          server.tomcat.getHost().removeChild(server.context(name));
          server.add(successor);
        });
    start.awaitArrival();
    return start;
  }

  private static Gate gateStart(StandardContext context) {
    Gate gate = new Gate();
    context.addLifecycleListener(
        event -> {
          if (Lifecycle.CONFIGURE_START_EVENT.equals(event.getType())) gate.pass();
        });
    return gate;
  }
}
