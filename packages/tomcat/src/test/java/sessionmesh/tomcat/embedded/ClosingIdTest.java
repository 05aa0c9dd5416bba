package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static sessionmesh.kit.Patience.until;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.servlet.AsyncContext;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshManager;

/**
 * M13: a page is about to end its session's id, and lets a click on another Tomcat go first. The
 * attribute "due" stands for a one-time token, and for a flag whose removal completes a login.
 */
@ExtendWith(Cleanup.class)
class ClosingIdTest {
  private static final String BEFORE = "[] ann yes";
  private static final String EMPTY = "null null null";

  private static final Server.Code LOOK =
      (request, response) -> {
        HttpSession session = request.getSession(false);
        if (session == null) return "no session";
        return "%s %s %s"
            .formatted(
                session.getAttribute("cart"),
                session.getAttribute("user"),
                session.getAttribute("due"));
      };

  private final Site site = new Site(manager -> manager.setHandOverMs(Patience.FOREVER_MS));
  private final Gate clickGate = new Gate();
  private Server one;
  private Server two;
  private Browser user;
  private Browser old;
  private Task<Browser.Page> page;
  private Task<Browser.Page> click;

  private void start(Consumer<MeshManager> options) throws Exception {
    start(options, options);
  }

  private void start(Consumer<MeshManager> first, Consumer<MeshManager> second) throws Exception {
    one = site.start(first);
    two = site.start(second);
    user = Carts.shopperOn(one);
    one.set(user, "user", "ann");
    one.set(user, "due", "yes");
    old = user.copy();
  }

  private void run(String steps, HttpServletRequest request) throws ServletException {
    for (String step : steps.split(" ")) {
      switch (step) {
        case "read" -> Carts.cartOf(request);
        case "add" -> Carts.cartOf(request).add("bob");
        case "set" -> request.getSession().setAttribute("user", "bob");
        case "remove" -> request.getSession().removeAttribute("due");
        case "renew" -> request.getSession().setAttribute("due", "again");
        case "restore" -> request.getSession().setAttribute("due", "yes");
        case "signIn" -> request.getSession().setAttribute("signedIn", "bob");
        case "login" -> request.login("ada", Server.PASSWORD);
        case "rotate" -> request.changeSessionId();
        case "keepId" -> one.manager().sessionOfRequest().setId(old.id());
        case "invalidate" -> request.getSession(false).invalidate();
        case "removeUser" -> request.getSession(false).removeAttribute("user");
        case "logout" -> request.logout();
        case "logOutIfUser" -> {
          if (request.getSession().getAttribute("user") != null) request.getSession().invalidate();
        }
        case "endIfEmpty" -> {
          if (request.getSession().getAttribute("cart") == null) request.getSession().invalidate();
        }
        default -> throw new IllegalArgumentException(step);
      }
    }
  }

  private Server.Code running(String before, Gate gate, String after) {
    return (request, response) -> {
      run(before, request);
      gate.pass();
      run(after, request);
      return "ok";
    };
  }

  private String serve(Server server, Browser browser, String steps) throws Exception {
    Server.Code code =
        (request, response) -> {
          run(steps, request);
          return "ok";
        };
    return server.serve(browser, code).toString();
  }

  /** Returns while the page waits for the click, which has looked and then adds an item. */
  private void overlap(String beforeClick, String afterClick) throws Exception {
    Gate gate = new Gate();
    page = one.begin(user, "/", gate, running(beforeClick, gate, afterClick));
    click = Carts.waitingClick(two, old, pausingClick());
    gate.open();
    clickGate.awaitArrival();
  }

  private Server.Code pausingClick() {
    return (request, response) -> {
      Object seen = LOOK.serve(request, response);
      clickGate.pass();
      // After a logout, the request has a new session.
      if (Carts.cartOf(request) != null) Carts.cartOf(request).add("click");
      return seen;
    };
  }

  /** Returns what the click has seen. */
  private String finish() throws Exception {
    clickGate.open();
    assertEquals("ok", page.result().toString());
    return click.result().toString();
  }

  /** What another client with the old id sees. It takes no turns with the user's browser. */
  private String strangerSees(Server server) throws Exception {
    return old.get(server.url("/" + Server.query(LOOK)), "User-Agent", "Other").toString();
  }

  @ParameterizedTest
  @CsvSource({
    "remove, rotate, [] ann null",
    "remove, invalidate, [] ann null",
    "read, remove rotate, [] ann yes",
    "read, remove invalidate, [] ann yes",
    "read, set invalidate, [] ann yes",
    "read, add invalidate, [] ann yes"
  })
  void clickSeesOnlyEarlierRemovalsAndNewRequestsSeeNothing(
      String before, String after, String expected) throws Exception {
    start(manager -> {});
    String id = old.id();
    overlap(before, after);
    String nothing = after.endsWith("invalidate") ? "no session" : EMPTY;
    assertEquals(List.of(nothing, nothing), List.of(strangerSees(one), strangerSees(two)));
    assertEquals(id, old.id());
    assertEquals(expected, finish());
    assertEquals("no session", strangerSees(two));
  }

  @ParameterizedTest
  @ValueSource(strings = {"set", "add"})
  void newRequestsSeeTheSavedStateIfALoginHasRemovedNothing(String login) throws Exception {
    start(manager -> {});
    String id = old.id();
    overlap(login, "rotate");
    assertEquals(List.of(BEFORE, BEFORE), List.of(strangerSees(one), strangerSees(two)));
    assertEquals("ok", serve(one, old, "endIfEmpty renew"));
    assertEquals(id, old.id());
    assertEquals(BEFORE, finish());
    assertEquals("no session", strangerSees(two));
    assertEquals("yes", two.get(user, "due"));
    assertEquals(List.of(), one.ended);
  }

  @Test
  void loginByInvalidateReplacesTheSessionThatAPollHasBegunDuringItsWait() throws Exception {
    start(manager -> {});
    overlap("remove", "invalidate set");
    assertEquals("ok", serve(two, user, "renew"));
    finish();
    assertEquals("null bob null", two.serve(user, LOOK).toString());
  }

  @Test
  void logoutThatFirstChecksTheUserEndsTheSessionOfAWaitingLogin() throws Exception {
    start(manager -> {});
    overlap("read", "set rotate");
    assertEquals("ok", serve(one, old, "logOutIfUser"));
    clickGate.open();
    page.result();
    assertEquals("no session", two.serve(user, LOOK).toString());
  }

  @Test
  void knownUsersSessionIsNotCopied() throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    overlap("read", "add rotate");
    assertEquals(EMPTY, strangerSees(one));
  }

  @Test
  void guestsPageThatClearsTheUserEndsNoWaitingLogin() throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    serve(one, user, "removeUser");
    overlap("read", "set rotate");
    assertEquals("ok", serve(one, old, "logout removeUser"));
    finish();
    assertEquals("[click] bob yes", two.serve(user, LOOK).toString());
  }

  @Test
  void copyOfTheSavedStateDoesNotOutliveALogoutOnAnotherTomcat() throws Exception {
    start(manager -> {});
    overlap("read", "set rotate");
    two.use(new Browser(), own -> two.manager().findSession(old.id()).expire());
    assertEquals("no session", strangerSees(one));
  }

  /** The reader has got the attributes before the login changes them, and ends during its wait. */
  private void overlapBesideReader(String login) throws Exception {
    Gate gate = new Gate();
    Server.Code reading =
        (request, response) -> {
          LOOK.serve(request, response);
          gate.pass();
          return "ok";
        };
    Task<Browser.Page> reader = one.begin(user, "/", gate, reading);
    Gate first = new Gate();
    page = one.begin(user, "/", first, running("read", first, login));
    click = Carts.waitingClick(two, old, pausingClick());
    first.open();
    untilEquals(EMPTY, () -> strangerSees(two));
    gate.open();
    reader.result();
    clickGate.awaitArrival();
  }

  @ParameterizedTest
  @CsvSource({"set, [click] bob yes", "remove, [click] ann null"})
  void readerDoesNotSaveWhatTheLoginHasSetUnderTheOldId(String login, String after)
      throws Exception {
    start(manager -> {});
    overlapBesideReader(login + " rotate");
    assertEquals(BEFORE, finish());
    assertEquals(after, two.serve(user, LOOK).toString());
  }

  @Test
  void newRequestsSeeNothingIfAReaderMaySaveALoginInABean() throws Exception {
    start(manager -> {});
    overlapBesideReader("add rotate");
    assertEquals(List.of(EMPTY, EMPTY), List.of(strangerSees(one), strangerSees(two)));
  }

  @ParameterizedTest
  @CsvSource({"remove, rotate, [] ann null", "read, remove rotate, [] ann yes"})
  void newIdHasTheRemovalAndTheClicksItemForAKnownUser(String before, String after, String seen)
      throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    overlap(before, after);
    assertEquals(seen, finish());
    assertEquals("[click] ann null", two.serve(user, LOOK).toString());
    assertNull(one.sidecar.ask("HGET", site.keyOf(user), "mesh:closing"));
  }

  @Test
  void idStaysOpenIfThePageHasChangedNothing() throws Exception {
    start(manager -> {});
    overlap("read", "rotate set");
    assertEquals(List.of(BEFORE, BEFORE), List.of(strangerSees(one), strangerSees(two)));
    assertEquals(BEFORE, finish());
    assertEquals("[click] bob yes", two.serve(user, LOOK).toString());
  }

  @ParameterizedTest
  @CsvSource({
    "remove, invalidate, true",
    "remove, invalidate, false",
    "remove, removeUser, true",
    "remove, logout, false",
    "set, invalidate, true",
    "set, removeUser, true",
    "set, logout, true"
  })
  void logoutUnderTheClosedIdEndsTheSession(String login, String logout, boolean isHere)
      throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    serve(one, user, "login");
    old = user.copy();
    String id = old.id();
    overlap("read", login + " rotate");
    assertEquals("ok", serve(isHere ? one : two, old, logout));
    untilEquals("no session", () -> strangerSees(one));
    clickGate.open();
    page.result();
    assertEquals("no session", two.serve(user, LOOK).toString());
    until("listeners have heard the end", () -> one.ended.contains(id) && two.ended.contains(id));
  }

  @ParameterizedTest
  @CsvSource({"remove, true", "remove, false", "set, true"})
  void logoutThatBeganUnderTheClosedIdEndsTheNewId(String login, boolean isHere) throws Exception {
    start(manager -> {});
    overlap("read", login + " rotate");
    Gate gate = new Gate();
    Task<Browser.Page> logout =
        (isHere ? one : two).begin(old, "/", gate, running("read", gate, "invalidate"));
    finish();
    gate.open();
    assertEquals("ok", logout.result().toString());
    assertEquals("no session", one.serve(user, LOOK).toString());
  }

  @Test
  void logoutOfAGuestUnderTheClosedIdEndsNothing() throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    serve(one, user, "removeUser");
    overlap("read", "add rotate");
    assertEquals("ok", serve(one, old, "logout removeUser"));
    finish();
    assertEquals("yes", two.get(user, "due"));
  }

  @ParameterizedTest
  @CsvSource({"renew, again", "restore, yes"})
  void valueThatAnotherRequestSetsAfterItsRemovalReachesTheNewId(String step, String expected)
      throws Exception {
    start(manager -> {});
    Gate gate = new Gate();
    Task<Browser.Page> other = one.begin(user, "/", gate, running("remove", gate, step));
    Gate login = new Gate();
    page = one.begin(user, "/", login, running("read", login, "rotate"));
    click = Carts.waitingClick(two, old, LOOK);
    login.open();
    untilEquals(EMPTY, () -> strangerSees(two));
    gate.open();
    other.result();
    assertEquals("[] ann " + ("renew".equals(step) ? expected : null), finish());
    assertEquals(expected, two.get(user, "due"));
  }

  @Test
  void idleStreamThatHasReadASavedChangeClosesNoId() throws Exception {
    start(manager -> {});
    AtomicReference<AsyncContext> stream = new AtomicReference<>();
    Server.Code streaming =
        (request, response) -> {
          LOOK.serve(request, response);
          AsyncContext async = request.startAsync();
          async.setTimeout(0);
          response.flushBuffer();
          stream.set(async);
          return null;
        };
    Task<Browser.Page> open = Task.call(() -> one.serve(old.copy(), streaming));
    until("it is idle", () -> stream.get() != null && !Server.isAnotherThreadServing());
    serve(one, user, "add remove");
    overlap("read", "rotate");
    assertEquals("[bob] ann null", strangerSees(one));
    finish();
    stream.get().complete();
    open.result();
  }

  @Test
  void standInIsSetUpByTheListenersAndLeavesNoTrace() throws Exception {
    start(manager -> manager.setUserAttribute("user"));
    Server.onCreated(one.context(""), session -> session.setAttribute("user", "guest"));
    String id = old.id();
    overlap("read", "set remove rotate");
    Server.Code planting =
        (request, response) -> {
          request.getSession().setAttribute("due", "planted");
          request.getSession().removeAttribute("cart");
          return LOOK.serve(request, response) + " " + request.getSession().isNew();
        };
    assertEquals("null guest planted true", one.serve(old, planting).toString());
    assertEquals(id, old.id());
    untilEquals(List.of(id), () -> one.live);
    finish();
    assertEquals("[click] bob null", two.serve(user, LOOK).toString());
  }

  @Test
  void secondLoginOnTheSavedStateKeepsTheCartAndEndsWithTheFirst() throws Exception {
    start(manager -> {});
    overlap("read", "set rotate");
    Browser second = old.copy();
    Task<String> login = Task.call(() -> serve(one, second, "set rotate"));
    login.assertWaits(300);
    finish();
    assertEquals("ok", login.result());
    assertEquals("[] bob yes", two.serve(second, LOOK).toString());
    serve(two, second, "invalidate");
    assertEquals("no session", two.serve(user, LOOK).toString());
  }

  @Test
  void secondLoginUnderAHiddenIdGetsASessionOfItsOwn() throws Exception {
    start(manager -> {});
    overlap("read", "set remove rotate");
    Browser second = old.copy();
    serve(one, second, "set rotate");
    finish();
    assertEquals("null bob null", two.serve(second, LOOK).toString());
    assertEquals("[click] bob null", two.serve(user, LOOK).toString());
  }

  @Test
  void hiddenIdStaysHiddenWhileTheLoginWaitsForTheMesh() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    start(Site.behind(link, "fail"), manager -> {});
    overlap("read", "remove rotate signIn");
    Gate saving = new Gate();
    link.holdAt("signedIn", saving);
    clickGate.open();
    saving.awaitArrival();
    long waitingCount = Server.waitingCount();
    Task<String> stranger = Task.call(() -> strangerSees(one));
    until("it waits for the save", () -> Server.waitingCount() > waitingCount);
    saving.open();
    assertEquals(EMPTY, stranger.result());
  }

  @Test
  void anotherUsersRequestEndsASessionWhoseIdIsClosed() throws Exception {
    start(manager -> {});
    overlap("read", "set rotate");
    one.use(new Browser(), own -> one.manager().findSession(old.id()).expire());
    assertEquals("no session", strangerSees(two));
  }

  @Test
  void idOpensAgainIfThePageKeepsIt() throws Exception {
    start(manager -> {});
    overlap("remove", "keepId");
    finish();
    assertEquals("[click] ann null", strangerSees(two));
  }

  @ParameterizedTest
  @CsvSource({"rotate, [click] ann yes", "invalidate, no session"})
  void loginIsUndoneAndLogoutHoldsIfItsTomcatFailsDuringTheWait(String end, String expected)
      throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    start(Site.behind(link, "fail").andThen(manager -> manager.setHandOverMs(200)), manager -> {});
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.ASK")) link.cut();
        });
    overlap("remove", end);
    clickGate.open();
    assertEquals(503, page.result().status());
    until("the id opens", () -> !EMPTY.equals(strangerSees(two)));
    assertEquals(expected, strangerSees(two));
  }

  @Test
  void markThatAnOlderTomcatHasCopiedToANewIdMeansNothing() throws Exception {
    start(manager -> {});
    String mark = String.join("\0", "hash of the old id", "99999999999999", "false");
    one.sidecar.ask("HSET", site.keyOf(user), "mesh:closing", mark);
    assertEquals(BEFORE, strangerSees(two));
  }

  /** The other request stands for one that needs a lock which the logout has. */
  @ParameterizedTest
  @CsvSource({"read, [] ann yes", "remove, [] ann null"})
  void logoutLetsAClickGoFirstBesideARequestThatCannotEnd(String steps, String expected)
      throws Exception {
    start(manager -> {});
    Gate lock = new Gate();
    one.begin(user, "/", lock, running(steps, lock, "read"));
    overlap("read", "invalidate");
    assertEquals(expected, finish());
  }

  @ParameterizedTest
  @CsvSource({"add, read, [bob] ann yes", "read, remove, [] ann null"})
  void logoutLetsNoClickOvertakeAnotherRequestsChange(String before, String after, String expected)
      throws Exception {
    start(manager -> {});
    Gate first = new Gate();
    Gate working = new Gate();
    Server.Code checkout =
        (request, response) -> {
          running(before, first, after).serve(request, response);
          working.pass();
          return "ok";
        };
    one.begin(user, "/", first, checkout);
    Gate gate = new Gate();
    page = one.begin(user, "/", gate, running("read", gate, "invalidate"));
    click = Carts.waitingClick(two, old, LOOK);
    first.open();
    working.awaitArrival();
    gate.open();
    click.assertWaits(1_500);
    working.open();
    assertEquals(expected, finish());
  }

  /** The link holds the change of the id before its link to the new id, or after it. */
  @ParameterizedTest
  @ValueSource(strings = {"renamed-", "REGENERATED"})
  void logoutOnAnotherTomcatWinsOverAChangeOfTheId(String write) throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    start(Site.behind(link, "fail"), manager -> {});
    Gate gate = new Gate();
    link.holdAt(write, gate);
    page = one.begin(user, "/", gate, (request, response) -> request.changeSessionId());
    assertEquals("ok", two.use(old, HttpSession::invalidate).toString());
    gate.open();
    page.result();
    assertEquals("no session", two.serve(user, LOOK).toString());
    assertEquals(0, two.manager().findSessions().length);
  }
}
