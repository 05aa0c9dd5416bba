package sessionmesh.tomcat.embedded;

import static sessionmesh.kit.Patience.until;

import java.util.ArrayList;
import java.util.List;
import javax.servlet.http.HttpServletRequest;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.Readiness;

/** The pages and steps that the tests of the hand-over share. */
final class Carts {
  private Carts() {}

  static Browser shopperOn(Server server) throws Exception {
    Browser user = new Browser();
    server.set(user, "cart", new ArrayList<String>());
    return user;
  }

  @SuppressWarnings("unchecked")
  static List<String> cartOf(HttpServletRequest request) {
    return (List<String>) request.getSession().getAttribute("cart");
  }

  /** Adds an item, and answers with the cart. */
  static Server.Code adding(String item) {
    return (request, response) -> {
      cartOf(request).add(item);
      return cartOf(request);
    };
  }

  /** Adds the item "slow", and then waits at the gate. */
  static Server.Code addingUntil(Gate gate) {
    return (request, response) -> {
      cartOf(request).add("slow");
      gate.pass();
      return "ok";
    };
  }

  /** Begins a request that holds the user's session until the returned gate is opened. */
  static Gate hold(Server server, Browser user) throws Exception {
    Gate gate = new Gate();
    server.begin(user, "/", gate, addingUntil(gate));
    return gate;
  }

  /** Begins a stop, and returns when health checks fail. Give the Tomcat a long `noticeMs`. */
  static void leave(Server server) throws Exception {
    server.check();
    Task.run(() -> Readiness.drain(server.context("")));
    awaitNotReady(server);
  }

  static void awaitNotReady(Server server) throws Exception {
    until("health checks fail", () -> server.check().startsWith("503"));
  }

  /** Sends a request, and returns when it waits for a hand-over. */
  static Task<Browser.Page> waitingClick(Server server, Browser user, Server.Code code)
      throws Exception {
    long before = server.manager().getHandOverWaits();
    Task<Browser.Page> click = Task.call(() -> server.serve(user, code));
    until("the click waits", () -> server.manager().getHandOverWaits() > before);
    return click;
  }

  /** How many requests have waited, and how many of those waits ran out. */
  static List<Long> countsOf(Server server) {
    return List.of(server.manager().getHandOverWaits(), server.manager().getHandOverTimeouts());
  }
}
