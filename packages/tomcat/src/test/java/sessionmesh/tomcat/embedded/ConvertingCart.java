package sessionmesh.tomcat.embedded;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.servlet.http.HttpSession;
import sessionmesh.collections.MeshCollections;

/** The conversion of old carts in docs/guides/JAVA-COLLECTIONS.md. */
public class ConvertingCart extends Cart {
  private final HttpSession session;
  private final List<Item> old;
  private final Set<Integer> removed;

  public ConvertingCart(HttpSession session) {
    super(session);
    this.session = session;
    OldCart cart = (OldCart) session.getAttribute("cart");
    old = cart == null ? List.of() : cart.toItems();
    removed = MeshCollections.set(session, "removedOldItems");
  }

  @Override
  public List<Item> items() {
    List<Item> all = new ArrayList<>();
    for (int at = 0; at < old.size(); at++) {
      if (!removed.contains(at)) all.add(old.get(at));
    }
    all.addAll(super.items());
    return all;
  }

  @Override
  public void remove(Item item) {
    for (int at = 0; at < old.size(); at++) {
      if (old.get(at).equals(item) && removed.add(at)) {
        if (removed.size() == old.size()) session.removeAttribute("cart");
        return;
      }
    }
    super.remove(item);
  }
}
