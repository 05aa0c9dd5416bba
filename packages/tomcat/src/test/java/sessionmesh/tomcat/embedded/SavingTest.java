package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Task;

/** P1 and P2: when a change is saved, and how the changes of two Tomcats merge. */
@ExtendWith(Cleanup.class)
class SavingTest {
  private final Site site = new Site();
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    one = site.start();
    two = site.start();
    one.set(user, "list", new ArrayList<>(List.of("a")));
  }

  @ParameterizedTest
  @EnumSource
  void responseIsNotSentUntilAnotherNodeHasTheChange(Way way) throws Exception {
    two.sidecar.pause();
    CountDownLatch isSet = new CountDownLatch(1);
    Server.Use write =
        session -> {
          session.setAttribute("x", 1);
          isSet.countDown();
        };
    Wire wire = new Wire(one.port()).send("/" + Server.query(way.after(write)));
    Task<String> head = Task.call(wire::head);
    isSet.await();
    head.assertWaits(200);
    two.sidecar.resume();
    assertTrue(head.result().startsWith("HTTP/1.1 " + way.status), head.result());
    Browser visitor = new Browser();
    visitor.cookies.put("JSESSIONID", head.result().replaceAll("(?s).*JSESSIONID=([^;]+).*", "$1"));
    assertEquals("1", two.get(visitor, "x"));
  }

  @Test
  void changesAreSavedAtAFlushAndAgainAtTheEndOfTheRequest() throws Exception {
    Gate gate = new Gate();
    Server.Code twice =
        (request, response) -> {
          request.getSession().setAttribute("x", "early");
          response.flushBuffer();
          gate.pass();
          request.getSession().setAttribute("x", "late");
          return "ok";
        };
    Task<?> page = one.begin(user, "/", gate, twice);
    // Without a version cookie, which the unfinished response has yet to give this browser.
    untilEquals("early", () -> two.get(user, "x"));
    gate.open();
    page.result();
    untilEquals("late", () -> two.get(user, "x"));
  }

  @Test
  void aChangeInPlaceAndARemovalReachTheOtherTomcat() throws Exception {
    two.use(user, session -> listIn(session).add("b"));
    one.use(user, session -> listIn(session).add("c"));
    assertEquals("[a, b, c]", two.get(user, "list"));
    two.use(user, session -> session.removeAttribute("list"));
    assertEquals("null", one.get(user, "list"));
  }

  @Test
  void aRequestThatOnlyReadsSavesNothing() throws Exception {
    long saves = one.manager().getSaves();
    assertEquals("[a]", one.get(user, "list"));
    assertEquals(saves, one.manager().getSaves());
    one.set(user, "x", 1);
    assertEquals(saves + 1, one.manager().getSaves());
  }

  @Test
  void slowRequestNeitherBlocksOthersNorOverwritesAttributesThatItOnlyRead() throws Exception {
    overlap(
        list -> {},
        () -> {
          one.set(user, "x", 1);
          assertEquals("1", two.get(user, "x"));
          two.use(user, session -> listIn(session).add("b"));
        });
    for (Server each : List.of(one, two)) {
      assertEquals("[a, b]", each.get(user, "list"));
      assertEquals("1", each.get(user, "x"));
      assertEquals("done", each.get(user, "slow"));
    }
  }

  @Test
  void mutationByASlowRequestWinsOverAnEarlierRemoteWrite() throws Exception {
    overlap(
        list -> list.add("late"),
        () -> {
          two.use(user, session -> listIn(session).add("b"));
          assertEquals("[a, b]", one.get(user, "list"));
        });
    assertEquals("[a, late]", two.get(user, "list"));
  }

  @Test
  void aSlowRequestKeepsTheIdleTimeThatAnotherTomcatHasSet() throws Exception {
    overlap(list -> {}, () -> two.use(user, session -> session.setMaxInactiveInterval(28_800)));
    for (Server each : List.of(one, two)) {
      Server.Code idle = (request, response) -> request.getSession().getMaxInactiveInterval();
      assertEquals("28800", each.serve(user, idle).text());
    }
  }

  /** A request on `one` gets the list, waits for `meanwhile`, uses the list, and sets "slow". */
  private void overlap(Consumer<List<String>> late, Task.Action meanwhile) throws Exception {
    Gate gate = new Gate();
    Server.Code slow =
        (request, response) -> {
          List<String> list = listIn(request.getSession());
          gate.pass();
          late.accept(list);
          request.getSession().setAttribute("slow", "done");
          return "ok";
        };
    Task<Browser.Page> page = one.begin(user, "/", gate, slow);
    meanwhile.run();
    gate.open();
    assertEquals("ok", page.result().toString());
  }

  @Test
  void aChangeOutsideOfRequestsIsSavedAtOnce() throws Exception {
    HttpSession session = one.manager().peek(user.id());
    two.set(user, "x", 1);
    untilEquals(1, () -> session.getAttribute("x"));
    session.setAttribute("y", 2);
    untilEquals("2", () -> two.get(user, "y"));
    session.removeAttribute("y");
    untilEquals("null", () -> two.get(user, "y"));
  }

  @Test
  void expiryEndsTheSessionAndNotifiesListenersOnBothTomcats() throws Exception {
    two.get(user, "x");
    one.use(user, session -> session.setMaxInactiveInterval(1));
    for (Server each : List.of(one, two)) {
      untilEquals(List.of(user.id()), () -> each.ended);
      assertEquals("no session", each.get(user, "x"));
    }
  }

  @Test
  void attributeThatIsSerializableOnlyWhilePassivatedIsShared() throws Exception {
    assertEquals(200, one.set(user, "x", new Connected()).status());
    assertEquals("0 connected", two.get(user, "x"));
    two.use(user, session -> ((Connected) session.getAttribute("x")).uses++);
    assertEquals("1 connected", one.get(user, "x"));
  }

  private static final class Connected implements HttpSessionActivationListener, Serializable {
    private Object connection = new Object();
    private int uses;

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      connection = null;
    }

    @Override
    public void sessionDidActivate(HttpSessionEvent event) {
      connection = new Object();
    }

    @Override
    public String toString() {
      return uses + (connection == null ? " passive" : " connected");
    }
  }

  @SuppressWarnings("unchecked") // reason: `start` has put it there
  private static List<String> listIn(HttpSession session) {
    return (List<String>) session.getAttribute("list");
  }
}
