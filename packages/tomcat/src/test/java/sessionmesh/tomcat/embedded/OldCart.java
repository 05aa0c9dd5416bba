package sessionmesh.tomcat.embedded;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;

/** The cart object that the release before a port has stored. */
record OldCart(Cart.Item item, int quantity) implements Serializable {
  List<Cart.Item> toItems() {
    return Collections.nCopies(quantity, item);
  }
}
