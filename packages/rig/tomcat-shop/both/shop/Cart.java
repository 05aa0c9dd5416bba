package shop;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The cart as many applications keep it: one object, whose class has no serialVersionUID. */
@SuppressWarnings("serial")
final class Cart implements Serializable {
  final List<Item> items = new CopyOnWriteArrayList<>();
}
