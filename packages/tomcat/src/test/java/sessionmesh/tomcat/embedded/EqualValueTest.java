package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

/**
 * A long request sets {@code user} to the value that its Tomcat has, and another Tomcat removes it.
 * As on one server, the later call wins.
 */
@ExtendWith(Cleanup.class)
class EqualValueTest {
  private final Site site = new Site();
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  private final Server.Use logIn = session -> session.setAttribute("user", "ada");
  private final Server.Use logOut = session -> session.removeAttribute("user");

  private void start(boolean hasLeases) throws Exception {
    one = site.start(manager -> manager.setLeases(hasLeases));
    two = site.start(manager -> manager.setLeases(hasLeases));
    one.use(user, logIn);
  }

  @ParameterizedTest(name = "leases: {0}")
  @ValueSource(booleans = {false, true})
  void loginAfterALogoutOnAnotherTomcatIsKept(boolean hasLeases) throws Exception {
    start(hasLeases);
    two.serve(
        user,
        (request, response) -> {
          request.getSession();
          one.use(user, logOut);
          logIn.of(request.getSession());
          return request.changeSessionId();
        });
    assertEquals("ada ada", one.get(user, "user") + " " + two.get(user, "user"));
  }

  @ParameterizedTest(name = "leases: {0}")
  @ValueSource(booleans = {false, true})
  void laterLogoutHoldsAlthoughAnotherAttributeHadChanged(boolean hasLeases) throws Exception {
    start(hasLeases);
    two.use(
        user,
        session -> {
          one.set(user, "theme", "dark");
          logIn.of(session);
          one.use(user, logOut);
          assertEquals("dark", two.get(user, "theme"));
        });
    assertEquals("null null", one.get(user, "user") + " " + two.get(user, "user"));
  }
}
