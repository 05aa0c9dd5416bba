package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.until;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

/** What {@code getLastAccessedTime} returns although the mesh rounds a session's last use up. */
@ExtendWith(Cleanup.class)
class LastAccessTest {
  private static final long PAUSE_MS = 200;

  private final Site site = new Site(manager -> manager.setLeases(false));
  private final Browser user = new Browser();

  private final Server.Use read = session -> session.getAttribute("x");
  private final Server.Use write = session -> session.setAttribute("x", System.nanoTime());
  private final Server.Use countDown =
      session -> session.setMaxInactiveInterval(session.getMaxInactiveInterval() - 1);

  @Test
  void lastAccessedTimeIsThatOfThePreviousRequest() throws Exception {
    Server one = site.start();
    for (Server.Use use : new Server.Use[] {write, read, write, countDown, read}) {
      long began = System.currentTimeMillis();
      one.use(user, use);
      long ended = System.currentTimeMillis();
      pause();
      long seen = lastAccessOn(one);
      assertTrue(began <= seen && seen <= ended, seen + " is outside " + began + ".." + ended);
    }
  }

  @Test
  void lastAccessIncludesAChangeOnAnotherTomcat() throws Exception {
    Server one = site.start();
    Server two = site.start();
    for (Server.Use change : new Server.Use[] {write, countDown}) {
      one.use(user, write);
      long ended = System.currentTimeMillis();
      pause();
      two.use(user, change);
      assertTrue(lastAccessOn(one) > ended);
    }
  }

  private long lastAccessOn(Server server) throws Exception {
    Server.Code code = (request, response) -> request.getSession().getLastAccessedTime();
    return Long.parseLong(server.serve(user, code).toString());
  }

  private static void pause() throws Exception {
    long end = System.currentTimeMillis() + PAUSE_MS;
    until("the clock has moved", () -> System.currentTimeMillis() > end);
  }
}
