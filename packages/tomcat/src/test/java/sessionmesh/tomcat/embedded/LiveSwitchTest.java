package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.until;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.servlet.http.HttpSession;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.LiveSwitch;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.live.PrivateField;

/** The change of a running application's Manager. One Tomcat begins plain, and one connected. */
@ExtendWith(Cleanup.class)
@Tag("slow")
class LiveSwitchTest {
  private static final byte[] PLAIN = "<Context/>".getBytes();

  private final Site site = new Site(manager -> manager.setRebindRoute(true));
  private final Browser user = new Browser();
  private Server tomcat;
  private Server other;
  private Link link;
  private List<Context> applications;

  @BeforeEach
  void start() throws Exception {
    tomcat = site.prepare(manager -> {});
    tomcat.tomcat.getEngine().setJvmRoute("one");
    applications = List.of(tomcat.addPlain(""));
    tomcat.start();
    link = Link.to(tomcat.sidecar.port);
    other = site.prepare(manager -> {});
    other.tomcat.getEngine().setJvmRoute("two");
    other.add("");
    other.start();
  }

  private byte[] xml(String attributes) {
    return site.contextXml(link.port(), "reconnectMs='0' rebindRoute='true' " + attributes);
  }

  private void connect(String attributes) throws Exception {
    assertTrue(LiveSwitch.connect(() -> applications, xml(attributes), () -> true));
  }

  /** The counts of moved, waiting and unmovable sessions. */
  private String progress() {
    return LiveSwitch.progress(applications).get(0).subList(1, 4).toString();
  }

  private void connectAndMove(int count) throws Exception {
    connect("");
    untilEquals("[" + count + ", 0, 0]", this::progress);
  }

  private HttpSession keptSessionOf(Browser browser) throws Exception {
    AtomicReference<HttpSession> kept = new AtomicReference<>();
    tomcat.use(browser, kept::set);
    return kept.get();
  }

  @Test
  void keptSessionsLoginsAndLocalValuesMoveWithoutAnyListenerCall() throws Exception {
    Browser ada = tomcat.logIn("ada");
    Object connection = new Object();
    tomcat.set(ada, "connection", connection);
    HttpSession kept = keptSessionOf(ada);
    user.get(tomcat.url("/secure"));
    connectAndMove(2);

    Assertions.assertSame(kept, keptSessionOf(ada));
    Assertions.assertSame(connection, kept.getAttribute("connection"));
    kept.setAttribute("note", "from a WebSocket");
    assertEquals("from a WebSocket", other.get(ada.copy(), "note"));
    assertEquals("ada", other.who(ada.copy()));
    user.post(tomcat.url("/j_security_check"), "j_username=bob&j_password=" + Server.PASSWORD);
    assertEquals("ok", user.get(other.url("/secure")).toString());
    assertEquals(2, tomcat.begun.get());
    assertEquals(List.of(), tomcat.ended);
    kept.invalidate();
    assertEquals("nobody", other.who(ada));
  }

  @Test
  void movedSessionExpiresWhenItWouldHave() throws Exception {
    HttpSession kept = keptSessionOf(user);
    kept.setMaxInactiveInterval(600);
    Object session = applications.get(0).getManager().findSession(kept.getId());
    long usedAt = System.currentTimeMillis() - 592_000;
    PrivateField.THIS_ACCESSED_TIME.set(session, usedAt);
    PrivateField.LAST_ACCESSED_TIME.set(session, usedAt);
    connect("");
    untilEquals(List.of(user.id()), () -> tomcat.ended);
  }

  @Test
  void proofFailsWithoutASidecarOrItsPeerOrTheKey() throws Exception {
    tomcat.set(user, "cart", "tea");
    LiveSwitch.prove(applications, xml(""));
    Assertions.assertThrows(
        LifecycleException.class, () -> LiveSwitch.prove(applications, xml("keyFile='absent'")));
    Pair pair = new Pair();
    pair.cut();
    link.leadTo(pair.near.port);
    Assertions.assertThrows(
        LifecycleException.class, () -> LiveSwitch.prove(applications, xml("")));
    link.cut();
    Assertions.assertThrows(
        MeshUnavailableException.class, () -> LiveSwitch.prove(applications, xml("")));
    assertTrue(tomcat.check().startsWith("404"));
  }

  @Test
  void managerThatDoesNotStartOrIsNotCommittedLeavesTomcatsOwn() throws Exception {
    tomcat.set(user, "cart", "tea");
    Manager own = applications.get(0).getManager();
    Assertions.assertThrows(LifecycleException.class, () -> connect("onError='typo'"));
    Assertions.assertFalse(LiveSwitch.connect(() -> applications, xml(""), () -> false));
    Assertions.assertSame(own, applications.get(0).getManager());
    assertEquals("tea", tomcat.get(user, "cart"));
    connectAndMove(1);
    assertEquals("tea", other.get(user, "cart"));
  }

  @Test
  void oldManagerServesWhileTheSidecarIsDeadAndTheMoveThenGoesOn() throws Exception {
    tomcat.set(user, "cart", "tea");
    LiveSwitch.connect(
        () -> applications,
        xml(""),
        () -> {
          link.cut();
          return true;
        });
    until("a move has failed", () -> !"".equals(LiveSwitch.progress(applications).get(0).get(4)));
    assertEquals("ok", tomcat.set(user, "cart", "jam").toString());
    link.leadTo(tomcat.sidecar.port);
    untilEquals("[1, 0, 0]", this::progress);
    assertEquals("jam", other.get(user, "cart"));
  }

  @Test
  void requestDoesNotWaitForAHungSaveAndItsLogoutStands() throws Exception {
    tomcat.set(user, "cart", "tea");
    Gate save = new Gate();
    link.holdAt("MESH.SAVE", save);
    connect("");
    save.awaitArrival();
    Browser thief = user.copy();
    assertEquals("ok", tomcat.use(user, HttpSession::invalidate).toString());
    assertEquals("no session", tomcat.get(thief, "cart"));
    save.open();
    until("the mover has ended", () -> !isMoverRunning());
    assertEquals("no session", tomcat.get(thief, "cart"));
    untilEquals("no session", () -> other.get(thief, "cart"));
  }

  private static boolean isMoverRunning() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(each -> each.getName().startsWith("session-mesh mover"));
  }

  @Test
  void sessionOfARunningRequestIsSpared() throws Exception {
    tomcat.set(new Browser(), "cart", "tea");
    Gate gate = new Gate();
    Task<Browser.Page> page = begin(gate, (request, response) -> "ok");
    connect("");
    untilEquals("[1, 1, 0]", this::progress);
    gate.open();
    page.result();
    untilEquals("[2, 0, 0]", this::progress);
  }

  /** Begins a request that gets the user's session and its cart, and then waits. */
  private Task<Browser.Page> begin(Gate gate, Server.Code rest) throws Exception {
    return tomcat.begin(
        user,
        "/",
        gate,
        (request, response) -> {
          request.setAttribute("cart", request.getSession().getAttribute("cart"));
          gate.pass();
          return rest.serve(request, response);
        });
  }

  @Test
  @SuppressWarnings("unchecked")
  void requestThatOutlastsTheSparingKeepsItsLoginAndItsChange() throws Exception {
    tomcat.set(user, "cart", new ArrayList<String>());
    Gate gate = new Gate();
    Task<Browser.Page> page =
        begin(
            gate,
            (request, response) -> {
              request.login("ada", Server.PASSWORD);
              ((List<String>) request.getAttribute("cart")).add("tea");
              return "ok";
            });
    connect("drainMs='0'");
    untilEquals("[1, 0, 0]", this::progress);
    Browser before = user.copy();
    gate.open();
    assertEquals("ok", page.result().toString());
    untilEquals("[tea]", () -> other.get(user.copy(), "cart"));
    assertEquals("ada", other.who(user));
    assertEquals("nobody", other.who(before));
  }

  @Test
  void stopMovesTheRestAtOnce() throws Exception {
    tomcat.set(user, "cart", "tea");
    connect("");
    applications.get(0).stop();
    assertEquals(List.of(), tomcat.ended);
    assertEquals("tea", other.get(user, "cart"));
  }

  @Test
  void stoppedApplicationStartsWithOurManager() throws Exception {
    applications.get(0).stop();
    connect("");
    applications.get(0).start();
    assertEquals(MeshManager.class, applications.get(0).getManager().getClass());
    tomcat.set(user, "cart", "tea");
    assertEquals("tea", other.get(user, "cart"));
  }

  @Test
  void sessionThatTheMeshRefusesStaysWithTheOldManager() throws Exception {
    tomcat.set(user, "connection", new Object());
    connect("unserializable='fail'");
    untilEquals("[0, 0, 1]", this::progress);
    assertTrue(tomcat.get(user, "connection").startsWith("java.lang.Object"));
  }

  private void untilTaken(Browser browser) throws Exception {
    until(
        "Tomcat's Manager has the session",
        () -> {
          tomcat.get(browser, "cart");
          return applications.get(0).getManager().findSessions().length > 0;
        });
  }

  @Test
  void userWhoHasChangedHostsLeavesTheMeshWithTheSessionAndComesAgain() throws Exception {
    connectAndMove(0);
    Browser ada = other.logIn("ada");
    other.set(ada, "cart", "tea");
    other.set(user, "cart", "jam");
    HttpSession kept = keptSessionOf(ada);
    assertEquals("tea", tomcat.get(ada, "cart"));
    assertTrue(ada.id().endsWith("~.one"), ada.id());

    LiveSwitch.disconnect(applications, PLAIN);
    assertEquals(StandardManager.class, applications.get(0).getManager().getClass());
    untilTaken(ada);
    untilEquals("no session", () -> other.get(ada.copy(), "cart"));
    link.cut();
    assertEquals("ready", tomcat.check());
    LiveSwitch.finish(applications);
    assertEquals("ready", tomcat.check());
    Assertions.assertSame(kept, keptSessionOf(ada));
    assertEquals("ada", tomcat.who(ada));
    assertEquals(List.of(), tomcat.ended);
    assertEquals("jam", other.get(user, "cart"));

    link.leadTo(tomcat.sidecar.port);
    connect("");
    assertEquals("tea", tomcat.get(ada, "cart"));
    untilEquals("[1, 0, 0]", this::progress);
    assertEquals("tea", tomcat.get(ada, "cart"));
    untilEquals("ada", () -> other.who(ada.copy()));
  }

  @Test
  void userWithAnEndlessRequestLeavesTheMeshToo() throws Exception {
    connect("drainMs='0'");
    other.set(user, "cart", "tea");
    assertEquals("tea", tomcat.get(user, "cart"));
    Gate gate = new Gate();
    Task<Browser.Page> stream = begin(gate, Server.reading("cart"));
    LiveSwitch.disconnect(applications, PLAIN);
    untilTaken(user);
    tomcat.set(user, "cart", "jam");
    untilEquals("no session", () -> other.get(user.copy(), "cart"));
    LiveSwitch.finish(applications);
    gate.open();
    assertEquals("jam", stream.result().toString());
    assertEquals("jam", tomcat.get(user, "cart"));
    assertEquals(List.of(), tomcat.ended);
  }

  @Test
  void deadSidecarFailsARequestDuringTheRemovalAndLogsNobodyOut() throws Exception {
    connectAndMove(0);
    other.set(user, "cart", "tea");
    LiveSwitch.disconnect(applications, PLAIN);
    link.cut();
    assertEquals(503, tomcat.set(user, "cart", "jam").status());
    link.leadTo(tomcat.sidecar.port);
    untilTaken(user);
    assertEquals("tea", tomcat.get(user, "cart"));
  }

  @Test
  void setupDuringAnUnfinishedRemovalKeepsTakenAndOtherSessions() throws Exception {
    Browser absent = new Browser();
    tomcat.set(absent, "cart", "jam");
    tomcat.set(user, "cart", "tea");
    HttpSession kept = keptSessionOf(absent);
    connectAndMove(2);
    LiveSwitch.disconnect(applications, PLAIN);
    untilTaken(user);
    Assertions.assertFalse(LiveSwitch.connect(() -> applications, xml(""), () -> false));
    connect("");
    // A session that is still in the mesh must not leave it, because another Tomcat may serve it.
    assertEquals("jam", other.get(absent.copy(), "cart"));
    untilEquals("[1, 0, 0]", this::progress);
    untilEquals("tea", () -> other.get(user.copy(), "cart"));
    kept.setAttribute("cart", "figs");
    untilEquals("figs", () -> other.get(absent.copy(), "cart"));
    assertEquals("ready", tomcat.check());
    assertEquals(List.of(), tomcat.ended);

    LiveSwitch.disconnect(applications, PLAIN);
    untilTaken(user);
    assertEquals("tea", tomcat.get(user, "cart"));
  }
}
