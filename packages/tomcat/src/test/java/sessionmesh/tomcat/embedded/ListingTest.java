package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import javax.servlet.http.HttpSession;
import org.apache.catalina.Manager;
import org.apache.catalina.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;

/** The sessions of all Tomcats, as the Manager application and JMX see them. */
@ExtendWith(Cleanup.class)
class ListingTest {
  private final Site site = Site.small();
  private final Browser user = new Browser();

  @Test
  void anotherTomcatCountsListsAndEndsASession() throws Exception {
    Server one = site.start();
    Server two = site.start();
    new Watcher(two);
    one.set(user, "cart", "tea");
    MeshManager manager = two.manager();
    assertEquals(
        List.of(1, 1, 1),
        List.of(one.manager().getMaxActive(), manager.getActiveSessions(), manager.getMaxActive()));
    assertEquals(user.id(), manager.listSessionIds().trim());
    assertEquals("tea", manager.getSessionAttribute(user.id(), "cart"));
    manager.expireSession(user.id());
    assertEquals("no session", one.get(user, "cart"));
    assertNull(manager.peek(user.id()));
    assertEquals(0, manager.getActiveSessions());
  }

  @Test
  void findSessionsIsCachedPerRequestAndOmitsSessionsThatItExpired() throws Exception {
    Server server = site.start();
    server.set(user, "cart", "tea");
    Server.Code admin =
        (request, response) -> {
          server.manager().findSessions()[0].expire();
          server.set(new Browser(), "cart", "later");
          return server.manager().findSessions().length;
        };
    assertEquals("0", server.serve(new Browser(), admin).toString());
  }

  @Test
  void findSessionsLoadsSessionsLazilyAfterTheFirstHundred() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server server = site.start(Site.behind(link, "fail"));
    new Watcher(server);
    for (int count = 0; count < 101; count++) {
      user.cookies.put("JSESSIONID", "id" + count);
      server.sidecar.ask(
          "MESH.SAVE", site.keyOf(user), "600000", "create", "SET", "1", "a:cart", "stea");
    }
    Session[] all = server.manager().findSessions();
    link.cut();
    assertTrue(all[100].isValid() && all[100].getId().startsWith("id"));
    link.leadTo(server.sidecar.port);
    assertEquals("tea", all[100].getSession().getAttribute("cart"));
    for (Session each : all) each.expire();
    assertFalse(all[100].isValid());
  }

  @Test
  void listsLocalSessionsDuringAnOutageAndNoneAfterTheApplicationStops() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server server = site.start(Site.behind(link, "fail"));
    new Watcher(server);
    server.set(user, "cart", "tea");
    MeshManager manager = server.manager();
    link.cut();
    assertEquals(1, manager.getActiveSessions());
    assertEquals(user.id(), manager.findSessions()[0].getId());
    assertEquals(user.id(), manager.findSession(user.id()).getId());
    assertEquals(3, manager.getOutages());
    link.leadTo(server.sidecar.port);
    server.context("").stop();
    assertEquals(
        List.of(0, 0), List.of(manager.getActiveSessions(), manager.findSessions().length));
  }

  /** With `undeployOldVersions`, Tomcat deletes a version whose count is 0. */
  @Test
  void oldParallelVersionCountsItsOwnSessionsAndNeverReportsZeroDuringAnOutage() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server server = site.prepare(Site.behind(link, "fail"));
    Manager old = server.add("##1").getManager();
    server.start().set(user, "cart", "tea");
    Manager next = server.add("##2").getManager();
    for (int count = 0; count < 2; count++) server.set(new Browser(), "cart", "coffee");
    assertEquals(List.of(1, 2), List.of(old.getActiveSessions(), next.getActiveSessions()));
    server.use(user, HttpSession::invalidate);
    assertEquals(0, old.getActiveSessions());
    Session unsaved = old.createSession(null);
    assertEquals(1, old.getActiveSessions());
    unsaved.expire();
    link.cut();
    assertEquals(1, old.getActiveSessions());
  }

  @Test
  void anotherTomcatReportsTheSameCreationTimeAndCountsTheInvalidation() throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.set(user, "cart", "tea");
    Server.Code created = (request, response) -> request.getSession().getCreationTime();
    assertEquals(one.serve(user, created).toString(), two.serve(user, created).toString());
    two.use(user, HttpSession::invalidate);
    assertEquals(1, two.manager().getExpiredSessions());
  }

  @Test
  void listedSessionsAreReadableWithoutAnotherSidecarCall() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server server = site.start(Site.behind(link, "fail"));
    server.set(user, "cart", "tea");
    Server.Code admin =
        (request, response) -> {
          Session[] all = server.manager().findSessions();
          link.cut();
          return all[0].getSession().getAttribute("cart");
        };
    assertEquals("tea", server.serve(new Browser(), admin).toString());
  }

  @Test
  void findSessionsReusesARecentResultWhenTheSidecarHasManyKeys() throws Exception {
    Sidecar full = Sidecar.start();
    full.awaitPeers(0);
    for (int part = 0; part < 3; part++) {
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int key = 0; key < 500; key++) words.addAll(List.of(part + "-" + key, "1"));
      full.ask(words.toArray(String[]::new));
    }
    Link link = Link.to(full.port);
    MeshManager manager = site.start(Site.behind(link, "fail")).manager();
    manager.findSessions();
    link.cut();
    manager.findSessions();
    assertEquals(0, manager.getOutages());
  }
}
