package sessionmesh.tomcat.embedded.history;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Pair;
import sessionmesh.tomcat.embedded.Site;

/**
 * The seeded histories, on a Tomcat that begins plain and is connected on the way. They must end as
 * on a Tomcat that stays plain.
 *
 * <p>-Dseeds=N and -Dfrom=N try other histories, and -Dhistory='LINE' plays one.
 */
@ExtendWith(Cleanup.class)
class ConnectsTest {
  private static final int SEEDS = Integer.getInteger("seeds", 100);
  private static final int FROM = Integer.getInteger("from", 1);

  private Machine plain;
  private Machine one;
  private Machine two;

  @BeforeEach
  void start() throws Exception {
    Site site = new Site(manager -> manager.setHandOverMs(0));
    Pair pair = new Pair();
    plain = new Machine(site.prepare(manager -> {}), null, null, null);
    one = new Machine(site.prepare(each -> each.setPort(pair.near.port)), pair.near, null, null);
    one.connectsBy(site.contextXml(pair.near.port, "handOverMs='0'"));
    two = new Machine(site.prepare(each -> each.setPort(pair.far.port)), pair.far, null, null);
  }

  // Each of its waits has a limit, and thousands of seeds take longer than a usual test may.
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  @Test
  void userNoticesNoConnect() throws Exception {
    List<String> failures = new ArrayList<>();
    String line = System.getProperty("history");
    for (int seed = FROM; seed < FROM + (line == null ? SEEDS : 1); seed++) {
      History history = line == null ? History.drawWithConnect(seed) : History.parse(line);
      List<String> faults = faultsOf(history);
      if (!faults.isEmpty()) failures.add("\n-Dhistory='" + history + "' " + faults);
    }
    assertEquals(List.of(), failures);
  }

  /** The canary: the other Tomcat does not know a session that has not moved. */
  @Test
  void historyThatChangesTomcatsBeforeTheMoveDiffers() throws Exception {
    assertEquals(List.of(), faultsOf(History.parse("A:connect A:move 1:B/ 1:look 1:end")));
    assertFalse(faultsOf(History.parse("A:connect 1:B/ 1:look 1:end A:move")).isEmpty());
  }

  private List<String> faultsOf(History history) throws Exception {
    one.disconnect();
    Play ours = assertDoesNotThrow(() -> new Play(history, one, two), history::toString);
    return new Comparison(history, new Play(history, plain, plain), ours).faults;
  }
}
