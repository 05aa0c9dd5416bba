package shop;

import jakarta.servlet.http.HttpSession;
import java.util.List;
import sessionmesh.collections.MeshCollections;

/** The cart is a list that merges, so it keeps what two Tomcats add at the same time. */
final class Cart {
  private Cart() {}

  static int countIn(HttpSession session) {
    return session == null ? 0 : itemsOf(session).size();
  }

  static void addTo(HttpSession session, String item) {
    itemsOf(session).add(item);
  }

  /** Each request gets its own view. The session stores only the items. */
  private static List<String> itemsOf(HttpSession session) {
    return MeshCollections.list(session, "cart");
  }
}
