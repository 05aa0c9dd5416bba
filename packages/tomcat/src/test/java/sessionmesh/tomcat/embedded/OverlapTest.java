package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayList;
import java.util.List;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;

/** The hint that a save may have undone another Tomcat's change. */
@ExtendWith(Cleanup.class)
class OverlapTest {
  private static final Server.Use ADD = session -> cartOf(session).add("tea");

  private final Site site = new Site();
  private final Browser user = new Browser();
  private Logs logs;
  private Link link;
  private Server one;

  @BeforeEach
  void start() throws Exception {
    logs = new Logs();
    link = Link.to(Sidecar.shared(0).port);
    one = site.start(Site.behind(link, "fail"));
    one.set(user, "cart", new ArrayList<String>());
  }

  @SuppressWarnings("unchecked")
  private static List<String> cartOf(HttpSession session) {
    return (List<String>) session.getAttribute("cart");
  }

  private void during(Server.Use slow, Task.Action meanwhile) throws Exception {
    Gate gate = new Gate();
    Server.Code waiting =
        (request, response) -> {
          slow.of(request.getSession());
          gate.pass();
          return "ok";
        };
    Task<Browser.Page> page = one.begin(user, "/", gate, waiting);
    meanwhile.run();
    gate.open();
    page.result();
  }

  private List<String> hinted() {
    return logs.with("SM_TOMCAT_OVERLAP").stream().map(line -> line.split("\"")[1]).toList();
  }

  @Test
  void warnsOnceWhenASaveOverwritesAnotherTomcatsChange() throws Exception {
    Server two = site.start();
    for (int round = 0; round < 2; round++) {
      during(ADD, () -> two.use(user, session -> cartOf(session).add("honey")));
    }
    assertEquals(List.of("cart"), hinted());
  }

  @Test
  void warnsOfAnOverwriteEvenIfALaterRequestLoadedTheRemoteChange() throws Exception {
    Server two = site.start();
    during(
        ADD,
        () -> {
          two.use(user, session -> cartOf(session).add("honey"));
          assertEquals("[honey]", one.get(user, "cart"));
        });
    assertEquals(List.of("cart"), hinted());
  }

  @Test
  void warnsOfAnOverwriteEvenIfBothTomcatsMadeTheSameChange() throws Exception {
    Server two = site.start();
    during(
        ADD,
        () -> {
          two.use(user, ADD);
          assertEquals("[tea]", one.get(user, "cart"));
        });
    assertEquals(List.of("cart"), hinted());
  }

  @Test
  void warnsOfAnOverwriteInTheFirstRequestAfterLogin() throws Exception {
    Server two = site.start();
    one.serve(user, (request, response) -> request.changeSessionId());
    during(ADD, () -> two.use(user, session -> cartOf(session).add("honey")));
    assertEquals(List.of("cart"), hinted());
  }

  @Test
  void doesNotWarnForReadsOrWritesToDifferentAttributes() throws Exception {
    Server two = site.start();
    during(session -> session.setAttribute("cart", cartOf(session)), () -> two.use(user, ADD));
    during(ADD, () -> two.get(user, "cart"));
    for (String page : List.of("first", "second")) {
      during(session -> session.setAttribute("page", page), () -> two.use(user, ADD));
    }
    assertEquals(List.of(), hinted());
  }

  @Test
  void doesNotWarnForConcurrentRequestsOnOneTomcat() throws Exception {
    during(ADD, () -> one.use(user, ADD));
    during(ADD, () -> one.use(user, session -> session.setMaxInactiveInterval(600)));
    during(ADD, () -> one.sidecar.ask("MESH.LOAD", site.keyOf(user)));
    during(ADD, () -> one.serve(user, (request, response) -> request.changeSessionId()));
    during(ADD, () -> one.set(user, "cart", new ArrayList<String>()));
    assertEquals(List.of(), hinted());
  }

  @Test
  void doesNotWarnForADoubleClickedLogin() throws Exception {
    Gate change = new Gate();
    Gate firstGate = new Gate();
    Gate secondGate = new Gate();
    Browser again = user.copy();
    link.holdAt("REGENERATED", change);
    Server.Code firstClick =
        (request, response) -> {
          request.changeSessionId();
          firstGate.pass();
          return cartOf(request.getSession()).add("tea");
        };
    Server.Code secondClick =
        (request, response) -> {
          request.getSession();
          secondGate.pass();
          request.changeSessionId();
          return cartOf(request.getSession()).add("tea");
        };
    Task<Browser.Page> first = one.begin(user, "/", change, firstClick);
    Task<Browser.Page> second = Task.call(() -> one.serve(again, secondClick));
    Patience.until("the second click waits", () -> Server.waitingCount() == 1);
    change.open();
    firstGate.awaitArrival();
    secondGate.open();
    assertEquals("true", second.result().toString());
    firstGate.open();
    assertEquals("true", first.result().toString());
    assertNotEquals(user.id(), again.id());
    assertEquals(List.of(), hinted());
  }
}
