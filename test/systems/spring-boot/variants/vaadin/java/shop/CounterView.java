package shop;

import com.vaadin.flow.component.html.NativeButton;
import com.vaadin.flow.router.Route;

/** A view whose state is in the session. */
@Route("")
public class CounterView extends NativeButton {
  private static final long serialVersionUID = 1;

  private int count;

  public CounterView() {
    super("Count 0");
    addClickListener(event -> setText("Count " + ++count));
  }
}
