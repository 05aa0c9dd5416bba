package shop;

import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.SessionScoped;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;

@SessionScoped
public class Cart implements Serializable {
  private static final long serialVersionUID = 1L;
  private final List<String> items = new ArrayList<>();

  public List<String> items() {
    return items;
  }

  @PreDestroy
  void end() {
    Logger.getGlobal().info("destroyed " + items);
  }
}
