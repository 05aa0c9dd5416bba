package carts;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A cart in one object. A page works for `before` ms, adds its `item`, and works `after` ms. */
public class Carts extends HttpServlet {
  @Override
  @SuppressWarnings("unchecked")
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response.setHeader("Tomcat", System.getProperty("catalina.base"));
    String path = request.getServletPath();
    HttpSession session = request.getSession(path.equals("/new"));
    if (session == null) return;
    if (path.equals("/new")) session.setAttribute("cart", new CopyOnWriteArrayList<String>());
    if (path.equals("/login")) request.changeSessionId();
    String idle = request.getParameter("idle");
    if (idle != null) session.setMaxInactiveInterval(Integer.parseInt(idle));

    work(request.getParameter("before"));
    List<String> cart = (List<String>) session.getAttribute("cart");
    String item = request.getParameter("item");
    if (item != null) {
      cart.add(item);
      // DeltaManager needs this call.
      session.setAttribute("cart", cart);
    }
    work(request.getParameter("after"));
    response.getWriter().print(String.join(" ", cart));
  }

  private static void work(String ms) {
    try {
      if (ms != null) Thread.sleep(Long.parseLong(ms));
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }
}
