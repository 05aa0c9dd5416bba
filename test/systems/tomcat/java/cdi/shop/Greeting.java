package shop;

import jakarta.enterprise.context.RequestScoped;
import java.util.ArrayList;
import java.util.List;

@RequestScoped
public class Greeting {
  private final List<String> items = new ArrayList<>();

  public List<String> items() {
    return items;
  }
}
