package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

/**
 * A long request sets {@code user} to a copy of the value that it has, and another Tomcat removes
 * it. On one server, the later call wins.
 */
@ExtendWith(Cleanup.class)
class EqualValueTest {
  private final Site site = new Site();
  private final Browser user = new Browser();
  private final Server.Use logIn = session -> session.setAttribute("user", List.of("ada"));
  private final Server.Use logOut = session -> session.removeAttribute("user");
  private Server one;
  private Server two;

  private void start(String together) throws Exception {
    one = site.start(manager -> manager.setTogether(together));
    two = site.start(manager -> manager.setTogether(together));
    one.use(user, logIn);
  }

  private void assertUser(String expected) throws Exception {
    for (Server each : List.of(one, two)) assertEquals(expected, each.get(user, "user"));
  }

  @Test
  void loginAfterALogoutOnAnotherTomcatIsKept() throws Exception {
    start("");
    two.serve(
        user,
        (request, response) -> {
          request.getSession();
          one.use(user, logOut);
          logIn.of(request.getSession());
          return request.changeSessionId();
        });
    assertUser("[ada]");
  }

  @Test
  void laterLogoutHoldsIfTheUserIsInAGroup() throws Exception {
    start("user,role");
    two.use(
        user,
        session -> {
          logIn.of(session);
          one.use(user, logOut);
          // These requests make both Tomcats load the logout.
          assertUser("null");
        });
    assertUser("null");
  }
}
