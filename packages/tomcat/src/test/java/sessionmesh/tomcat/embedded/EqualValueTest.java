package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.untilEquals;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.tomcat.MeshManager;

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

  private void start(Consumer<MeshManager> options) throws Exception {
    one = site.start(options);
    two = site.start(options);
  }

  private String userOnBoth() throws Exception {
    return one.get(user, "user") + " " + two.get(user, "user");
  }

  @ParameterizedTest(name = "leases: {0}")
  @ValueSource(booleans = {false, true})
  void loginAfterALogoutOnAnotherTomcatIsKept(boolean hasLeases) throws Exception {
    start(manager -> manager.setLeases(hasLeases));
    // Tomcat gets no lease for its first requests.
    for (int round = 0; round < 5; round++) {
      one.use(user, logIn);
      two.serve(
          user,
          (request, response) -> {
            request.getSession();
            one.use(user, logOut);
            logIn.of(request.getSession());
            return request.changeSessionId();
          });
      assertEquals("[ada] [ada]", userOnBoth());
    }
  }

  @Test
  void laterLogoutHoldsOnceTheSessionIsLeased() throws Exception {
    start(manager -> {});
    untilEquals("null null", this::logOutAfterAnEqualLogin);
  }

  @Test
  void laterLogoutHoldsWithoutLeasesIfTheUserIsInAGroup() throws Exception {
    start(
        manager -> {
          manager.setLeases(false);
          manager.setTogether("user,role");
        });
    assertEquals("null null", logOutAfterAnEqualLogin());
  }

  private String logOutAfterAnEqualLogin() throws Exception {
    one.use(user, logIn);
    two.use(
        user,
        session -> {
          logIn.of(session);
          one.use(user, logOut);
          // Another request makes this Tomcat load the logout.
          two.get(user, "theme");
        });
    return userOnBoth();
  }
}
