package shop;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** The shop's only page, with a login and a cart. */
@WebServlet("")
public class FrontPage extends HttpServlet {
  private static final String PAGE =
      """
      <!doctype html>
      <title>Shop</title>
      <h1>Shop</h1>
      <form method="post">%s</form>
      <form method="post">
        <p>Items in your cart: %d <button name="action" value="add">Add a book</button>
      </form>
      <p>Served by %s
      """;
  private static final String LOG_IN =
      """
      <label>User <input name="user" value="ada"></label>
      <label>Password <input name="password" type="password"></label>
      <button name="action" value="login">Log in</button>
      """;
  private static final String LOG_OUT =
      "Logged in as %s. <button name=\"action\" value=\"logout\">Log out</button>";

  private final String machine = hostName();

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    HttpSession session = request.getSession(false);
    Object user = session == null ? null : session.getAttribute("user");
    String account = user == null ? LOG_IN : LOG_OUT.formatted(user);
    response.setContentType("text/html;charset=UTF-8");
    response.setHeader("Cache-Control", "no-store");
    response.getWriter().print(PAGE.formatted(account, Cart.countIn(session), machine));
  }

  @Override
  protected void doPost(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    switch (String.valueOf(request.getParameter("action"))) {
      case "add" -> Cart.addTo(request.getSession(), "book");
      case "logout" -> request.getSession().invalidate();
      case "login" -> {
        if (!logIn(request)) {
          response.sendError(HttpServletResponse.SC_FORBIDDEN, "Wrong user or password");
          return;
        }
      }
      default -> {
        response.sendError(HttpServletResponse.SC_BAD_REQUEST, "Unknown action");
        return;
      }
    }
    response.sendRedirect(request.getContextPath() + "/");
  }

  private static boolean logIn(HttpServletRequest request) {
    String user = request.getParameter("user");
    if (!"ada".equals(user) || !"demo".equals(request.getParameter("password"))) return false;
    HttpSession session = request.getSession();
    // A new ID prevents session fixation. Change it before you store anything.
    request.changeSessionId();
    session.setAttribute("user", user);
    return true;
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException error) {
      return "a machine whose name is not in /etc/hosts";
    }
  }
}
