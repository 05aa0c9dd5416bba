package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionBindingEvent;
import javax.servlet.http.HttpSessionBindingListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Task;

/** A request saves a binding listener whose name another Tomcat has removed meanwhile. */
@ExtendWith(Cleanup.class)
class BindingTest {
  private static final class Seat implements HttpSessionBindingListener, Serializable {
    int number;

    Seat(int number) {
      this.number = number;
    }

    @Override
    public void valueBound(HttpSessionBindingEvent event) {
      note(event, "+");
    }

    @Override
    public void valueUnbound(HttpSessionBindingEvent event) {
      note(event, "-");
    }

    @SuppressWarnings("unchecked")
    private void note(HttpSessionBindingEvent event, String sign) {
      Object calls = event.getSession().getServletContext().getAttribute("calls");
      if (calls != null) ((List<String>) calls).add(sign + number);
    }
  }

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Browser user = new Browser();
  private Server one;
  private Server two;

  @BeforeEach
  void start() throws Exception {
    Site site = new Site();
    one = site.start();
    two = site.start();
    one.context("").getServletContext().setAttribute("calls", calls);
    one.set(user, "seat", new Seat(1));
  }

  private void duringRemoval(Server.Use before, Server.Use after) throws Exception {
    Gate gate = new Gate();
    Server.Code code =
        (request, response) -> {
          before.of(request.getSession());
          gate.pass();
          after.of(request.getSession());
          return "ok";
        };
    Task<Browser.Page> slow = one.begin(user, "/", gate, code);
    two.use(user, session -> session.removeAttribute("seat"));
    assertEquals("null", one.get(user, "seat"));
    gate.open();
    assertEquals("ok", slow.result().toString());
  }

  @Test
  void valueSetDuringARemoteRemovalStaysBoundUntilInvalidation() throws Exception {
    duringRemoval(session -> session.setAttribute("seat", new Seat(2)), session -> {});
    assertEquals(List.of("+1", "+2", "-1"), calls);
    one.use(user, HttpSession::invalidate);
    assertEquals(List.of("+1", "+2", "-1", "-2"), calls);
  }

  @Test
  void unchangedValueSetAgainDuringARemoteRemovalIsUnbound() throws Exception {
    duringRemoval(
        session -> session.setAttribute("seat", session.getAttribute("seat")), session -> {});
    assertEquals(List.of("+1", "-1"), calls);
  }

  @Test
  void valueMutatedDuringARemoteRemovalIsBoundAgain() throws Exception {
    duringRemoval(
        session -> session.getAttribute("seat"),
        session -> ((Seat) session.getAttribute("seat")).number++);
    one.use(user, HttpSession::invalidate);
    assertEquals(List.of("+1", "-1", "+2", "-2"), calls);
  }
}
