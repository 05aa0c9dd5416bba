package shop;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The cart with one more method, for which Java computes another serialVersionUID. */
@SuppressWarnings("serial")
final class Cart implements Serializable {
  final List<Item> items = new CopyOnWriteArrayList<>();

  boolean isEmpty() {
    return items.isEmpty();
  }
}
