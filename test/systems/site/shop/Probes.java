package shop;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.OnMessage;
import jakarta.websocket.server.ServerEndpoint;
import java.io.IOException;

/**
 * What the tests add to examples/tomcat. `ms` makes a request slow before it uses its session, and
 * `afterMs` after that. `add` makes it a POST.
 */
@WebFilter(urlPatterns = {"/cart", "/orders"})
public class Probes extends HttpFilter {
  private volatile boolean isDestroyed;

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (request.getServletPath().equals("/orders")) {
      // Spring Security builds the URL of its login page in the same way.
      response.sendRedirect(request.getRequestURL().toString().replace("/orders", "/login"));
      return;
    }
    if (request.getParameter("ms") != null) work(Long.parseLong(request.getParameter("ms")));
    if (isDestroyed) response.setStatus(500);
    response.setHeader("Shop-Version", getServletContext().getInitParameter("version"));
    chain.doFilter(request.getParameter("add") == null ? request : asPost(request), response);
    String afterMs = request.getParameter("afterMs");
    if (afterMs != null) work(Long.parseLong(afterMs));
  }

  private static HttpServletRequest asPost(HttpServletRequest request) {
    return new HttpServletRequestWrapper(request) {
      @Override
      public String getMethod() {
        return "POST";
      }
    };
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
