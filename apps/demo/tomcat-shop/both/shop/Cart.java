package shop;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The cart as most applications keep it: one object, in one attribute. */
final class Cart implements Serializable {
  private static final long serialVersionUID = 1;
  final List<Item> items = new CopyOnWriteArrayList<>();
}
