package shop;

import jakarta.servlet.http.HttpSession;
import java.io.Serializable;
import java.util.List;
import org.springframework.stereotype.Component;
import org.springframework.web.context.annotation.SessionScope;
import sessionmesh.collections.MeshCollections;

/** A bean in the session. It must be Serializable to reach the other servers. */
@Component
@SessionScope
public class Cart implements Serializable {
  private static final long serialVersionUID = 1;

  private final List<String> items;

  /** The list merges, so it keeps what two servers add at the same time. */
  Cart(HttpSession session) {
    items = MeshCollections.list(session, "cart");
  }

  public void add(String item) {
    items.add(item);
  }

  public List<String> items() {
    return List.copyOf(items);
  }
}
