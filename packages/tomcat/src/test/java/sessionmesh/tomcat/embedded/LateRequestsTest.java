package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.until;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;

/** Requests that go on after their session has lost its id, or for much of its idle time. */
@ExtendWith(Cleanup.class)
class LateRequestsTest {
  private final Site site = Site.small();
  private final Browser user = new Browser();
  private Link link;
  private Server server;

  @BeforeEach
  void start() throws Exception {
    link = Link.to(Sidecar.small().port);
    server = site.start(Site.behind(link, "fail"));
    server.set(user, "cart", "tea");
  }

  @Test
  void idleTimeoutRestartsAtTheEndOfALongRequest() throws Exception {
    new Watcher(server);
    server.use(user, session -> session.setMaxInactiveInterval(20));
    AtomicBoolean isRenewed = new AtomicBoolean();
    server.use(
        user,
        session -> {
          Thread.sleep(1_100);
          link.beforeChunk(
              chunk -> {
                if (chunk.contains(user.id()) && !chunk.contains("NOTOUCH")) isRenewed.set(true);
              });
        });
    until("it is renewed", isRenewed::get);
  }

  @Test
  void lateIdChangeDropsAPrincipalThatAConcurrentLoginHasReplaced() throws Exception {
    Server other = site.start();
    Browser ada = server.logIn("ada");
    Browser bob = ada.copy();
    Server.Code replace =
        (request, response) -> {
          request.logout();
          request.login("bob", Server.PASSWORD);
          return "ok";
        };
    Server.Code late =
        (request, response) -> {
          request.getSession();
          other.serve(bob, replace);
          request.changeSessionId();
          return String.valueOf(server.manager().sessionOfRequest().getPrincipal());
        };
    String id = ada.id();
    assertEquals("null", server.serve(ada, late).toString());
    assertEquals(List.of(id, "bob"), List.of(ada.id(), server.who(bob)));
  }

  @Test
  void logOutInvalidatesTheCallersSessionAfterARemoteIdChange() throws Exception {
    Server other = site.start();
    Browser ada = server.logIn("ada");
    Server.Code late =
        (request, response) -> {
          request.getSession();
          other.serve(ada.copy(), (second, its) -> second.changeSessionId());
          server.users().logOut("ada");
          return request.getSession(false) == null;
        };
    assertEquals("true", server.serve(ada, late).toString());
  }

  @Test
  void sessionWhoseNewIdIsUnknownIsDroppedWithoutSessionDestroyed() throws Exception {
    Watcher watcher = new Watcher(server);
    Session kept = server.manager().findSession(user.id());
    server.sidecar.ask("MESH.DESTROY", site.keyOf(user), "REGENERATED");
    assertEquals("no session", server.get(user, "cart"));
    watcher.runUntil(false, kept::isValid);
    assertEquals(List.of(), server.ended);
  }

  @Test
  void codeOutsideOfRequestsCanChangeTheId() throws Exception {
    String id = server.manager().rotateSessionId(server.manager().findSession(user.id()));
    assertEquals("no session", server.get(user, "cart"));
    user.cookies.put("JSESSIONID", id);
    assertEquals("tea", site.start().get(user, "cart"));
    assertEquals(List.of(id), server.live);
  }

  @Test
  void logOutInvalidatesTheCallersSessionEvenIfItsNewIdHasNoUser() throws Exception {
    Server other = site.start();
    Browser ada = server.logIn("ada");
    Server.Code leave =
        (request, response) -> {
          request.logout();
          return request.changeSessionId();
        };
    Server.Code late =
        (request, response) -> {
          request.getSession();
          other.serve(ada.copy(), leave);
          server.users().logOut("ada");
          return request.getSession(false) == null;
        };
    assertEquals("true", server.serve(ada, late).toString());
  }
}
