package shop;

import java.io.Serializable;

/** An item in the cart. Version 2 adds `count`, which is 0 in items that version 1 stored. */
final class Item implements Serializable {
  private static final long serialVersionUID = 1;
  final String name;
  final int count;

  Item(String name) {
    this.name = name;
    this.count = 1;
  }
}
