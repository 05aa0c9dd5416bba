package shop;

import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionBindingListener;
import java.io.Serializable;

/** A value that takes its time to become an attribute, so that others' requests come between. */
public final class SlowToBind implements HttpSessionBindingListener, Serializable {
  private static final long serialVersionUID = 1L;

  private final String value;
  private final long ms;

  /** `value` is what it is shown as. */
  public SlowToBind(String value, long ms) {
    this.value = value;
    this.ms = ms;
  }

  @Override
  public void valueBound(HttpSessionBindingEvent event) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return value;
  }
}
