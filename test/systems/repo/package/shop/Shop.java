package shop;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.OnMessage;
import jakarta.websocket.server.ServerEndpoint;
import java.io.IOException;

/** A cart that counts POSTs. `ms` makes a request slow. */
@WebServlet(urlPatterns = {"/cart", "/orders"})
public class Shop extends HttpServlet {
  private volatile boolean isDestroyed;

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (request.getServletPath().equals("/orders")) {
      // Spring Security builds the URL of its login page in the same way.
      response.sendRedirect(request.getRequestURL().toString().replace("/orders", "/login"));
      return;
    }
    if (request.getParameter("ms") != null) work(Long.parseLong(request.getParameter("ms")));
    Integer count = (Integer) request.getSession().getAttribute("count");
    if (count == null) count = 0;
    if (request.getParameter("add") != null) request.getSession().setAttribute("count", ++count);
    if (isDestroyed) response.setStatus(500);
    response.setHeader("Shop-Version", getServletContext().getInitParameter("version"));
    response.getWriter().print(count);
  }

  private void work(long ms) throws IOException {
    System.err.println("working for " + ms);
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      throw new IOException(error);
    }
  }

  @Override
  public void destroy() {
    isDestroyed = true;
  }

  @ServerEndpoint("/echo")
  public static class Echo {
    @OnMessage
    public String answer(String text) {
      return text;
    }
  }
}
