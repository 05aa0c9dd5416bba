package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static sessionmesh.kit.Patience.untilEquals;

import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.Readiness;

/** What the readiness route tells a load balancer. */
@ExtendWith(Cleanup.class)
class ReadinessTest {
  private static final String NO_SIDECAR = "503 not ready: the sidecar is not ready";

  private final Site site = new Site();

  @Test
  void readinessEndpointAnswersUncachedAndOnlyAtItsExactPath() throws Exception {
    Server server = site.start();
    Browser.Page page = new Browser().get(server.url(Server.READY));
    assertEquals("ready", page.toString());
    assertEquals("no-store", page.header("Cache-Control"));
    assertEquals(404, new Browser().get(server.url("/META-INF/session-mesh/%72eady")).status());
  }

  @Test
  void pathBelowTheReadinessRouteReachesNoApplication() throws Exception {
    Server server = site.start();
    Server.Code page = (request, response) -> "internal";
    assertEquals("internal", server.serve(new Browser(), "/a/..;/", page).toString());
    assertEquals(404, server.serve(new Browser(), Server.READY + "/..;/..;/..;/", page).status());
  }

  @Test
  void readinessFailsWhileTheSidecarDrainsButRequestsAreStillServed() throws Exception {
    Pair pair = new Pair("--drain.readinessDelayMs 600000 --drain.deadlineMs 900000");
    Server server = site.start(manager -> manager.setPort(pair.near.port));
    assertEquals("ready", server.check());
    pair.near.signal("TERM");
    untilEquals(NO_SIDECAR, server::check);
    assertEquals("ok", server.set(new Browser(), "x", 1).toString());
  }

  @Test
  void readinessFailsWhileTheSidecarIsDownAndRecoversWithIt() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = site.start(manager -> manager.setPort(link.port()));
    assertEquals("ready", server.check());
    link.cut();
    assertEquals(NO_SIDECAR, server.check());
    link.leadTo(Sidecar.shared(0).port);
    untilEquals("ready", server::check);
  }

  /** Without a sidecar to report to, nothing but the Manager's start sets up the route. */
  @Test
  void readinessIgnoresTheSidecarWhenOnErrorIsEmpty() throws Exception {
    Link dead = new Link();
    Server server =
        site.start(
            manager -> {
              manager.setPort(dead.port());
              manager.setReconnectMs(0);
              manager.setOnError("empty");
            });
    assertEquals("ready", server.check());
  }

  @Test
  void customConditionFailsReadinessUntilItsApplicationStops() throws Exception {
    Server server = site.start(manager -> manager.setDrainMs(0));
    StandardContext shop = server.add("/shop##1");
    server.add("/shop##2");
    Readiness.require(server.context(""), () -> null);
    Readiness.require(shop, () -> "the cache is cold");
    assertEquals("503 not ready: the cache is cold", server.check());
    shop.stop();
    assertEquals("ready", server.check());
  }

  @Test
  void readinessFailsIfTheRequestedApplicationIsNotDeployed() throws Exception {
    Server server = site.start();
    String shop = server.url(Server.READY + "?app=/shop");
    assertEquals(503, new Browser().get(shop).status());
    server.add("/shop");
    assertEquals("ready", new Browser().get(shop).toString());
  }

  @Test
  void tomcatIsReadyAfterAnotherApplicationHasFailedToStart() throws Exception {
    Server server = site.start();
    StandardContext broken = server.application("/broken");
    broken.addApplicationListener("no.such.Listener");
    server.add(broken);
    assertFalse(broken.getState().isAvailable());
    assertEquals("ready", server.check());
  }

  @Test
  void readinessRecoversAfterTomcatIsRestarted() throws Exception {
    Server server = site.prepare(manager -> {});
    server.tomcat.getConnector().setProperty("bindOnInit", "false");
    server.add("");
    Browser user = new Browser();
    server.start().set(user, "x", 1);
    server.tomcat.stop();
    assertEquals("ready", server.start().check());
    assertEquals("1", server.get(user, "x"));
  }

  @Test
  void readinessEndpointAnswersEvenIfTheOnlyManagerNeverStarted() throws Exception {
    Server server = new Site().prepare(manager -> {}).start();
    StandardContext broken = new StandardContext();
    broken.setPath("/shop");
    broken.setParent(server.tomcat.getHost());
    broken.setManager(new MeshManager());
    assertEquals("ready", server.check());
  }

  @Test
  void customConditionIsDroppedWhenAnApplicationWithAnotherManagerStops() throws Exception {
    Server server = new Site().start();
    StandardContext plain = server.application("/plain");
    plain.setManager(new StandardManager());
    Readiness.require(server.add(plain), () -> "warming up");
    assertEquals("503 not ready: warming up", server.check());
    plain.stop();
    assertEquals("ready", server.check());
  }
}
