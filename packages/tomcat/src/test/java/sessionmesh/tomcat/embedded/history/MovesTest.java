package sessionmesh.tomcat.embedded.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.embedded.Site;

/**
 * P7: however a balancer spreads one browser's overlapping requests over three Tomcats, each step
 * gives exactly what it gives on one plain Tomcat. Nothing is excused.
 *
 * <p>-Dseeds=N and -Dfrom=N try other histories.
 */
@ExtendWith(Cleanup.class)
class MovesTest {
  private static final int SEEDS = Integer.getInteger("seeds", 200);
  private static final int FROM = Integer.getInteger("from", 1);

  private final List<Machine> machines = new ArrayList<>();
  private Machine plain;

  // Each of its waits has a limit, and thousands of seeds take longer than a usual test may.
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  @ParameterizedTest(name = "jvmRoute: {0}")
  @ValueSource(booleans = {false, true})
  void movedAndOverlappingRequestsGiveWhatPlainTomcatGives(boolean hasRoutes) throws Exception {
    start(hasRoutes, Patience.FOREVER_MS);
    int overlapCount = 0;
    for (int seed = FROM + (hasRoutes ? 1 : 0); seed < FROM + SEEDS; seed += 2) {
      Moves moves = new Moves(seed, machines);
      assertEquals(
          List.of(), moves.differencesFrom(plain), "seed " + seed + ": " + moves.history());
      overlapCount += moves.overlapCount;
    }
    System.out.println("Requests that met one on another Tomcat: " + overlapCount);
    assertTrue(SEEDS < 10 || overlapCount > 0, "No request met one on another Tomcat");
  }

  /** The canary. */
  @Test
  void withoutTurnsTheseHistoriesDifferFromPlainTomcat() throws Exception {
    start(false, 0);
    int seed = 1;
    while (new Moves(seed, machines).differencesFrom(plain).isEmpty())
      assertTrue(++seed < 50, "No history differs");
  }

  private void start(boolean hasRoutes, int handOverMs) throws Exception {
    Site site =
        new Site(
            manager -> {
              manager.setRebindRoute(hasRoutes);
              manager.setReconnectMs(Patience.MS);
              manager.setHandOverMs(handOverMs);
            });
    Pair pair = new Pair();
    plain = new Machine(site.prepare(manager -> {}), null, null, null);
    // The first and the third share a sidecar, so only the second one's can restart.
    for (String name : List.of("A", "B", "C")) {
      Sidecar sidecar = "B".equals(name) ? pair.far : pair.near;
      String route = hasRoutes ? name : null;
      machines.add(
          new Machine(site.prepare(each -> each.setPort(sidecar.port)), sidecar, null, route));
    }
  }
}
