package shop;

import java.io.Serializable;
import org.springframework.context.annotation.Scope;
import org.springframework.stereotype.Component;

/** A bean that lives as long as its view, whose state is in the session. */
@Component
@Scope("view")
public class Counter implements Serializable {
  private static final long serialVersionUID = 1;

  private int count;

  public int getCount() {
    return count;
  }

  public void add() {
    count++;
  }
}
