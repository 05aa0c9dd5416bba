package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.startup.FailedContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.internal.drain.ServerReadiness;

/** What the readiness route tells roll.sh. */
@ExtendWith(Cleanup.class)
class RollTest {
  private static final String ROLL = "Session-Mesh-Roll";

  private final Site site = new Site();

  private static String header(Server server, String query) throws Exception {
    Browser.Page page = new Browser().get(server.url(Server.READY + query), ROLL, "1");
    assertTrue(List.of(200, 503).contains(page.status()));
    return page.header(ROLL);
  }

  private static List<String> values(Server server, String query, String name) throws Exception {
    return Arrays.stream(header(server, query).split(" "))
        .filter(each -> each.startsWith(name + "="))
        .map(each -> each.substring(name.length() + 1))
        .toList();
  }

  private static StandardContext broken(Server server, String name) {
    StandardContext context = server.application(name);
    context.addApplicationListener("no.such.Listener");
    return context;
  }

  @Test
  void rollHeaderHasAnAnonymousSidecarIdAndThePeerCount() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    Patience.untilEquals(
        "checks=unknown node=X peers=1 serving=X",
        () -> header(near, "").replaceAll("[0-9a-f]{8}", "X"));
    assertNotEquals(values(near, "", "node"), values(far, "", "node"));
    assertTrue(new Browser().get(near.url(Server.READY)).headers().firstValue(ROLL).isEmpty());
    pair.cut();
    assertEquals(List.of("0"), values(near, "", "peers"));
  }

  @Test
  void rollHeaderListsAFailedApplicationUnlessAnotherOneIsRequested() throws Exception {
    Server good = site.start();
    good.add("/shop");
    Server bad = site.start();
    bad.add(broken(bad, "/shop"));
    List<String> shop = values(good, "?app=/shop", "serving");
    assertEquals(1, shop.size());
    assertEquals(shop, values(bad, "", "failed"));
    assertEquals(shop, values(bad, "?x=1&app=shop", "failed"));
    assertEquals(List.of(), values(bad, "?app=/", "failed"));
    assertEquals(List.of(), values(bad, "?app=/missing", "failed"));
  }

  @Test
  void rollHeaderListsAnApplicationAsServingIfAnyOfItsVersionsRuns() throws Exception {
    Server server = site.start();
    server.add("/shop##1");
    server.add(broken(server, "/shop##2"));
    assertEquals(List.of(), values(server, "", "failed"));
    assertEquals(2, values(server, "", "serving").size());
  }

  @Test
  void rollHeaderListsAnotherHostsUnreadableContextAsFailed() throws Exception {
    Server server = site.start();
    StandardHost staff = new StandardHost();
    staff.setName("staff");
    server.tomcat.getEngine().addChild(staff);
    FailedContext placeholder = new FailedContext();
    placeholder.setName("");
    placeholder.setPath("");
    assertThrows(IllegalStateException.class, () -> staff.addChild(placeholder));
    assertEquals(1, values(server, "", "failed").size());
    assertNotEquals(values(server, "", "serving"), values(server, "", "failed"));
  }

  @Test
  void rollHeaderReportsLoadBalancerChecksButIgnoresRollScriptRequests() throws Exception {
    Server server = site.start();
    for (int i = 0; i < 8; i++) assertEquals(List.of("unknown"), values(server, "", "checks"));
    assertEquals(-1, ServerReadiness.of(server.context("")).facts().indexOf("checkedAgoMs"));
    Patience.untilEquals(
        List.of("regular"),
        () -> {
          server.check();
          return values(server, "", "checks");
        });
    Patience.untilEquals(List.of("stopped"), () -> values(server, "", "checks"));
  }
}
