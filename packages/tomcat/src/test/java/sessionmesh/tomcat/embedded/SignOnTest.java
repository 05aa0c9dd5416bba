package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.authenticator.FormAuthenticator;
import org.apache.catalina.connector.Request;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshSingleSignOn;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.MeshUsers;

/** Whom a single sign-on lets in, for how long, and what its logout ends. */
@ExtendWith(Cleanup.class)
@Tag("slow")
class SignOnTest {
  private static final String COOKIE = "JSESSIONIDSSO";

  private final Site site = new Site();

  /** The root application and /shop share their sessions. /plain has Tomcat's own Manager. */
  private Server start(Consumer<MeshManager> options) throws Exception {
    Server server = site.prepare(options);
    server.tomcat.getHost().getPipeline().addValve(new MeshSingleSignOn());
    server.add("");
    server.add("/shop").setSessionCookieName("SHOP");
    StandardContext plain = server.add("/plain");
    plain.setSessionCookieName("PLAIN");
    plain.setManager(new StandardManager());
    return server.start();
  }

  private Server start() throws Exception {
    return start(manager -> {});
  }

  /** A browser with the sign-on's cookie, and without a session. */
  private static Browser holderOf(Browser user) {
    Browser holder = new Browser();
    holder.cookies.put(COOKIE, user.cookies.get(COOKIE));
    return holder;
  }

  private static String join(Server server, Browser user, String application) throws Exception {
    Server.Code name = (request, response) -> Objects.toString(request.getRemoteUser());
    return server.serve(user, application + "/secure", name).toString();
  }

  private static String keyOfSignOn(Server server, Browser user) throws Exception {
    Object keys = server.sidecar.ask("KEYS", "*" + user.cookies.get(COOKIE));
    return ((List<?>) keys).get(0).toString();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogoutEndsTheSessionsOfOtherApplicationsWithoutARequest(boolean isSealed) throws Exception {
    Path key = Files.writeString(Cleanup.directory().resolve("key"), "the key of this year");
    Consumer<MeshManager> options =
        manager -> {
          manager.setKeyFile(key.toString());
          manager.setSealed(isSealed);
        };
    Server one = start(options);
    Server two = start(options);
    Browser ada = one.logIn("ada");
    Browser bob = one.logIn("bob");
    Browser holder = holderOf(ada);
    assertEquals("ada", join(two, ada, "/shop"));
    String stored = one.sidecar.ask("HGETALL", keyOfSignOn(one, ada)).toString();
    assertEquals(isSealed, !stored.contains(ada.id()), stored);

    assertEquals("ok", one.use(ada, HttpSession::invalidate).toString());
    Patience.untilEquals(true, () -> two.ended.contains(ada.cookies.get("SHOP")));
    assertEquals("nobody", two.who(holder));
    assertFalse(holder.cookies.containsKey(COOKIE));
    assertEquals("bob", two.who(holderOf(bob)));
  }

  @ParameterizedTest
  @CsvSource({",nobody", "/shop,ada", "/plain,ada"})
  void signOnIsValidOnlyWhileOneOfItsSessionsIsAlive(String joined, String expected)
      throws Exception {
    Server server = start();
    Browser ada = server.logIn("ada");
    if (joined != null) assertEquals("ada", join(server, ada, joined));
    server.sidecar.ask("MESH.DESTROY", site.keyOf(ada));
    assertEquals(expected, server.who(holderOf(ada)));
    assertEquals(expected, server.who(holderOf(ada)));
  }

  @ParameterizedTest
  @CsvSource({"600,900,1800000", "7200,600,7200000", "-1,7200,0"})
  void signOnUsesTheLongestIdleTimeoutOfItsSessions(int first, int second, String idleMs)
      throws Exception {
    Server server = start();
    Browser ada = server.logIn("ada");
    server.use(ada, session -> session.setMaxInactiveInterval(first));
    server.use(ada, session -> session.setMaxInactiveInterval(second));
    List<?> loaded = (List<?>) server.sidecar.ask("MESH.LOAD", keyOfSignOn(server, ada));
    assertEquals(idleMs, loaded.get(1).toString());
  }

  @ParameterizedTest
  @CsvSource({"fail,503", "empty,200"})
  void outageAuthenticatesNobodyAndKeepsTheSignOnCookie(String onError, int status)
      throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = start(Site.behind(link, onError));
    Browser holder = holderOf(server.logIn("ada"));
    link.cut();
    Browser.Page page =
        server.serve(holder, (request, response) -> "user " + request.getRemoteUser());
    assertEquals(status, page.status());
    assertFalse(page.text().contains("user ada"));
    assertTrue(holder.cookies.containsKey(COOKIE));
  }

  private static Server.Code loggingInAfter(Runnable wait) {
    return (request, response) -> {
      request.getSession();
      wait.run();
      request.login("ada", Server.PASSWORD);
      return "ok";
    };
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "true,true"})
  void doubleClickedLoginSignsOnAndOneLogoutEndsBothSessions(
      boolean isSimultaneous, boolean endsFirst) throws Exception {
    Link link = Link.to(Sidecar.shared(1).port);
    Server one = start();
    Server two = start(manager -> manager.setPort(link.port()));
    Browser ada = new Browser();
    one.set(ada, "cart", "tea");
    Browser dropped = ada.copy();
    Gate gate = new Gate();
    if (isSimultaneous) link.holdAt("renamed-", gate);
    Runnable wait = isSimultaneous ? () -> {} : gate::pass;
    Task<?> second = two.begin(ada, "/", gate, loggingInAfter(wait));
    one.serve(dropped, loggingInAfter(() -> {}));
    gate.open();
    second.result();
    assertEquals("ada tea", join(one, ada, "/shop") + " " + one.get(ada, "cart"));

    one.use(endsFirst ? dropped : ada, HttpSession::invalidate);
    Patience.untilEquals("nobody nobody", () -> two.who(ada) + " " + two.who(dropped));
  }

  @Test
  void sessionThatJoinedDuringAPartitionEndsWhenTheLogoutArrives() throws Exception {
    Pair pair = new Pair();
    Server near = start(manager -> manager.setPort(pair.near.port));
    Server far = start(manager -> manager.setPort(pair.far.port));
    Browser ada = near.logIn("ada");
    pair.cut();
    assertEquals("ada", join(far, ada, "/shop"));
    String joined = ada.cookies.get("SHOP");
    near.use(ada.copy(), HttpSession::invalidate);
    pair.heal();
    Patience.untilEquals("log in, please", () -> ada.get(far.url("/shop/secure")).toString());
    Patience.untilEquals(true, () -> far.ended.contains(joined));
  }

  @Test
  void signOnStaysValidIfItsSessionMayBeAliveAcrossAPartition() throws Exception {
    Pair pair = new Pair();
    Server near = start(manager -> manager.setPort(pair.near.port));
    Browser ada = near.logIn("ada");
    pair.cut();
    near.use(ada, session -> session.setMaxInactiveInterval(1));
    Patience.until(
        "it is idle here",
        () ->
            pair.near
                .ask("MESH.LOAD", site.keyOf(ada), "NOTOUCH")
                .toString()
                .startsWith("[unknown"));
    assertEquals("ada", near.who(holderOf(ada)));
  }

  private static MeshUsers usersOfShop(Server server) {
    return (MeshUsers)
        server.context("/shop").getServletContext().getAttribute(MeshUsers.ATTRIBUTE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logOutEndsASignOnThatOnlyOtherApplicationsHaveJoined(boolean isSealed) throws Exception {
    Path key = Files.writeString(Cleanup.directory().resolve("key"), "the key of this year");
    Consumer<MeshManager> options =
        manager -> {
          manager.setKeyFile(key.toString());
          manager.setSealed(isSealed);
        };
    Server one = start(options);
    Server two = start(options);
    Browser ada = one.logIn("ada");
    Browser bob = one.logIn("bob");
    assertEquals("ada", join(one, ada, "/plain"));

    MeshUsers.Logout logout = usersOfShop(two).logOut("ada");
    assertEquals("0 true", logout.ended() + " " + logout.isConfirmed());
    Patience.untilEquals(true, () -> one.ended.contains(ada.id()));
    for (String each : List.of("/shop", "/plain", "")) {
      assertEquals("log in, please", ada.copy().get(one.url(each + "/secure")).toString(), each);
    }
    assertEquals("bob", join(two, bob, "/shop"));
    assertEquals("ada", join(two, one.logIn("ada"), "/shop"));
  }

  @Test
  void logOutEndsManySignOnsWithABoundedNumberOfWrites() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = start(manager -> manager.setPort(link.port()));
    List<Browser> devices = new ArrayList<>();
    while (devices.size() < 40) devices.add(server.logIn("ada"));
    AtomicInteger writes = new AtomicInteger();
    link.beforeChunk(chunk -> writes.addAndGet(chunk.contains("MESH.DESTROY") ? 1 : 0));
    assertTrue(usersOfShop(server).logOut("ada").isConfirmed());
    assertEquals(2 * 10, writes.get());
    for (Browser each : devices) assertEquals("nobody", server.who(each));
  }

  @Test
  void commandLineLogoutEndsASignOnWithoutIndexedSessions() throws Exception {
    Pair pair = new Pair();
    Server server = start(manager -> manager.setPort(pair.near.port));
    Browser ada = server.logIn("ada");
    assertEquals("ada", join(server, ada, "/plain"));
    // The command revokes this name, which stands for the user in all applications.
    byte[] hash =
        MessageDigest.getInstance("SHA-256").digest("\0ada".getBytes(StandardCharsets.UTF_8));
    pair.near.ask("MESH.REVOKE", Base64.getUrlEncoder().encodeToString(hash).substring(0, 22));
    assertEquals("nobody", server.who(holderOf(ada)));
  }

  @Test
  void logOutSparesTheSignOnsOfAnotherValve() throws Exception {
    Server own = start();
    Server other = site.prepare(manager -> {});
    other.tomcat.getEngine().getPipeline().addValve(new MeshSingleSignOn());
    other.add("");
    Browser ada = other.start().logIn("ada");
    usersOfShop(own).logOut("ada");
    assertEquals("ada", other.who(holderOf(ada)));
  }

  @Test
  void logOutEndsASignOnAcrossAPartitionOnceItHeals() throws Exception {
    Pair pair = new Pair();
    Server near = start(manager -> manager.setPort(pair.near.port));
    Server far = start(manager -> manager.setPort(pair.far.port));
    pair.cut();
    Browser ada = far.logIn("ada");
    assertFalse(usersOfShop(near).logOut("ada").isConfirmed());
    pair.heal();
    Patience.untilEquals("nobody", () -> far.who(ada.copy()));
    assertEquals("log in, please", ada.get(near.url("/shop/secure")).toString());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void logOutIsUnconfirmedIfEitherRevocationIsUnconfirmed(int unconfirmed) throws Exception {
    Pair pair = new Pair();
    Link link = Link.to(pair.near.port);
    Server server = start(manager -> manager.setPort(link.port()));
    AtomicInteger count = new AtomicInteger();
    link.beforeChunk(
        chunk -> {
          if (!chunk.contains("MESH.REVOKE")) return;
          if (count.incrementAndGet() == unconfirmed) pair.cut();
          else pair.heal();
        });
    assertFalse(usersOfShop(server).logOut("ada").isConfirmed());
    assertEquals(2, count.get());
    link.beforeChunk(chunk -> {});
    pair.heal();
    assertTrue(usersOfShop(server).logOut("ada").isConfirmed());
  }

  @Test
  void aLogoutInAnApplicationWithAnotherManagerEndsTheSharedSessions() throws Exception {
    Server server = start();
    Browser ada = server.logIn("ada");
    assertEquals("ada", join(server, ada, "/plain"));
    Server.Code logOut =
        (request, response) -> {
          request.logout();
          return "ok";
        };
    assertEquals("ok", server.serve(ada, "/plain/", logOut).toString());
    assertEquals("nobody", server.who(ada));
  }

  @Test
  void signOnWithATamperedUserIsRejected() throws Exception {
    Path key = Files.writeString(Cleanup.directory().resolve("key"), "the key of this year");
    Server server = start(manager -> manager.setKeyFile(key.toString()));
    Browser ada = server.logIn("ada");
    server.sidecar.ask("HSET", keyOfSignOn(server, ada), "p", "FORM\0bob\0user");
    Browser holder = holderOf(ada);
    assertEquals("nobody", server.who(holder));
    assertFalse(holder.cookies.containsKey(COOKIE));
  }

  @Test
  void failedSignOnSaveReturns503EvenIfTheApplicationCatchesTheException() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = start(Site.behind(link, "fail"));
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.SAVE") && chunk.contains("-sso:")) throw new IOException("lost");
        });
    Server.Code login =
        (request, response) ->
            assertThrows(
                MeshUnavailableException.class, () -> request.login("ada", Server.PASSWORD));
    assertEquals(503, server.serve(new Browser(), login).status());
  }

  @Test
  void valveReportsAnUnsupportedManagerAndRejectsRequireReauthentication() throws Exception {
    Logs logs = new Logs();
    Server server = site.prepare(manager -> {});
    server.tomcat.getHost().getPipeline().addValve(new MeshSingleSignOn());
    server.add("").setManager(new StandardManager());
    server.start().logIn("ada");
    assertFalse(logs.with("SM_TOMCAT_SSO_MANAGER").isEmpty());

    MeshSingleSignOn asking = new MeshSingleSignOn();
    asking.setContainer(server.tomcat.getHost());
    asking.setRequireReauthentication(true);
    assertTrue(
        assertThrows(LifecycleException.class, asking::start)
            .getMessage()
            .contains("SM_TOMCAT_SSO_PASSWORD"));
  }

  @Test
  void logOutCountsTheSessionsThatItEnds() throws Exception {
    Server server = start();
    server.logIn("ada");
    assertEquals(1, server.users().logOut("ada").ended());
  }

  @Test
  void secondLoginReplacesTheSignOnsUserAfterClientCertButNotAfterFormLogin() throws Exception {
    Server server = start();
    Browser user = new Browser();
    for (String login : List.of("CLIENT_CERT ada", "FORM bob", "FORM ada")) {
      server.serve(
          user,
          (request, response) -> {
            Field field = request.getClass().getDeclaredField("request");
            field.setAccessible(true);
            String[] words = login.split(" ");
            request.getSession();
            ((FormAuthenticator) server.context("").getAuthenticator())
                .register(
                    (Request) field.get(request),
                    response,
                    server.context("").getRealm().authenticate(words[1]),
                    words[0],
                    words[1],
                    null);
            return "ok";
          });
    }
    assertEquals("bob", server.who(holderOf(user)));
  }

  /** Does what `session-mesh logout --user NAME [--app /]` does. */
  private void logOutByCommand(Server server, String name, boolean isInRootOnly) throws Exception {
    String scope = isInRootOnly ? site.keyOf(new Browser()).replaceFirst(":/:.*", ":/") : "";
    byte[] text = (scope + "\0" + name).getBytes(StandardCharsets.UTF_8);
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(text);
    server.sidecar.ask("MESH.REVOKE", Base64.getUrlEncoder().encodeToString(hash).substring(0, 22));
  }

  @ParameterizedTest
  @CsvSource({"ada,true", "42,true", "42,false"})
  void logoutByUserEndsTheSignOnOfASessionThatNoTomcatHolds(String name, boolean isInRootOnly)
      throws Exception {
    Consumer<MeshManager> options = manager -> manager.setUserAttribute("user");
    Server one = start(options);
    Browser ada = one.logIn("ada");
    Browser bob = one.logIn("bob");
    assertEquals("ada", join(one, ada, "/shop"));
    if (!"ada".equals(name)) one.set(ada, "user", name);
    one.tomcat.stop();
    logOutByCommand(one, name, isInRootOnly);

    Server two = start(options);
    assertEquals("log in, please", ada.copy().get(two.url("/shop/secure")).toString());
    assertEquals("nobody bob", two.who(holderOf(ada)) + " " + two.who(holderOf(bob)));
    Browser again = two.logIn("ada");
    two.set(again, "user", name);
    assertEquals("ada", join(two, again, "/shop"));
  }

  @Test
  void signOnOutlivesALogoutFromBeforeItsSessionHadThatUser() throws Exception {
    Server server = start(manager -> manager.setUserAttribute("user"));
    Browser ada = server.logIn("ada");
    assertEquals("ada", join(server, ada, "/shop"));
    logOutByCommand(server, "42", true);
    server.set(ada, "user", 42);
    assertEquals("ada", server.who(holderOf(ada)));
    server.set(ada, "user", 43);
    logOutByCommand(server, "42", true);
    assertEquals("ada", server.who(holderOf(ada)));
  }
}
