package shop;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.stereotype.Component;
import org.springframework.web.context.annotation.SessionScope;

/** Replaces the example's cart with one value, as most applications have it. */
@Component
@SessionScope
public class Cart implements Serializable {
  private static final long serialVersionUID = 1;

  private final List<String> items = new CopyOnWriteArrayList<>();

  public void add(String item) {
    items.add(item);
  }

  public List<String> items() {
    return List.copyOf(items);
  }
}
