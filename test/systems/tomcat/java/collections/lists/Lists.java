package lists;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import sessionmesh.collections.MeshCollections;

/** The benchmark's cart, at /list/KIND-ACTION/SIZE. Its page has one row for each line. */
public class Lists extends HttpServlet {
  private static final class Line implements Serializable {
    final String product;
    final long cents;
    int quantity = 1;

    Line(int number) {
      product = "product " + number;
      cents = 100L + number;
    }
  }

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String[] words = request.getPathInfo().split("[/-]");
    List<Line> cart = cartOf(request.getSession(), words[2]);
    int size = Integer.parseInt(words[4]);
    if ("fill".equals(words[3])) {
      for (int at = 0; at < size; at++) cart.add(new Line(at));
    }
    if ("replace".equals(words[3])) cart.add(new Line(cart.remove(0).hashCode()));
    StringBuilder page = new StringBuilder("<table>");
    if ("index".equals(words[3])) {
      for (int at = 0; at < cart.size(); at++) addRow(page, cart.get(at));
    } else {
      for (Line each : cart) addRow(page, each);
    }
    if (cart.size() != size) response.setStatus(500);
    // A flush would check all elements a second time, and only in the largest cart.
    response.setBufferSize(page.length());
    response.setContentType("text/html");
    response.getWriter().print(page);
  }

  private static void addRow(StringBuilder page, Line line) {
    page.append("<tr><td>").append(line.product).append("<td>").append(line.quantity);
    page.append("<td>").append(line.cents * line.quantity);
  }

  @SuppressWarnings("unchecked")
  private static List<Line> cartOf(HttpSession session, String kind) {
    if ("view".equals(kind)) return MeshCollections.list(session, "cart");
    if (session.getAttribute("cart") == null) session.setAttribute("cart", new ArrayList<>());
    return (List<Line>) session.getAttribute("cart");
  }
}
