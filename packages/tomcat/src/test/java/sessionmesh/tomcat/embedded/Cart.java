package sessionmesh.tomcat.embedded;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import sessionmesh.collections.MeshCollections;

/** The example of docs/guides/JAVA-COLLECTIONS.md. */
public class Cart {
  public record Line(String product, long cents, int quantity) implements Serializable {
    Line withQuantity(int count) {
      return count < 1 ? null : new Line(product, cents, count); // null removes the line
    }
  }

  private final Map<String, Line> byProduct;

  public Cart(HttpSession session) {
    byProduct = MeshCollections.map(session, "cart");
  }

  public void add(String product, long cents) {
    Line first = new Line(product, cents, 1);
    byProduct.merge(product, first, (line, unused) -> line.withQuantity(line.quantity() + 1));
  }

  public void setQuantity(String product, int quantity) {
    byProduct.computeIfPresent(product, (key, line) -> line.withQuantity(quantity));
  }

  public List<Line> lines() {
    return new ArrayList<>(byProduct.values());
  }

  public long totalCents() {
    return lines().stream().mapToLong(line -> line.cents() * line.quantity()).sum();
  }

  public void checkOut(Consumer<List<Line>> payment) {
    List<Line> ordered = lines();
    payment.accept(ordered);
    for (Line paid : ordered) {
      byProduct.computeIfPresent(
          paid.product(), (key, line) -> line.withQuantity(line.quantity() - paid.quantity()));
    }
  }
}
