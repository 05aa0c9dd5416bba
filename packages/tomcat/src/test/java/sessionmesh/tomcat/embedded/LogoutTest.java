package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.List;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Task;

/** P3: a logout is final. */
@ExtendWith(Cleanup.class)
class LogoutTest {
  private final Site site = new Site();
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    one = site.start();
    two = site.start();
    one.set(user, "x", 1);
  }

  @Test
  void endsTheSessionOnBothTomcatsAndTellsTheListenersOfEach() throws Exception {
    assertEquals("1", two.get(user, "x"));
    assertEquals("ok", two.use(user, HttpSession::invalidate).toString());
    assertGone(user);
    untilEquals(List.of(user.id()), () -> one.ended);
    assertEquals(List.of(user.id()), two.ended);
  }

  @Test
  void holdsAgainstARequestThatWritesAfterIt() throws Exception {
    Gate gate = new Gate();
    Task<?> slow =
        one.begin(
            user.copy(),
            "/",
            gate,
            (request, response) -> {
              HttpSession session = request.getSession();
              session.setAttribute("x", 2);
              gate.pass();
              return "ok";
            });
    two.use(user, HttpSession::invalidate);
    gate.open();
    slow.result();
    assertGone(user);
  }

  private void assertGone(Browser browser) throws Exception {
    assertEquals("no session", one.get(browser.copy(), "x"));
    assertEquals("no session", two.get(browser.copy(), "x"));
  }
}
