package shop;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;
import org.springframework.web.context.annotation.SessionScope;

/** The benchmark's cart, which keeps its size. */
@Component
@SessionScope
public class Basket implements Serializable {
  private static final long serialVersionUID = 1;
  private static final int SIZE = 10;

  public record Item(String sku, String title, BigDecimal price) implements Serializable {}

  private final List<Item> items = new ArrayList<>();
  private int changes;

  Basket() {
    while (items.size() < SIZE) items.add(newItem());
  }

  public void change() {
    changes++;
    items.remove(0);
    items.add(newItem());
  }

  public int changes() {
    return changes;
  }

  public List<Item> items() {
    return items;
  }

  private Item newItem() {
    String title = "Article " + changes + " of the shop, in a colour and a size";
    return new Item(UUID.randomUUID().toString(), title, BigDecimal.valueOf(1999L + changes, 2));
  }
}
