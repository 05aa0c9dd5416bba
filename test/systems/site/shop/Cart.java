package shop;

import jakarta.servlet.http.HttpSession;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;

/** Replaces the example's cart with one value, so that a missed turn loses an item. */
public class Cart implements Serializable {
  private static final long serialVersionUID = 1;

  private final List<String> items = new ArrayList<>();

  static int countIn(HttpSession session) {
    return session != null && session.getAttribute("cart") instanceof Cart cart ? cart.count() : 0;
  }

  static void addTo(HttpSession session, String item) {
    Cart cart = session.getAttribute("cart") instanceof Cart known ? known : new Cart();
    cart.add(item);
    session.setAttribute("cart", cart);
  }

  private synchronized int count() {
    return items.size();
  }

  private synchronized void add(String item) {
    items.add(item);
  }
}
