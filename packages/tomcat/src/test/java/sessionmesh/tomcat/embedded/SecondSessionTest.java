package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

/** What ends the second session that a double click on two Tomcats leaves. */
@ExtendWith(Cleanup.class)
class SecondSessionTest {
  @ParameterizedTest
  @CsvSource({"logout, ada", "invalidate, nobody", "logOut, nobody"})
  void duplicateSessionSurvivesRequestLogoutButNotInvalidateOrMeshUsersLogOut(
      String how, String left) throws Exception {
    Site site = new Site();
    Server one = site.start();
    Server two = site.start();
    Browser user = new Browser();
    one.set(user, "x", 1);
    Browser dropped = user.copy();
    Server.Code login =
        (request, response) -> {
          request.login("ada", Server.PASSWORD);
          return "ok";
        };
    two.serve(
        user,
        (request, response) -> {
          request.getSession();
          one.serve(dropped, login);
          return login.serve(request, response);
        });
    assertNotEquals(dropped.id(), user.id());
    assertEquals("ada ada", one.who(user) + " " + one.who(dropped));

    switch (how) {
      case "invalidate" -> two.use(user, HttpSession::invalidate);
      case "logOut" -> two.users().logOut("ada");
      default ->
          two.serve(
              user,
              (request, response) -> {
                request.logout();
                return "ok";
              });
    }
    assertEquals("nobody " + left, one.who(user) + " " + one.who(dropped));
  }
}
