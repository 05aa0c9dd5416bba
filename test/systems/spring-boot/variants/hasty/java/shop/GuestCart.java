package shop;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/** The cart of the Tomcat shop's tests. It is one value, so a missed turn loses an item. */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE)
class GuestCart extends HttpFilter {
  private static final long serialVersionUID = 1;

  @Override
  @SuppressWarnings("unchecked")
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!"/shop/cart".equals(request.getRequestURI())) {
      chain.doFilter(request, response);
      return;
    }
    HttpSession session = request.getSession();
    if (session.getAttribute("items") == null)
      session.setAttribute("items", new CopyOnWriteArrayList<>());
    List<String> items = (List<String>) session.getAttribute("items");
    if (request.getParameter("add") != null) items.add("book");
    String afterMs = request.getParameter("afterMs");
    if (afterMs != null)
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Long.parseLong(afterMs)));
    response.getWriter().print(items.size());
  }
}
