package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.catalina.Session;
import org.apache.tomcat.util.descriptor.web.LoginConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.MeshSingleSignOn;
import sessionmesh.tomcat.MeshUsers;

/** P13: finding and ending the sessions of a user. */
@ExtendWith(Cleanup.class)
class UsersTest {
  private Site site;
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    Path key = Files.writeString(Cleanup.directory().resolve("key"), "a key that Tomcats share");
    site =
        new Site(
            manager -> {
              manager.setUserAttribute("user");
              manager.setKeyFile(key.toString());
              manager.setSealed(true);
            });
    one = site.start();
    two = site.start();
  }

  @Test
  void meshUsersListsAndEndsAnotherTomcatsLoginsByTheirCurrentIds() throws Exception {
    Browser phone = one.logIn("ada");
    Browser desk = one.logIn("ada");
    one.logIn("bob");
    one.serve(phone, (request, response) -> request.changeSessionId());
    assertEquals(List.of(desk.id(), phone.id()), listed("ada"));
    assertTrue(two.users().sessionsOf("ada").isComplete());
    assertTrue(two.users().end(desk.id()));
    assertFalse(two.users().end(desk.id()));
    assertEquals("nobody ada", one.who(desk) + " " + one.who(phone));
  }

  @ParameterizedTest
  @CsvSource({"findSessions", "sessionsOf", "an earlier list"})
  void aRequestThatChangesItsIdAndEndsTheOtherSessionsKeepsItsOwn(String source) throws Exception {
    Browser phone = one.logIn("ada");
    Browser desk = one.logIn("ada");
    Server.Code endOthers =
        (request, response) -> {
          List<String> earlier = listed("ada");
          String ownId = request.changeSessionId();
          if ("findSessions".equals(source)) {
            for (Session each : two.manager().findSessions()) {
              if (!ownId.equals(each.getId())) each.expire();
            }
          } else {
            for (String id : "sessionsOf".equals(source) ? listed("ada") : earlier) {
              if (!ownId.equals(id)) two.users().end(id);
            }
          }
          return String.join(" ", listed("ada"));
        };
    String left = two.serve(phone, endOthers).toString();
    assertEquals("nobody ada", one.who(desk) + " " + one.who(phone));
    assertEquals(phone.id(), left);
  }

  @Test
  void aLogoutSparesOtherUsersOtherApplicationsAndLaterLogins() throws Exception {
    Logs logs = new Logs();
    one.add("/other");
    Browser ada = one.logIn("ada");
    Browser bob = one.logIn("bob");
    Browser elsewhere = new Browser();
    one.serve(
        elsewhere,
        "/other/",
        (request, response) -> {
          request.getSession().setAttribute("user", "ada");
          return "ok";
        });
    MeshUsers.Logout logout = two.users().logOut("ada");
    assertEquals(1, logout.ended());
    assertTrue(logout.isConfirmed());
    assertEquals("nobody bob", one.who(ada) + " " + one.who(bob));
    assertEquals("ada", one.serve(elsewhere, "/other/", Server.reading("user")).text());
    assertEquals("ada", two.who(one.logIn("ada")));
    assertEquals(List.of(), logs.with("SM_TOMCAT_USER"));
  }

  @Test
  void logOutInvalidatesLocalSessionsBeforeItReturns() throws Exception {
    Browser phone = one.logIn("ada");
    Browser desk = one.logIn("ada");
    Server.Use logout =
        session -> {
          one.users().logOut("ada");
          assertEquals(Set.of(phone.id(), desk.id()), Set.copyOf(one.ended));
          assertThrows(IllegalStateException.class, () -> session.getAttribute("x"));
        };
    assertEquals("ok", one.use(desk, logout).toString());
  }

  @ParameterizedTest
  @CsvSource({"ada, nobody", "bob, bob"})
  void logOutAfterAnIdChangeEndsTheCallersSessionOnlyIfItBelongsToThatUser(
      String caller, String left) throws Exception {
    Browser user = one.logIn(caller);
    Server.Code logout =
        (request, response) -> {
          request.changeSessionId();
          one.users().logOut("ada");
          return request.getSession(false) == null ? "nobody" : caller;
        };
    assertEquals(left, one.serve(user, logout).toString());
    assertEquals(left, two.who(user));
  }

  @Test
  void userIndexIsUpdatedWhenTheUserAttributeChanges() throws Exception {
    Browser user = new Browser();
    one.set(user, "user", "bob");
    assertEquals(List.of(user.id()), listed("bob"));
    two.set(user, "user", "Zoë");
    assertEquals(List.of(), listed("bob"));
    assertEquals(List.of(user.id()), listed("Zoë"));
    one.use(user, session -> session.removeAttribute("user"));
    assertEquals(List.of(), listed("Zoë"));
  }

  @Test
  void loginAfterLogOutIsValidEvenInAnOlderSession() throws Exception {
    Browser user = new Browser();
    one.set(user, "user", "bob");
    two.users().logOut("ada");
    one.set(user, "user", "ada");
    assertEquals("ada", two.get(user, "user"));
  }

  @Test
  void userAttributeAcceptsANumberAndOnlyWarnsAboutAnUnsupportedType() throws Exception {
    Logs logs = new Logs();
    Browser user = new Browser();
    assertEquals("ok", one.set(user, "user", new ArrayList<>(List.of("ada"))).toString());
    logs.await("SM_TOMCAT_USER_UNKNOWN");
    one.set(user, "user", 42);
    assertEquals(List.of(user.id()), listed("42"));
    assertThrows(IllegalArgumentException.class, () -> one.users().logOut(""));
    assertThrows(IllegalArgumentException.class, () -> one.users().logOut(null));
  }

  @Test
  void loginPredatingUserAttributeIsIndexedOrLoggedOutOnItsNextRequest() throws Exception {
    Server earlier = site.start(manager -> manager.setUserAttribute(""));
    // In its first round, a watcher reads all sessions, and would index both.
    for (int round = 0; round < 2; round++) {
      Browser other = new Browser();
      for (Server each : List.of(one, two)) each.set(other, "x", 1);
      earlier.use(other, session -> session.invalidate());
      for (Server each : List.of(one, two))
        Patience.until("the watcher has run", () -> each.ended.remove(other.id()));
    }
    Browser active = new Browser();
    Browser resting = new Browser();
    earlier.set(active, "user", "ada");
    earlier.set(resting, "user", "ada");
    assertEquals(List.of(), listed("ada"));
    assertEquals("ada", two.get(active, "user"));
    assertEquals(List.of(active.id()), listed("ada"));
    two.users().logOut("ada");
    assertEquals("no session", two.get(active, "user"));
    assertEquals("no session", two.get(resting, "user"));
  }

  @Test
  void unindexedContainerLoginIsIndexedOrLoggedOutOnItsNextRequest() throws Exception {
    Browser active = one.logIn("ada");
    Browser resting = one.logIn("ada");
    for (Browser each : List.of(active, resting)) {
      two.sidecar.ask("MESH.SAVE", site.keyOf(each), "1800000", "update", "DEL", "1", "mesh:user");
    }
    assertEquals("ada", two.who(active));
    assertTrue(listed("ada").contains(active.id()));
    two.users().logOut("ada");
    assertEquals("nobody nobody", two.who(active) + " " + two.who(resting));
  }

  @Test
  void logOutDuringAPartitionIsUnconfirmedAndTakesEffectOnceItHeals() throws Exception {
    Logs logs = new Logs();
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    pair.cut();
    Browser beyond = far.logIn("ada");
    assertFalse(near.users().sessionsOf("ada").isComplete());
    assertFalse(near.users().logOut("ada").isConfirmed());
    near.users().logOut("ada");
    assertEquals(1, logs.with("SM_TOMCAT_USER_LOGOUT").size());
    // Neither makes it a later login.
    far.serve(beyond, (request, response) -> request.changeSessionId());
    far.set(beyond, "user", "ada");
    pair.heal();
    Patience.untilEquals("nobody", () -> far.who(beyond));
  }

  private List<String> listed(String name) {
    return two.users().sessionsOf(name).ids();
  }

  /** An application without the container's login page, on a Host with single sign-on. */
  private Server startWithOwnLogin(String userAttribute) throws Exception {
    Server server = site.prepare(manager -> manager.setUserAttribute(userAttribute));
    server.tomcat.getHost().getPipeline().addValve(new MeshSingleSignOn());
    server.add("");
    server.start();
    server.context("").setLoginConfig(new LoginConfig("NONE", null, null, null));
    return server;
  }

  @ParameterizedTest
  @CsvSource({"'',false", "profile,false", "user,true"})
  void logOutIsConfirmedOnlyIfTheManagerCanTellUsers(String userAttribute, boolean isKnown)
      throws Exception {
    Logs logs = new Logs();
    Server server = startWithOwnLogin(userAttribute);
    Browser ada = new Browser();
    server.set(ada, "user", "ada");
    server.set(ada, "profile", new ArrayList<>(List.of("ada")));
    assertEquals(isKnown, server.users().sessionsOf("ada").isComplete());
    assertEquals(isKnown, server.users().logOut("ada").isConfirmed());
    assertEquals(isKnown, logs.with("SM_TOMCAT_NO_USERS").isEmpty());
  }

  @Test
  void logOutOfAnAbsentUserIsConfirmedWithAnyKnownKindOfLogin() throws Exception {
    assertTrue(startWithOwnLogin("user").users().logOut("ada").isConfirmed());
    assertTrue(site.start(each -> each.setUserAttribute("")).users().logOut("ada").isConfirmed());

    Server programmatic = startWithOwnLogin("");
    programmatic.serve(
        new Browser(),
        (request, response) -> {
          request.getSession();
          request.login("bob", Server.PASSWORD);
          return "ok";
        });
    assertTrue(programmatic.users().logOut("ada").isConfirmed());
  }
}
