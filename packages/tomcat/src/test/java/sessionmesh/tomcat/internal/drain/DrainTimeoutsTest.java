package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainTimeoutsTest {
  @ParameterizedTest
  @CsvSource({
    "false, 0, 90, 7, false",
    "false, 1, 90, 7, false",
    "false, 2, 90, 7, false",
    "false, 10, 90, 32, false",
    "false, 10, 45, 22, true",
    "false, 10, 5, 7, true",
    "false, 30, 90, 67, true",
    "false, 100, 9999, 95, true",
    "true, 10, 90, 7, true"
  })
  void slowChecksLengthenTheDefaultNoticeWithinTheTimeToStop(
      boolean isSet, long interval, long stop, long notice, boolean isShort) {
    DrainTimeouts timeouts =
        new DrainTimeouts(7_000, isSet, 20_000, 0)
            .lengthenedFor(interval * 1_000, () -> stop * 1_000);
    assertEquals(notice * 1_000, timeouts.noticeMs);
    assertEquals(isShort, timeouts.isTooShortFor(interval * 1_000));
  }

  @Test
  void withoutAUnitAContainersHealthCheckDoesNotLengthenTheStop() {
    StopTimeout neverAsked = new StopTimeout();
    DrainTimeouts timeouts =
        new DrainTimeouts(7_000, false, 20_000, 0)
            .lengthenedFor(30_000, () -> neverAsked.ms(Long.MAX_VALUE));
    assertEquals(7_000, timeouts.noticeMs);
  }

  @ParameterizedTest
  @CsvSource({
    "1min 30s, '', 90000",
    "500ms, '', 500",
    "infinity, '', 9223372036854775807",
    "1h 5min, '', 9223372036854775807",
    "1min 30s, /opt/tomcat/bin/shutdown.sh, 5000",
    "1min 30s, /opt/tomcat/bin/catalina.sh stop 40 -force, 40000",
    "45s, /usr/local/bin/say-goodbye 3, 45000"
  })
  void timeToStopIsTheShorterOfTheUnitsAndTheScripts(String timeout, String command, long ms) {
    String shown = "TimeoutStopUSec=" + timeout + "\nExecStop={ argv[]=" + command + " ; pid=0 }";
    assertEquals(ms, StopTimeout.msIn(shown).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({
    "0::/system.slice/tomcat10.service, tomcat10.service",
    "1:name=systemd:/system.slice/system-tomcat.slice/tomcat@a.service, tomcat@a.service",
    "0::/user.slice/user-0.slice/user@0.service, none",
    "0::/, none"
  })
  void onlyAServiceOfTheSystemIsAUnit(String group, String unit) {
    assertEquals(unit, StopTimeout.unitIn(group + "\n").orElse("none"));
  }
}
