package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

/** With `rebindRoute`, a user's cookie names the Tomcat that has taken the user over. */
@ExtendWith(Cleanup.class)
class RoutesTest {
  private final Site site = new Site(manager -> manager.setRebindRoute(true));
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    one = site.start();
    two = site.start();
    one.tomcat.getEngine().setJvmRoute("one");
    two.tomcat.getEngine().setJvmRoute("two");
    for (Server each : List.of(one, two)) each.context("").reload();
    one.set(user, "cart", "tea");
  }

  @Test
  void theCookieMovesAndTheApplicationSeesOneId() throws Exception {
    String id = user.id();
    assertEquals("tea", two.get(user, "cart"));
    assertEquals(id.replace(".one", "~one~.two"), user.id());
    assertEquals(
        id, two.serve(user, (request, response) -> request.getRequestedSessionId()).toString());
    assertEquals("tea", one.get(user, "cart"));
    assertEquals(id, user.id());
  }

  @Test
  void anIdInTheUrlGetsNoCookie() throws Exception {
    Browser other = new Browser();
    assertEquals(
        "tea", two.serve(other, "/;jsessionid=" + user.id(), Server.reading("cart")).toString());
    assertNull(other.id());
  }

  @Test
  void aSlowResponseDoesNotBringTheIdFromBeforeALoginBack() throws Exception {
    two.use(user, session -> one.serve(user, (request, response) -> request.changeSessionId()));
    assertEquals("tea", one.get(user, "cart"));
  }
}
