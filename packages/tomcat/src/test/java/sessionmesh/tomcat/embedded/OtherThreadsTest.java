package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import javax.servlet.AsyncContext;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionListener;
import org.apache.catalina.authenticator.AuthenticatorBase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Task;

/** The application's code on other threads than a request's own, and under Tomcat's locks. */
@ExtendWith(Cleanup.class)
class OtherThreadsTest {
  private static final AtomicInteger WRITES = new AtomicInteger();
  private static volatile IntConsumer onActivation = step -> {};

  private static final class Report implements Serializable {
    private Object writeReplace() {
      WRITES.incrementAndGet();
      return this;
    }
  }

  /** Its step is stored only when it is packed. */
  private static final class Wizard implements Serializable, HttpSessionActivationListener {
    transient int step;
    int packed;

    @Override
    public void sessionWillPassivate(HttpSessionEvent event) {
      packed = step;
    }

    @Override
    public void sessionDidActivate(HttpSessionEvent event) {
      step = packed;
      onActivation.accept(step);
    }

    @Override
    public String toString() {
      return "step " + step;
    }
  }

  /** As CDI does, it keeps the last session in a ThreadLocal, and ends that one if it has one. */
  private static final class Scopes implements HttpSessionListener {
    final ThreadLocal<String> current = new ThreadLocal<>();
    final List<String> ended = new CopyOnWriteArrayList<>();

    @Override
    public void sessionCreated(HttpSessionEvent event) {
      synchronized (this) {
        current.set(event.getSession().getId());
      }
    }

    @Override
    public void sessionDestroyed(HttpSessionEvent event) {
      ended.add(current.get() == null ? event.getSession().getId() : current.get());
      current.remove();
    }
  }

  private final Site site = new Site();
  private final Browser user = new Browser();

  /** Tomcat then leaves the session alone, as it does for a user that Apache has named. */
  private Server startUnsought() throws Exception {
    Server server = site.start();
    ((AuthenticatorBase) server.context("").getAuthenticator()).setCache(false);
    return server;
  }

  private static Server.Code onAnotherThread(Server.Code code) {
    return (request, response) -> {
      AsyncContext async = request.startAsync();
      async.setTimeout(0);
      Task.run(
          () -> {
            code.serve(request, response);
            async.complete();
          });
      return null;
    };
  }

  private static void holdActivationAt(int heldStep, Gate gate) {
    Cleanup.whenOver(() -> onActivation = step -> {});
    onActivation =
        step -> {
          if (step == heldStep) gate.pass();
        };
  }

  private void openStream(Server server) throws Exception {
    Gate open = new Gate();
    Server.Code events =
        (request, response) -> {
          for (int left = 3; left > 0; left--) {
            response.getWriter().println(request.getSession().getAttribute("name"));
            response.flushBuffer();
          }
          open.pass();
          return null;
        };
    server.begin(user, "/", open, onAnotherThread(events));
  }

  @Test
  void aStreamHoldsNoAttributeThatItNeverGot() throws Exception {
    Server server = startUnsought();
    Server other = site.start();
    server.set(user, "name", "ada");
    server.set(user, "report", new Report());
    server.set(user, "wizard", new Wizard());
    WRITES.set(0);
    openStream(server);
    server.use(user, session -> ((Wizard) session.getAttribute("wizard")).step++);
    assertEquals(0, WRITES.get());
    assertEquals("step 1", other.get(user, "wizard"));
  }

  @Test
  void aListenerThatAnotherThreadHasChangedIsPackedBeforeTheResponseEnds() throws Exception {
    Server server = startUnsought();
    server.set(user, "wizard", new Wizard());
    Gate packing = new Gate();
    holdActivationAt(1, packing);
    Server.Code next =
        (request, response) -> ((Wizard) request.getSession().getAttribute("wizard")).step++;
    Task<Browser.Page> page =
        Task.call(() -> user.get(server.url("/" + Server.query(onAnotherThread(next)))));
    packing.awaitArrival();
    page.assertWaits(200);
    packing.open();
    page.result();
    assertEquals("step 1", site.start().get(user, "wizard"));
  }

  @Test
  void aValueThatIsReplacedIsActivatedOutsideOfTomcatsLock() throws Exception {
    site.start().set(user, "wizard", new Wizard());
    Server server = site.start();
    Gate activation = new Gate();
    holdActivationAt(0, activation);
    Server.Code replacing =
        (request, response) -> {
          request.getSession().setAttribute("wizard", "done");
          return "ok";
        };
    Task<Browser.Page> page = server.begin(user, "/", activation, replacing);
    assertEquals("ok", server.set(user, "count", 1).toString());
    activation.open();
    assertEquals("ok", page.result().toString());
  }

  @Test
  void theEndOfOneSessionIsNotTakenForThatOfAnotherFromBeforeTheStart() throws Exception {
    Server first = site.start();
    first.set(user, "x", 1);
    Scopes scopes = new Scopes();
    Server restarted = startWith(scopes);
    Patience.untilEquals(List.of(user.id()), () -> new ArrayList<>(restarted.live));
    Browser guest = new Browser();
    restarted.set(guest, "x", 1);
    String id = guest.id();
    first.use(guest, HttpSession::invalidate);
    Patience.untilEquals(1, scopes.ended::size);
    assertEquals(List.of(id), scopes.ended);
  }

  @Test
  void lookingAtAnotherSessionLeavesNothingOnTheThreadAndMayHoldTheListenersLock()
      throws Exception {
    Scopes scopes = new Scopes();
    Server server = startWith(scopes);
    new Watcher(server);
    Server other = site.start();
    Browser second = new Browser();
    for (Browser each : List.of(user, second)) other.set(each, "x", 1);
    Server.Code looking =
        (request, response) -> {
          assertNotNull(server.manager().findSession(user.id()));
          synchronized (scopes) {
            assertNotNull(server.manager().findSession(second.id()));
          }
          return String.valueOf(scopes.current.get());
        };
    assertEquals("null", server.serve(new Browser(), looking).toString());
    Patience.untilEquals(2, server.begun::get);
  }

  @Test
  void aRequestsOwnSessionBeginsOnItsThread() throws Exception {
    Scopes scopes = new Scopes();
    Server server = startWith(scopes);
    new Watcher(server);
    site.start().set(user, "x", 1);
    assertEquals(user.id(), server.serve(user, (q, r) -> scopes.current.get()).toString());
  }

  private Server startWith(HttpSessionListener listener) throws Exception {
    Server server = site.prepare(manager -> {});
    server.add("").addApplicationLifecycleListener(listener);
    return server.start();
  }
}
