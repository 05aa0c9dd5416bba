package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.servlet.AsyncContext;
import javax.servlet.DispatcherType;
import javax.servlet.ServletRequestEvent;
import javax.servlet.ServletRequestListener;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionActivationListener;
import javax.servlet.http.HttpSessionEvent;
import javax.servlet.http.HttpSessionListener;
import org.apache.catalina.Valve;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
    // The FORM authenticator asks for the session even without its cache.
    server.context("").getPipeline().removeValve((Valve) server.context("").getAuthenticator());
    return server;
  }

  private static Server.Code onAnotherThread(Server.Code code) {
    return onAnotherThread(code, AsyncContext::complete);
  }

  /** It begins once the request has left the valves, so that they do not see its session. */
  private static Server.Code onAnotherThread(Server.Code code, Consumer<AsyncContext> end) {
    return (request, response) -> {
      AsyncContext async = request.startAsync();
      async.setTimeout(0);
      Thread first = Thread.currentThread();
      Task.run(
          () -> {
            Patience.untilEquals(
                false, () -> Arrays.toString(first.getStackTrace()).contains("EntryValve"));
            code.serve(request, response);
            end.accept(async);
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
  void openStreamNeitherSerializesNorDelaysAttributesThatItNeverRead() throws Exception {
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
  void activationListenerChangedOnAnotherThreadIsSavedBeforeTheResponseEnds() throws Exception {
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

  @SuppressWarnings("unchecked") // reason: the test has put it there
  private static List<String> cartOf(HttpSession session) {
    return (List<String>) session.getAttribute("cart");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longPollAndLaterRequestUseSeparateInstancesOfARemotelyChangedAttribute(boolean dispatches)
      throws Exception {
    Server server = startUnsought();
    Server other = site.start();
    server.set(user, "cart", new ArrayList<>(List.of("tea")));
    Gate polling = new Gate();
    Server.Code reading =
        (request, response) -> {
          List<String> cart = cartOf(request.getSession());
          // The later request must not save what this one changes only for a moment.
          cart.add("draft");
          polling.pass();
          cart.remove("draft");
          // Spring sets each bean that was read.
          request.getSession().setAttribute("cart", cart);
          return null;
        };
    Task<Browser.Page> poll = server.begin(user, "/", polling, onAnotherThread(reading));
    other.use(user, session -> cartOf(session).add("jam"));
    Server.Code adding = (request, response) -> cartOf(request.getSession()).add("bun");
    server.serve(user, dispatches ? afterAFlushOnAnotherThread(adding) : onAnotherThread(adding));
    polling.open();
    poll.result();
    assertEquals("[tea, jam, bun]", server.get(user, "cart"));
    assertEquals("[tea, jam, bun]", other.get(user, "cart"));
  }

  private static Server.Code afterAFlushOnAnotherThread(Server.Code code) {
    Server.Code flushing =
        (request, response) -> {
          request.getSession();
          response.flushBuffer();
          return null;
        };
    Server.Code first = onAnotherThread(flushing, AsyncContext::dispatch);
    return (request, response) ->
        (request.getDispatcherType() == DispatcherType.ASYNC ? code : first)
            .serve(request, response);
  }

  @Test
  void activatingAReplacedValueDoesNotBlockOtherRequests() throws Exception {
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
  void sessionDestroyedIsAttributedToTheRightSessionAfterARestart() throws Exception {
    Server first = site.start();
    first.set(user, "x", 1);
    Scopes scopes = new Scopes();
    Server restarted = startWith(scopes);
    Patience.until("it has preloaded the session", () -> Watcher.hasCopy(restarted, user.id()));
    Browser guest = new Browser();
    restarted.set(guest, "x", 1);
    String id = guest.id();
    first.use(guest, HttpSession::invalidate);
    Patience.untilEquals(1, scopes.ended::size);
    assertEquals(List.of(id), scopes.ended);
  }

  @Test
  void findSessionNeitherLeaksThreadLocalsNorDeadlocksOnAListenersLock() throws Exception {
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
  void sessionCreatedRunsOnTheRequestThreadAfterFailover() throws Exception {
    Scopes scopes = new Scopes();
    Server server = startWith(scopes);
    new Watcher(server);
    site.start().set(user, "x", 1);
    assertEquals(user.id(), server.serve(user, (q, r) -> scopes.current.get()).toString());
  }

  @Test
  void sessionCreatedRunsOnTheRequestThreadIfTheCookieHasAnotherJvmRoute() throws Exception {
    Scopes scopes = new Scopes();
    Server server = site.prepare(manager -> manager.setRebindRoute(true));
    server.tomcat.getEngine().setJvmRoute("three");
    server.add("").addApplicationLifecycleListener(scopes);
    new Watcher(server.start());
    site.start().set(user, "x", 1);
    String id = user.id();
    user.cookies.put("JSESSIONID", id + "~.two");
    assertEquals(id, server.serve(user, (q, r) -> scopes.current.get()).toString());
  }

  @Test
  void sessionCreatedRunsOnTheRequestThreadIfARequestListenerLoadsTheSession() throws Exception {
    Scopes scopes = new Scopes();
    Server server = startWith(scopes);
    ServletRequestListener logging =
        new ServletRequestListener() {
          @Override
          public void requestInitialized(ServletRequestEvent event) {
            ((HttpServletRequest) event.getServletRequest()).getSession(false);
          }
        };
    server.context("").setApplicationEventListeners(new Object[] {logging});
    new Watcher(server);
    site.start().set(user, "x", 1);
    assertEquals(user.id(), server.serve(user, (q, r) -> scopes.current.get()).toString());
  }

  /** Such a valve may answer by itself, and then no request listener cleans up. */
  @Test
  void sessionLoadedByAHostValveLeaksNoThreadLocal() throws Exception {
    Scopes scopes = new Scopes();
    Server server = startWith(scopes);
    ValveBase answering =
        new ValveBase() {
          @Override
          public void invoke(Request request, Response response) throws IOException {
            Object x = request.getSession().getAttribute("x");
            response.getWriter().print(x + " " + scopes.current.get());
          }
        };
    server.context("").getParent().getPipeline().addValve(answering);
    new Watcher(server);
    site.start().set(user, "x", 1);
    assertEquals("1 null", user.get(server.url("/")).toString());
  }

  private Server startWith(HttpSessionListener listener) throws Exception {
    Server server = site.prepare(manager -> {});
    server.add("").addApplicationLifecycleListener(listener);
    return server.start();
  }
}
