package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpSession;
import org.apache.catalina.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Task;

/** A second click leaves the copy that it shares with a poll, and keeps using the same object. */
@ExtendWith(Cleanup.class)
class SiblingTest {
  private static final Server.Code LOOK = (request, response) -> look(request);

  private final Site site = Site.small();
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    one = site.start();
    two = site.start();
    one.set(user, "token", "once");
    one.set(user, "text", new StringBuilder("tea"));
  }

  @Test
  void duplicateLoginWritesToItsOwnSessionAndNotToThatOfAConcurrentRequest() throws Exception {
    String polled =
        clickAgain(
            (request, response) -> {
              HttpSession session = request.getSession();
              StringBuilder text = (StringBuilder) session.getAttribute("text");
              request.login("ada", Server.PASSWORD);
              text.append(" and cake");
              session.removeAttribute("token");
              session.setMaxInactiveInterval(777);
              return "ok";
            });
    assertEquals("once 1800 null null", polled);
    assertEquals("null 777 ada FORM", one.serve(user, LOOK).toString());
    assertEquals("tea and cake", one.get(user, "text"));
  }

  @Test
  void duplicateLoginKeepsAuthenticatorNotesAndPrincipalInItsOwnSession() throws Exception {
    clickAgain(
        (request, response) -> {
          Session shared = two.manager().sessionOfRequest();
          shared.setNote("kept", 1);
          shared.setNote("removed", 2);
          request.changeSessionId();
          shared.removeNote("removed");
          shared.setNote("added", 3);
          shared.setPrincipal(two.context("").getRealm().authenticate("ada"));
          shared.setAuthType("BASIC");
          return "ok";
        });
    Session own = two.manager().findSession(user.id());
    assertEquals(
        Arrays.asList(1, null, 3),
        Stream.of("kept", "removed", "added").map(own::getNote).toList());
    assertEquals("once 1800 ada BASIC", one.serve(user, LOOK).toString());
  }

  @Test
  void invalidatingAfterADuplicateLoginEndsBothSessions() throws Exception {
    clickAgain(
        (request, response) -> {
          HttpSession session = request.getSession();
          request.changeSessionId();
          session.invalidate();
          return "ok";
        });
    assertEquals(0, one.manager().getActiveSessions());
  }

  @Test
  void duplicateIdChangeFromAnotherThreadThrows() throws Exception {
    clickAgain(
        (request, response) -> {
          Exception error =
              assertThrows(ExecutionException.class, Task.call(request::changeSessionId)::result);
          return error.getMessage().contains("SM_TOMCAT_ID_CHANGED") ? "ok" : error;
        });
  }

  /** Runs the code after the first click has changed the id. Returns what the poll sees then. */
  private String clickAgain(Server.Code code) throws Exception {
    Gate click = new Gate();
    Gate poll = new Gate();
    Task<Browser.Page> second = two.begin(user, "/", click, after(click, code));
    Task<Browser.Page> polled = two.begin(user.copy(), "/", poll, after(poll, LOOK));
    one.serve(user.copy(), (request, response) -> request.changeSessionId());
    click.open();
    assertEquals("ok", second.result().toString());
    poll.open();
    return polled.result().toString();
  }

  private static Server.Code after(Gate gate, Server.Code code) {
    return (request, response) -> {
      request.getSession();
      gate.pass();
      return code.serve(request, response);
    };
  }

  private static Object look(HttpServletRequest request) {
    HttpSession session = request.getSession(false);
    if (session == null) return "no session";
    return "%s %d %s %s"
        .formatted(
            session.getAttribute("token"),
            session.getMaxInactiveInterval(),
            request.getRemoteUser(),
            request.getAuthType());
  }
}
