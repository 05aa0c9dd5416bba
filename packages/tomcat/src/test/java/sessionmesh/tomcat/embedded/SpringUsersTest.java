package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.web.authentication.switchuser.SwitchUserGrantedAuthority;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.internal.session.MeshSession;
import sessionmesh.tomcat.internal.users.Identity;
import sessionmesh.tomcat.internal.users.SessionUser;

/** P13 for Spring Security's logins. The tests register them as the starter does. */
@ExtendWith(Cleanup.class)
class SpringUsersTest {
  private static final Server.Code NEW_ID = (request, response) -> request.changeSessionId();

  private final Site site = new Site(manager -> manager.setAllow("org.springframework java.net"));
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    one = site.start();
    two = site.start();
  }

  @Test
  void programmaticLoginIsListedButNotCountedTowardMaximumSessions() throws Exception {
    become(password("ada"));
    assertEquals("ada", finders());
    assertTrue(stored().isUnlimited());
    become(null);
    assertEquals("", finders());
    assertFalse(stored().isRegistered());
  }

  @Test
  void registrationSurvivesAnIdChangeAndEndsWhenAuthenticationIsCleared() throws Exception {
    logIn(password("ada"), true);
    one.serve(user, NEW_ID);
    assertTrue(stored().isRegisteredAs("ada"));
    assertFalse(stored().isRegisteredAs("bob"));
    assertFalse(stored().isUnlimited());
    become(null);
    assertFalse(stored().isRegisteredAs("ada"));
    assertEquals("", finders());
  }

  @Test
  void sessionCountsTowardTheLimitAfterASecondFactorButNotAfterAChangeOfUser() throws Exception {
    logIn(openId("ada", "first"), true);
    logIn(password("ada"), false);
    assertFalse(stored().isUnlimited());
    logIn(password("bob"), false);
    assertTrue(stored().isUnlimited());
    assertEquals("bob", finders());
    assertEquals(0, logOutSid("first"));
  }

  @Test
  void sessionStaysListedUnderItsOriginalUserWhenTheAuthenticationIsReplaced() throws Exception {
    logIn(password("ada"), true);
    become(password("bob"));
    one.serve(user, NEW_ID);
    assertEquals("ada bob", finders());
    two.users().logOut("ada");
    assertEquals("no session", one.get(user, "x"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void switchingToALoggedOutUserKeepsTheSessionAndListsItUnderBothUsers(boolean isRegistered)
      throws Exception {
    if (isRegistered) logIn(password("ada"), true);
    else become(password("ada"));
    two.users().logOut("bob");
    become(switched("ada", "bob"));
    assertEquals("ada bob", finders());
    // A later change of the login must not take it back to before bob's logout.
    become(switched("ada", "bob", "ROLE_NEW"));
    assertEquals("ada bob", finders());
    become(password("ada"));
    assertEquals("ada", finders());
  }

  @Test
  void oidcLogoutEndsOnlyTheSessionWithTheMatchingSid() throws Exception {
    logIn(openId("ada", "first"), false);
    // Neither a second factor nor a user who is put aside hides the login from the provider.
    logIn(password("ada"), false);
    become(null);
    assertEquals(0, logOutSid("second"));
    assertEquals(1, logOutSid("first"));
    assertEquals("no session", one.get(user, "x"));
  }

  @Test
  void oidcLogoutFindsASessionThatWasLinkedToTheProviderAfterLogin() throws Exception {
    logIn(password("ada"), true);
    Identity identity = Identity.of("ada", openId("ada", "first").getPrincipal());
    one.use(user, session -> one.manager().sessionOfRequest().register(own -> own.link(identity)));
    assertTrue(stored().isRegisteredAs("ada"));
    assertFalse(stored().isUnlimited());
    assertEquals(1, logOutSid("first"));
  }

  @ParameterizedTest
  @CsvSource({"ada, true, ended", "bob, true, lives", "ada, false, lives"})
  void logOutEndsALoginFromTheSameRequestOnlyIfItCameFromRememberMe(
      String name, boolean isRemembered, String fate) throws Exception {
    Authentication login =
        isRemembered
            ? new RememberMeAuthenticationToken("key", name, AuthorityUtils.NO_AUTHORITIES)
            : password(name);
    Server.Code logout =
        (request, response) -> {
          put(request.getSession(), login);
          one.users().logOut("ada");
          return request.getSession(false) == null ? "ended" : "lives";
        };
    assertEquals(fate, one.serve(user, logout).toString());
  }

  @Test
  void onlyANewLoginSurvivesALogOutFromAcrossAPartition() throws Exception {
    Pair pair = new Pair();
    one = site.start(manager -> manager.setPort(pair.near.port));
    two = site.start(manager -> manager.setPort(pair.far.port));
    Browser byCode = new Browser();
    Browser again = new Browser();
    logIn(password("ada"), true);
    one.use(byCode, session -> put(session, password("ada")));
    logIn(again, password("ada"), true);
    pair.cut();
    two.users().logOut("ada");
    long loggedOutMs = System.currentTimeMillis();
    Patience.until("the clock has moved", () -> System.currentTimeMillis() > loggedOutMs + 1);

    for (Browser each : List.of(user, byCode)) {
      one.use(each, session -> put(session, switched("ada", "bob")));
      one.serve(each, NEW_ID);
    }
    logIn(again, password("ada"), true);
    pair.heal();
    Patience.untilEquals("no session", () -> one.get(user, "x"));
    Patience.untilEquals("no session", () -> one.get(byCode, "x"));
    assertEquals("null", one.get(again, "x"));
  }

  /** Which of the two users have the session in their list. */
  private String finders() {
    return String.join(
        " ",
        List.of("ada", "bob").stream()
            .filter(name -> two.users().sessionsOf(name).ids().contains(user.id()))
            .toList());
  }

  private SessionUser stored() {
    return ((MeshSession) two.manager().peek(user.id())).user();
  }

  private int logOutSid(String sid) {
    String alias = Identity.aliasOf(claims("ada", sid), "shop", "sid");
    return two.manager().userIndex().logOutAlias(alias).endedCount;
  }

  private void logIn(Authentication login, boolean isLimited) throws Exception {
    logIn(user, login, isLimited);
  }

  private void logIn(Browser browser, Authentication login, boolean isLimited) throws Exception {
    Identity identity = Identity.of(login.getName(), login.getPrincipal());
    Server.Code code =
        (request, response) -> {
          put(request.getSession(), login);
          request.changeSessionId();
          one.manager().sessionOfRequest().register(own -> own.register(identity, isLimited));
          return "ok";
        };
    assertEquals("ok", one.serve(browser, code).toString());
  }

  private void become(Authentication login) throws Exception {
    assertEquals("ok", one.use(user, session -> put(session, login)).toString());
  }

  private static void put(HttpSession session, Authentication login) {
    session.setAttribute(
        Identity.SECURITY_CONTEXT, login == null ? null : new SecurityContextImpl(login));
  }

  private static Authentication password(Object principal) {
    return UsernamePasswordAuthenticationToken.authenticated(principal, null, List.of());
  }

  private static Authentication switched(String actor, String name) {
    return switched(actor, name, "ROLE_PREVIOUS");
  }

  private static Authentication switched(String actor, String name, String role) {
    return UsernamePasswordAuthenticationToken.authenticated(
        name, null, List.of(new SwitchUserGrantedAuthority(role, password(actor))));
  }

  private static Authentication openId(String name, String sid) {
    return password(new DefaultOidcUser(null, new OidcIdToken("t", null, null, claims(name, sid))));
  }

  private static Map<String, Object> claims(String name, String sid) {
    return Map.of("iss", "provider", "aud", List.of("shop"), "sub", name, "sid", sid);
  }
}
