package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpUpgradeHandler;
import javax.servlet.http.WebConnection;
import org.apache.catalina.Context;
import org.apache.catalina.Valve;
import org.apache.catalina.authenticator.AuthenticatorBase;
import org.apache.catalina.authenticator.NonLoginAuthenticator;
import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.descriptor.web.ErrorPage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;

/** P1 for each {@link Ending}, {@link Protocol} and {@link Visitor}. */
@ExtendWith(Cleanup.class)
class FirstByteTest {
  /** A save that comes after its bytes is then seen. The delay cannot fail a correct page. */
  private static final int SAVE_DELAY_MS = 20;

  /** The default of both HTTP/1.1 and AJP. */
  private static final int HEADER_BYTES_MAX = 8_192;

  private enum Visitor {
    NEW,
    KNOWN,
    /** Tomcat does not look for the session before the page does, as if Apache named the user. */
    UNSOUGHT
  }

  private final Site site = new Site();
  private Sidecar sidecar;
  private Link link;
  private Server server;
  private Server other;
  private Connector connector;

  /** Adds to a list in place. */
  private class Changes implements Ending.Probe {
    final Gate begun = new Gate();
    final AtomicInteger count = new AtomicInteger();
    boolean isSidecarLost;

    @Override
    @SuppressWarnings("unchecked") // reason: only this method sets the attribute
    public void change(HttpServletRequest request) throws Exception {
      HttpSession session = request.getSession();
      if (isSidecarLost && count.get() == 0) {
        // ResponseTest has the save that fails as an asynchronous request leaves its first thread.
        Patience.until("the first thread has left", () -> !Server.isAnotherThreadServing());
        link.cut();
      }
      if (session.getAttribute("list") == null) session.setAttribute("list", new ArrayList<>());
      ((List<Integer>) session.getAttribute("list")).add(count.incrementAndGet());
    }

    @Override
    public void onBegun() {
      begun.pass();
    }
  }

  private void start(Protocol protocol) throws Exception {
    start(protocol, Sidecar.shared(0));
    other = site.start();
  }

  /** A response has a version cookie only if a sidecar may lack its change. */
  private void startCutOff(Protocol protocol) throws Exception {
    Pair pair = new Pair();
    pair.cut();
    start(protocol, pair.near);
  }

  private void start(Protocol protocol, Sidecar own) throws Exception {
    sidecar = own;
    link = Link.to(sidecar.port);
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.SAVE")) Thread.sleep(SAVE_DELAY_MS);
        });
    server = site.prepare(Site.behind(link, "fail"));
    connector = protocol.addTo(server);
    ErrorPage page = new ErrorPage();
    page.setErrorCode(404);
    page.setLocation("/missing");
    Context context = server.add("");
    context.addErrorPage(page);
    // The FORM authenticator asks for the session even without its cache.
    context.getPipeline().removeValve((Valve) context.getAuthenticator());
    context.getPipeline().addValve(new NonLoginAuthenticator());
    server.start();
  }

  private Browser arrive(Visitor visitor) throws Exception {
    link.leadTo(sidecar.port);
    Patience.untilEquals("ready", server::check);
    ((AuthenticatorBase) server.context("").getAuthenticator())
        .setCache(visitor != Visitor.UNSOUGHT);
    Browser user = new Browser();
    if (visitor != Visitor.NEW) server.set(user, "list", new ArrayList<>());
    return user;
  }

  /** Without a version cookie, which would make the other Tomcat wait for a late save. */
  private String seenElsewhere(Browser user) throws Exception {
    Browser plain = user.copy();
    plain.cookies.keySet().retainAll(List.of("JSESSIONID"));
    return other.get(plain, "list");
  }

  @ParameterizedTest
  @EnumSource
  void changesReachTheOtherTomcatByTheFirstAndLastBytesOfTheResponse(Protocol protocol)
      throws Exception {
    start(protocol);
    Map<String, String> wrong = new TreeMap<>();
    for (Visitor visitor : Visitor.values()) {
      for (Ending ending : Ending.values()) {
        Browser user = arrive(visitor);
        Changes changes = new Changes();
        Protocol.Head head = protocol.ask(connector, user, Server.query(ending.with(changes)));
        String made = changes.count.get() == 1 ? "[1]" : "[1, 2]";
        String first = seenElsewhere(user);
        changes.begun.open();
        head.body().read();
        if (protocol == Protocol.AJP && ending == Ending.LARGE_DECLARED_LENGTH) {
          // The reference names this exception, and a test below shows it.
          Patience.untilEquals("[1, 2]", () -> seenElsewhere(user));
        }
        String seen = head.status() + " " + first + " " + seenElsewhere(user);
        if (!seen.equals(ending.status + " " + made + " [1, 2]"))
          wrong.put(ending + " " + visitor, seen);
      }
    }
    assertEquals(Map.of(), wrong);
  }

  @ParameterizedTest
  @EnumSource
  void aFailedSaveIsAnsweredWith503(Protocol protocol) throws Exception {
    start(protocol);
    Map<String, String> wrong = new TreeMap<>();
    for (Visitor visitor : Visitor.values()) {
      for (Ending ending : Ending.values()) {
        Browser user = arrive(visitor);
        Changes changes = new Changes();
        changes.isSidecarLost = true;
        changes.begun.open();
        String seen;
        try {
          seen = "" + protocol.ask(connector, user, Server.query(ending.with(changes))).status();
        } catch (IOException aborted) {
          seen = aborted.toString();
        }
        if (!"503".equals(seen)) wrong.put(ending + " " + visitor, seen);
      }
    }
    assertEquals(Map.of(), wrong);
  }

  /** Only HTTP/1.1 has upgrades. */
  @ParameterizedTest
  @EnumSource
  void protocolUpgradeWaitsForTheSaveAndReturns503IfItFails(Visitor visitor) throws Exception {
    start(Protocol.HTTP_1_1);
    for (boolean isSidecarLost : List.of(false, true)) {
      Browser user = arrive(visitor);
      Changes changes = new Changes();
      changes.isSidecarLost = isSidecarLost;
      Server.Code code =
          (request, response) -> {
            changes.change(request);
            response.setHeader("Upgrade", "idle");
            response.setHeader("Connection", "upgrade");
            request.upgrade(Idle.class);
            return null;
          };
      String head = headOf(code, user).head();
      assertEquals(isSidecarLost ? "503" : "101", head.substring(9, 12), head);
      head.lines()
          .filter(line -> line.startsWith("Set-Cookie: "))
          .forEach(line -> user.takeCookie(line.substring(12)));
      if (!isSidecarLost) assertEquals("[1]", seenElsewhere(user));
    }
  }

  @Test
  void earlyHintsAreSentBeforeTheSaveAndTheFinalResponseAfterIt() throws Exception {
    start(Protocol.HTTP_1_1);
    // Over HTTP/1.1, Tomcat keeps the hints until the buffer of the socket is full.
    Browser user = arrive(Visitor.KNOWN);
    Changes changes = new Changes();
    Server.Code code =
        (request, response) -> {
          changes.change(request);
          response.setHeader("Link", "x".repeat(5_000));
          response.sendError(103);
          response.sendError(103);
          changes.onBegun();
          return "ok";
        };
    Wire wire = headOf(code, user);
    assertTrue(wire.head().startsWith("HTTP/1.1 103"));
    assertEquals("[]", seenElsewhere(user));
    changes.begun.open();
    assertTrue(wire.head().startsWith("HTTP/1.1 103"));
    assertTrue(wire.head().startsWith("HTTP/1.1 200"));
    assertEquals("[1]", seenElsewhere(user));
  }

  @Test
  void ajpResponseWithContentLengthCanCompleteBeforeALateChangeIsSaved() throws Exception {
    start(Protocol.AJP);
    Browser user = arrive(Visitor.KNOWN);
    Changes changes = new Changes();
    Gate save = new Gate();
    Server.Code code =
        (request, response) -> {
          response.setContentLength(2);
          writeAndFlush(response);
          link.holdAt("MESH.SAVE", save);
          changes.change(request);
          writeAndFlush(response);
          return null;
        };
    assertEquals(2, Protocol.AJP.ask(connector, user, Server.query(code)).body().read());
    assertEquals("[]", seenElsewhere(user));
    save.open();
    Patience.untilEquals("[1]", () -> seenElsewhere(user));
  }

  /** Without the cookie, the user's next request can overwrite the change on another Tomcat. */
  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "AJP"})
  void versionCookieIsSentIfItExactlyFitsTheHeaderSizeLimit(Protocol protocol) throws Exception {
    startCutOff(protocol);
    Protocol.Head head = askWithHeaderOf(protocol, fullLength(protocol));
    // About one cookie in a hundred gets a dot for firewalls, and so differs from the measured one.
    for (int tries = 1; tries < 5 && head.bytes() != HEADER_BYTES_MAX; tries++)
      head = askWithHeaderOf(protocol, fullLength(protocol));
    assertEquals("200 40000", head.status() + " " + head.body().read());
    assertTrue(hasVersionCookie(head));
    assertEquals(HEADER_BYTES_MAX, head.bytes());
  }

  @Test
  void largeAjpResponseOmitsAVersionCookieThatExceedsTheHeaderSizeLimit() throws Exception {
    startCutOff(Protocol.AJP);
    Protocol.Head measured = askWithHeaderOf(Protocol.AJP, 7_600);
    // The next cookie may lack the dots that this one has for firewalls.
    int dots = (int) versionCookiesOf(measured).chars().filter(each -> each == '.').count();
    int length = 7_600 + HEADER_BYTES_MAX - measured.bytes() + dots + 1;
    Protocol.Head head = askWithHeaderOf(Protocol.AJP, length);
    assertEquals("200 40000", head.status() + " " + head.body().read());
    assertFalse(hasVersionCookie(head));
  }

  @Test
  void largeAjpResponseRemovesAVersionCookieOnlyBesideItsSuccessor() throws Exception {
    startCutOff(Protocol.AJP);
    int full = fullLength(Protocol.AJP);
    assertEquals(List.of("60", "0"), agesAfterARepeatedCookie(7_600));
    assertEquals(List.of("60"), agesAfterARepeatedCookie(full - 10));
    assertEquals(List.of(), agesAfterARepeatedCookie(full + 10));
  }

  /** The lifetimes of the version cookies that a write sets, after a read repeated the last one. */
  private List<String> agesAfterARepeatedCookie(int headerLength) throws Exception {
    Browser user = arrive(Visitor.KNOWN);
    Browser otherTab = user.copy();
    server.set(user, "y", 1);
    server.get(otherTab, "y");
    Protocol.Head head = askWithHeaderOf(Protocol.AJP, user, headerLength);
    assertEquals("200 40000", head.status() + " " + head.body().read());
    return head.cookies().stream()
        .filter(each -> each.startsWith("mesh-token-"))
        .map(each -> each.replaceAll(".*Max-Age=(\\d+).*", "$1"))
        .toList();
  }

  /** The length of the page's own header that leaves just enough room for the version cookie. */
  private int fullLength(Protocol protocol) throws Exception {
    return 7_600 + HEADER_BYTES_MAX - askWithHeaderOf(protocol, 7_600).bytes();
  }

  private Protocol.Head askWithHeaderOf(Protocol protocol, int length) throws Exception {
    return askWithHeaderOf(protocol, arrive(Visitor.KNOWN), length);
  }

  private Protocol.Head askWithHeaderOf(Protocol protocol, Browser user, int length)
      throws Exception {
    Server.Code code =
        (request, response) -> {
          new Changes().change(request);
          response.setHeader("X", "x".repeat(length));
          response.setLocale(Locale.GERMANY);
          response.setHeader("Content-Language", "de");
          return "x".repeat(40_000);
        };
    return protocol.ask(connector, user, Server.query(code));
  }

  private static boolean hasVersionCookie(Protocol.Head head) {
    return !versionCookiesOf(head).isEmpty();
  }

  private static String versionCookiesOf(Protocol.Head head) {
    return String.join(
        "", head.cookies().stream().filter(each -> each.startsWith("mesh-token-")).toList());
  }

  private Wire headOf(Server.Code code, Browser user) throws IOException {
    return new Wire(server.port()).send("/" + Server.query(code), "Cookie: " + user.cookieHeader());
  }

  private static void writeAndFlush(HttpServletResponse response) throws IOException {
    response.getOutputStream().write('x');
    response.flushBuffer();
  }

  /** Keeps an upgraded connection open. */
  public static final class Idle implements HttpUpgradeHandler {
    @Override
    public void init(WebConnection connection) {}

    @Override
    public void destroy() {}
  }
}
