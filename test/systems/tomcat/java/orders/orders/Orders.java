package orders;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes each order into a file of its Tomcat, and counts a user's orders in the session. */
public class Orders extends HttpServlet {
  private static final Path BASE = Path.of(System.getProperty("catalina.base"));

  @Override
  public void init() {
    System.err.println("starting release " + getServletContext().getServletContextName());
    waitWhile("start");
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    HttpSession session = request.getSession();
    int count = session.getAttribute("count") instanceof Integer known ? known : 0;
    String order = request.getParameter("order");
    if (order != null) {
      Files.writeString(BASE.resolve("orders"), order + "\n", StandardOpenOption.APPEND);
      count++;
      session.setAttribute("count", count);
    }
    response.setHeader("Tomcat", BASE.toString());
    response.setHeader("Release", getServletContext().getServletContextName());
    response.setHeader("Session", session.getId());
    response.setHeader("User", request.getRemoteUser());
    response.setIntHeader("Idle", session.getMaxInactiveInterval());
    switch (request.getPathInfo()) {
      case "/slow" -> waitWhile("slow");
      case "/later" -> dispatchLater(request);
      case "/login" -> request.login("ada", "open-sesame");
      case "/enter" -> session.setAttribute("user", "ada");
      case "/enter-unserializable" -> session.setAttribute("user", new Object());
      case "/account" ->
          response.getWriter().print(session.getAttribute("user") == null ? "Log in" : "Log out");
      case "/busy" -> response.setStatus(503);
      case "/logout" -> session.invalidate();
      case "/idle" -> session.setMaxInactiveInterval(Integer.parseInt(request.getQueryString()));
      default -> {}
    }
    if (request.isAsyncStarted()) return;
    response.getWriter().print(count);
    // A forward closes the response too, and many frameworks do.
    if (count % 2 == 0) response.getWriter().close();
  }

  private static void dispatchLater(HttpServletRequest request) {
    var async = request.startAsync();
    System.err.println("asynchronous");
    async.start(
        () -> {
          waitWhile("slow");
          async.dispatch("/do/cart");
        });
  }

  /** A test holds the application up with a file. */
  private static void waitWhile(String file) {
    try {
      while (Files.exists(BASE.resolve(file))) Thread.sleep(50);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }
}
