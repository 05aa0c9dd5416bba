package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.List;
import java.util.Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Task;

/** Saves of objects that lock while they are written. */
@ExtendWith(Cleanup.class)
class NestedLocksTest {
  private final Site site = new Site();
  private final Browser user = new Browser();

  private static final class Order implements Serializable {
    final List<String> lines = new Vector<>();

    private synchronized void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
    }

    synchronized int number() {
      return 1;
    }

    @Override
    public String toString() {
      return lines.toString();
    }
  }

  @Test
  void flushWhileHoldingAnInnerLockSavesAndLeavesTheOuterObjectUnlocked() throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.set(user, "order", new Order());
    Server.Code code =
        (request, response) -> {
          Order order = (Order) request.getSession().getAttribute("order");
          synchronized (order.lines) {
            order.lines.add("tea");
            response.flushBuffer();
            return Task.call(order::number).result() + " " + two.get(user.copy(), "order");
          }
        };
    assertEquals("1 [tea]", one.serve(user, code).toString());
  }

  @Test
  void saveDoesNotHoldTheOuterLockWhileAnotherRequestHoldsTheInnerOne() throws Exception {
    Server server = site.start();
    server.set(user, "order", new Order());
    Server.Code code =
        (request, response) -> {
          Order order = (Order) request.getSession().getAttribute("order");
          synchronized (order.lines) {
            server.use(user, session -> session.getAttribute("order"));
            return Task.call(order::number).result();
          }
        };
    assertEquals("1", server.serve(user, code).toString());
  }
}
