package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;

@ExtendWith(Cleanup.class)
class StarterTest {
  private final App.Site site = new App.Site();
  private final Browser user = new Browser();

  @Test
  void aSessionOutlivesTheInstanceThatMadeIt() throws Exception {
    App one = site.start();
    one.get(user, "/set?name=x&value=1");
    one.beans().close();
    assertEquals("1", site.start().get(user, "/get?name=x"));
  }
}
