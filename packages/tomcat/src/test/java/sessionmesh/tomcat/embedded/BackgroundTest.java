package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.servlet.http.HttpSession;
import org.apache.catalina.Session;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;

/** What happens to a session between its requests. */
@ExtendWith(Cleanup.class)
class BackgroundTest {
  private final Site site = Site.small();
  private final Browser user = new Browser();

  @Test
  void lockedAttributeIsSavedOnceItsLockIsReleased() throws Exception {
    Logs logs = new Logs();
    Server one = site.start();
    Server two = site.start();
    Watcher watcher = new Watcher(one);
    StringBuffer text = new StringBuffer("tea");
    one.set(user, "text", text);
    synchronized (text) {
      text.append(" and cake");
      one.use(user, session -> session.getAttribute("text"));
    }
    assertEquals(1, logs.with("SM_TOMCAT_ATTRIBUTE_BUSY").size());
    watcher.runUntil("tea and cake", () -> two.get(user, "text"));
  }

  @Test
  void writesWithoutARequestDoNotRenewTheSession() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    site.start().set(user, "user", "ada");
    List<String> saves = new CopyOnWriteArrayList<>();
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.SAVE")) saves.add(chunk.contains("RENEW") ? "keeps" : "renews");
        });
    Server two = site.start(Site.behind(link, "fail").andThen(it -> it.setUserAttribute("user")));
    new Watcher(two).runUntil(List.of("keeps"), () -> saves);
    two.manager().findSession(user.id()).getSession().setAttribute("cart", "tea");
    two.set(user, "cart", "jam");
    assertEquals(List.of("keeps", "keeps", "renews"), saves);
  }

  @Test
  void aRunningRequestRenewsItsSessionBeforeItExpires() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server server = site.start(Site.behind(link, "fail"));
    Watcher watcher = new Watcher(server);
    server.set(user, "cart", "tea");
    AtomicInteger renewals = new AtomicInteger();
    server.serve(
        user,
        (request, response) -> {
          request.getSession().setMaxInactiveInterval(2);
          response.flushBuffer();
          link.beforeChunk(
              chunk -> {
                if (chunk.contains(user.id())
                    && chunk.contains("MESH.")
                    && !chunk.contains("NOTOUCH")) renewals.incrementAndGet();
              });
          watcher.round();
          link.beforeChunk(chunk -> {});
          return "ok";
        });
    assertTrue(renewals.get() > 0);
  }

  /** HttpSession.Accessor of Tomcat 11 makes these calls. */
  @Test
  void endAccessOutsideARequestSavesAMutatedAttribute() throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.set(user, "text", new StringBuilder("tea"));
    Session session = one.manager().findSession(user.id());
    session.access();
    session.access();
    ((StringBuilder) session.getSession().getAttribute("text")).append(" and cake");
    session.endAccess();
    assertEquals("tea and cake", two.get(user, "text"));
    session.endAccess();
  }

  @Test
  void sessionCreatedOutsideARequestIsSavedAtEndAccessOrCountedAsLost() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    MeshManager manager = site.start(Site.behind(link, "fail")).manager();
    Session session = manager.createSession(null);
    session.access();
    session.getSession().setAttribute("cart", "tea");
    session.endAccess();
    user.cookies.put("JSESSIONID", session.getId());
    assertEquals("tea", site.start().get(user, "cart"));

    Session unsaved = manager.createSession(null);
    for (Session each : List.of(session, unsaved)) each.access();
    session.getSession().setAttribute("cart", "coffee");
    link.cut();
    for (Session each : List.of(session, unsaved)) each.endAccess();
    assertEquals(2, manager.getLostChanges());
    assertFalse(unsaved.isValid());
  }

  @Test
  void retainedSessionReferenceFollowsAnIdChangeOnAnotherTomcat() throws Exception {
    Server one = site.start();
    Server two = site.start();
    new Watcher(one);
    one.set(user, "cart", "tea");
    HttpSession kept = one.manager().findSession(user.id()).getSession();
    two.serve(user, (request, response) -> request.changeSessionId());
    two.set(user, "cart", "coffee");
    assertEquals(List.of("coffee", user.id()), List.of(kept.getAttribute("cart"), kept.getId()));
    kept.removeAttribute("cart");
    assertEquals("null", two.get(user, "cart"));
    kept.setMaxInactiveInterval(777);
    two.use(user, session -> assertEquals(777, session.getMaxInactiveInterval()));
  }

  @Test
  void logsOnceWhenTheSidecarFirstBecomesReachable() throws Exception {
    Logs logs = new Logs();
    Link link = new Link();
    Watcher watcher = new Watcher(site.start(Site.behind(link, "fail")));
    assertEquals(
        List.of(1, 0),
        List.of(logs.with("SM_TOMCAT_SIDECAR").size(), logs.with("are kept by").size()));
    link.leadTo(Sidecar.small().port);
    watcher.round();
    watcher.round();
    assertEquals(1, logs.with("are kept by").size());
  }

  @Test
  void backgroundThreadsAreDaemonsAndEndWhenTheApplicationStops() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Server server = site.start();
    server.set(user, "text", new StringBuilder("tea"));
    server.get(user, "text");
    List<Thread> own =
        Thread.getAllStackTraces().keySet().stream()
            .filter(each -> each.getName().startsWith("session-mesh") && !before.contains(each))
            .toList();
    assertTrue(own.size() > 1 && own.stream().allMatch(Thread::isDaemon), own.toString());
    server.context("").stop();
    Patience.untilEquals(List.of(), () -> own.stream().filter(Thread::isAlive).toList());
  }

  @Test
  void listenerRunsWithTheWebappClassLoaderAndItsExceptionIsLogged() throws Exception {
    Logs logs = new Logs();
    Server two = site.prepare(manager -> {});
    List<ClassLoader> loaders = new ArrayList<>();
    Server.onCreated(
        two.add(""), session -> loaders.add(Thread.currentThread().getContextClassLoader()));
    Watcher watcher = new Watcher(two.start());
    Server one = site.start();
    one.set(user, "cart", "tea");
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    two.manager()
        .findSession(user.id())
        .addSessionListener(
            event -> {
              throw new IllegalStateException("broken");
            });
    assertEquals(List.of(two.context("").getLoader().getClassLoader()), loaders);
    assertSame(outer, Thread.currentThread().getContextClassLoader());
    one.use(user, HttpSession::invalidate);
    watcher.runUntil(1, () -> logs.with("SM_TOMCAT_LISTENER").size());
  }

  @Test
  void stoppingTheApplicationPreservesTheInterruptFlag() throws Exception {
    Server server = site.start();
    server.set(user, "cart", "tea");
    server.get(user, "cart");
    Thread.currentThread().interrupt();
    server.context("").stop();
    assertTrue(Thread.interrupted());
  }

  @Test
  void remoteInvalidationsReachListenersBeforeChangedSessionsAreReloaded() throws Exception {
    Link link = Link.to(Sidecar.small().port);
    Server one = site.start(Site.behind(link, "fail"));
    Server two = site.start();
    Watcher watcher = new Watcher(one);
    List<Browser> users = Stream.generate(Browser::new).limit(8).toList();
    for (Browser each : users) one.set(each, "cart", "tea");
    for (int round = 0; round < 3; round++) watcher.round();
    for (Browser each : users.subList(0, 4)) two.set(each, "cart", "coffee");
    for (Browser each : users.subList(4, 8)) two.use(each, HttpSession::invalidate);
    Set<Integer> heard = ConcurrentHashMap.newKeySet();
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("coffee")) heard.add(one.ended.size());
        });
    watcher.runUntil(false, heard::isEmpty);
    assertEquals(Set.of(4), heard);
  }

  @Test
  void sessionRemovedFromTheManagerIsReloadedFromTheSidecar() throws Exception {
    Server server = site.start();
    server.set(user, "cart", "tea");
    Session copy = server.manager().findSession(user.id());
    server.manager().remove(copy);
    Assertions.assertNotSame(copy, server.manager().findSession(user.id()));
    assertEquals("tea", server.get(user, "cart"));
  }
}
