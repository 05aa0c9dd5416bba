package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckersTest {
  /** Each word has the checks of two seconds: from HAProxy, a nameless client, or another. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "HAProxy beside a monitor,      ho ho ho ho ho ho ho,             haproxy",
    "a maintenance,                 ho ho ho ho ho ho o o o o,        other",
    "one beside a nameless monitor, hn hn hn hn hn hn n n n n,        nameless",
    "one without send-state,        no no no no no no o o o o,        other",
    "two lost checks,               ho ho ho ho ho ho o o,            haproxy",
    "a maintenance that has ended,  h h h h h h o o o o o ho ho,      haproxy",
    "a restart during maintenance,  o o o o o o,                      other",
    "a monitor that came first,     o o o o o ho ho,                  ''"
  })
  void regularKindIsTheSurestBalancerThatStillChecks(String name, String checks, String expected) {
    Checkers checkers = new Checkers();
    long nowMs = 0;
    for (String word : checks.split(" ")) {
      nowMs += 2_000;
      for (char each : word.toCharArray())
        checkers.record(Checkers.Kind.values()["hno".indexOf(each)], nowMs, true);
    }
    assertEquals(expected, checkers.regularKind(nowMs).orElse(""), name);
  }
}
