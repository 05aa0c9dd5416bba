package shop;

import jakarta.enterprise.inject.spi.CDI;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Shows the cart. `add` names an item, `seconds` is the idle time, and `login` changes the id. */
@WebServlet("/cart")
public class Page extends HttpServlet {
  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    Cart cart = CDI.current().select(Cart.class).get();
    String item = request.getParameter("add");
    if (item != null) cart.items().add(item);
    String seconds = request.getParameter("seconds");
    if (seconds != null) request.getSession().setMaxInactiveInterval(Integer.parseInt(seconds));
    if (request.getParameter("login") != null) request.changeSessionId();
    response.getWriter().print(cart.items());
  }
}
