package sessionmesh.tomcat.embedded;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import sessionmesh.collections.MeshCollections;

/** The example of docs/guides/JAVA-COLLECTIONS.md. */
public class Cart {
  /** One piece of a product. A quantity of three is three equal items. */
  public record Item(String product, long cents) implements Serializable {}

  private final List<Item> added;

  public Cart(HttpSession session) {
    added = MeshCollections.list(session, "items");
  }

  public List<Item> items() {
    return new ArrayList<>(added);
  }

  public void add(Item item) {
    added.add(item);
  }

  public void remove(Item item) {
    added.remove(item);
  }

  public int quantityOf(Item item) {
    return Collections.frequency(items(), item);
  }

  public long totalCents() {
    return items().stream().mapToLong(Item::cents).sum();
  }

  public void checkOut(Consumer<List<Item>> payment) {
    List<Item> ordered = items();
    payment.accept(ordered);
    ordered.forEach(this::remove);
  }
}
