package realm;

import java.io.Serializable;
import java.security.Principal;

/** A realm's own principal. */
public final class Staff implements Principal, Serializable {
  private static final long serialVersionUID = 1L;

  private final String name;

  Staff(String name) {
    this.name = name;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public String toString() {
    return name + " of sales";
  }
}
