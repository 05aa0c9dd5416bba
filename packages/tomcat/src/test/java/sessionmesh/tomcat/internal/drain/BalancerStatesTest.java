package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancerStatesTest {
  /**
   * Each check is BALANCER:STATE:WEIGHTS, two seconds after the one before. It fails if it ends
   * with "!". A dash is a check that does not come.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "two servers in use,             a:UP:1/2 a:UP:1/2,                               ''",
    "a drain,                        a:UP:1/2 a:UP:1/1,                               alone",
    "a drain that has ended,         a:UP:1/2 a:UP:1/1 a:UP:1/2 a:UP:1/2,             ''",
    "a drain before the first check, a:UP:1/1 a:UP:1/1,                               alone",
    "a backup and a new HAProxy,     a:UP_1/2:1/1 a:UP:1/1,                           backed",
    "a backup and a reload,          a:UP:1/1 a:UP_1/2:1/1 a:UP:1/1,                  backed",
    "a backup that took the users,   a:DOWN:1/1 a:DOWN_1/2:1/1 a:UP:1/1,              backed",
    "a restart beside a drain,       a:DOWN_1/2:1/0 a:UP:1/1 a:UP:1/1,                alone",
    "no server in use yet,           a:DOWN:1/0,                                      alone",
    "a backend that fails,           a:DOWN:1/0!,                                     ''",
    "a drain after a restart,        a:DOWN:1/1 a:UP:1/2 a:UP:1/1,                    alone",
    "a backup that has gone,         a:UP_1/2:1/1 a:DOWN:1/0! a:UP:1/1,               alone",
    "a heavier backup in use,        a:UP:1/1 a:DOWN:1/2! a:UP:1/1,                   backed",
    "a reload that adds a backup,    a:UP:1/2 a:UP_1/2:1/1 a:UP:1/1,                  backed",
    "a failed check in an old drain, a:UP:1/1! a:UP_1/2:1/1 a:UP:1/1,                 alone",
    "a lost check in a drain,        a:UP:1/2 a:UP:1/1 - a:UP_1/2:1/1 a:UP:1/1,       alone",
    "a backup in only one of two,    a:UP_1/2:1/1 b:UP:1/1 a:UP:1/1,                  alone",
    "a failed check in a drain,      a:UP:1/2 a:UP:1/1! a:UP_1/2:1/1 a:UP:1/1,        alone",
    "this heavier server drained,    a:UP:2/3 a:UP:2/1,                               ''",
    "this server down,               a:UP:1/2 a:DOWN:1/1!,                            ''",
    "a drain in one of two,          a:UP:1/2 b:UP:1/2 a:UP:1/1 b:UP:1/2 b:UP:1/2,    alone",
    "two with one name,              a:UP:1/2 a:UP:1/1 a:UP:1/2,                      alone",
    "a balancer that has stopped,    a:UP:1/2 a:UP:1/1 - - - -,                       ''",
    "no weight,                      a:UP:0/1,                                        unused",
    "no weight in only one of two,   a:UP:0/1 b:UP:1/2,                               ''",
    "a slow start of both,           a:UP:1/2 a:DOWN:1/1! a:UP:1/2 a:UP:1/1;_throttle=3%, backed",
    "a drain after a slow start,     a:UP:1/2;_throttle=90% a:UP:1/1,                 alone",
    "another format,                 a:UP:1/2 a:UP:x/y,                               ''"
  })
  void verdictFollowsTheWeightsThatHaproxyTells(String name, String checks, String expected) {
    BalancerStates states = new BalancerStates();
    long nowMs = 0;
    for (String check : checks.split(" ")) {
      nowMs += 2_000;
      if ("-".equals(check)) continue;
      String[] parts = check.replace("!", "").replace('_', ' ').split(":");
      String header =
          "%s; address=10.0.0.5; port=80; name=shop/one; node=%s; weight=%s; scur=0/0; qcur=0"
              .formatted(parts[1], parts[0], parts[2]);
      states.record(header, !check.endsWith("!"), nowMs);
    }
    assertEquals(expected, states.verdict(nowMs).orElse(""), name);
  }
}
