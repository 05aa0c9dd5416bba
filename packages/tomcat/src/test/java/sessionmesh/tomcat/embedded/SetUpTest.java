package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionListener;
import org.apache.catalina.authenticator.SingleSignOn;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshSingleSignOn;

/** A session that begins empty, for an old id or in a partition, is set up by its listeners. */
@ExtendWith(Cleanup.class)
class SetUpTest {
  private static final Server.Code SIGN_IN =
      (request, response) -> {
        HttpSession session = request.getSession();
        request.changeSessionId();
        session.setAttribute("user", "ada");
        return "ok";
      };

  private static final Server.Code SHOW =
      (request, response) -> {
        HttpSession session = request.getSession();
        return session.getMaxInactiveInterval()
            + " "
            + session.getAttribute("basket")
            + " "
            + session.getAttribute("user")
            + " "
            + session.isNew();
      };

  private final Site site = new Site();
  private final Browser user = new Browser();

  private Server start(Consumer<MeshManager> options) throws Exception {
    return withListener(site.start(options), 300);
  }

  private static Server withListener(Server server, int idleSeconds) {
    server
        .context("")
        .addApplicationLifecycleListener(
            new HttpSessionListener() {
              @Override
              public void sessionCreated(HttpSessionEvent event) {
                event.getSession().setAttribute("basket", new ArrayList<String>());
                event.getSession().setMaxInactiveInterval(idleSeconds);
              }
            });
    return server;
  }

  /** Logs the user in, and returns a tab that has the cookie from before. */
  private Browser signIn(Server server) throws Exception {
    server.set(user, "basket", new ArrayList<>(List.of("tea")));
    Browser late = user.copy();
    server.serve(user, SIGN_IN);
    return late;
  }

  @Test
  void aPollGetsTheDefaultsWithoutASaveOrACookie() throws Exception {
    Server server = start(manager -> {});
    Browser late = signIn(server);
    long saves = server.manager().getSaves();
    Browser.Page page = server.serve(late, SHOW);
    assertEquals("300 [] null true", page.toString());
    assertNull(page.header("Set-Cookie"));
    assertEquals(saves, server.manager().getSaves());
    Patience.untilEquals(List.of(user.id()), () -> server.live);
    assertEquals("2 1", server.begun + " " + server.ended.size());
    // An application would clean up what it still keeps under the old id.
    assertNotEquals(late.id(), server.ended.get(0));
    assertEquals("300 [tea] ada false", server.serve(user, SHOW).toString());
  }

  @Test
  void listenersHearNothingOfARequestThatUsesNoSession() throws Exception {
    Server server = start(manager -> {});
    Server.Code isValid = (request, response) -> request.isRequestedSessionIdValid();
    assertEquals("true", server.serve(signIn(server), isValid).toString());
    assertEquals("1 []", server.begun + " " + server.ended);
  }

  @Test
  void listenersRunBeforeWhicheverCallComesFirst() throws Exception {
    Server server = start(manager -> {});
    Map<String, Server.Use> firstCalls =
        Map.of(
            "60 [] null true", session -> session.setMaxInactiveInterval(60),
            "300 null null true", session -> session.removeAttribute("basket"),
            "300 own null true", session -> session.setAttribute("basket", "own"),
            "300 [] null true", session -> assertEquals(session.getId(), lastOf(server.live)));
    for (Map.Entry<String, Server.Use> each : firstCalls.entrySet()) {
      Server.Code code =
          (request, response) -> {
            each.getValue().of(request.getSession());
            return SHOW.serve(request, response);
          };
      assertEquals(each.getKey(), server.serve(signIn(server), code).toString());
    }
  }

  private static String lastOf(List<String> ids) {
    return ids.get(ids.size() - 1);
  }

  @Test
  void aSecondClickKeepsTheDefaultsOnEveryTomcat() throws Exception {
    Server server = start(manager -> {});
    Server other = start(manager -> {});
    Browser late = signIn(server);
    server.serve(late, SIGN_IN);
    assertEquals("300 [] ada false", other.serve(late, SHOW).toString());
    assertEquals(List.of(user.id(), late.id()), server.live);
  }

  @Test
  void aLateLoginFormLeavesTheCookieAloneWhateverItsPageWrites() throws Exception {
    Server server = start(manager -> {});
    Browser late = signIn(server);
    Server.Code form =
        (request, response) -> {
          request.getSession().setAttribute("token", 1);
          return request.getPathInfo();
        };
    Browser.Page page = server.serve(late, "/secure", form);
    assertEquals("/login", page.toString());
    assertNull(page.header("Set-Cookie"));
    Patience.untilEquals(List.of(user.id()), () -> server.live);
  }

  /** A session joins the sign-on only on a protected page. */
  @ParameterizedTest
  @CsvSource({"false,300", "false,-1", "true,300", "true,-1"})
  void itsEndIsNoLogoutForASingleSignOn(boolean isOurs, int idleSeconds) throws Exception {
    Server server = site.prepare(manager -> {});
    SingleSignOn valve = isOurs ? new MeshSingleSignOn() : new SingleSignOn();
    server.tomcat.getHost().getPipeline().addValve(valve);
    server.add("");
    Browser ada = withListener(server.start(), idleSeconds).logIn("ada");
    Browser late = ada.copy();
    server.serve(ada, SIGN_IN);
    assertEquals(idleSeconds + " [] null true", server.serve(late, "/secure", SHOW).toString());
    Patience.until("the late session ends", () -> !server.ended.isEmpty());
    assertEquals("ada", server.who(ada));
    assertEquals(List.of(ada.id()), server.live);
    // Another application knows her by the sign-on alone.
    ada.cookies.remove("JSESSIONID");
    assertEquals("ada", server.who(ada));
  }

  @Test
  void withOnErrorEmptyAnOutageCallsNoListener() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = start(Site.behind(link, "empty").andThen(manager -> manager.setLeases(false)));
    server.set(user, "x", 1);
    link.cut();
    assertEquals("1800 null null false", server.serve(user, SHOW).toString());
    assertEquals("1 []", server.begun + " " + server.ended);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStandInYieldsToTheOriginalUnlessItsUserLogsIn(boolean logsIn) throws Exception {
    Pair pair = new Pair();
    Server near = start(manager -> manager.setPort(pair.near.port));
    Server far = start(manager -> manager.setPort(pair.far.port));
    pair.cut();
    near.set(user, "basket", "tea");
    Server.Code login =
        (request, response) -> {
          request.login("ada", Server.PASSWORD);
          return "ok";
        };
    if (logsIn) far.serve(user, login);
    assertEquals("[]", far.get(user, "basket"));
    far.set(user, "y", 2);
    pair.heal();
    Patience.untilEquals("2", () -> near.get(user, "y"));
    Patience.untilEquals(logsIn ? "[]" : "tea", () -> far.get(user, "basket"));
    assertEquals(logsIn ? "[]" : "tea", near.get(user, "basket"));
  }
}
