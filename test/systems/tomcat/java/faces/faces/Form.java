package faces;

import jakarta.faces.view.ViewScoped;
import jakarta.inject.Named;
import java.io.Serializable;

/** Counts the clicks on one page. */
@Named
@ViewScoped
public class Form implements Serializable {
  private static final long serialVersionUID = 1L;
  private int clicks;

  public int getClicks() {
    return clicks;
  }

  public void click() {
    clicks++;
  }
}
