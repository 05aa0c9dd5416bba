package sessionmesh.tomcat.internal.drain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;

@SuppressWarnings("PMD.AvoidUsingHardCodedIP") // reason: nothing connects to these addresses
class UserTrafficTest {
  private static final String REMOTE = "192.0.2.77";

  private long nowMs = 5_000;
  private final UserTraffic traffic = new UserTraffic(() -> nowMs);

  private Object fact(String name) {
    List<Object> facts = traffic.facts();
    return facts.contains(name) ? facts.get(facts.indexOf(name) + 1) : "absent";
  }

  @Test
  void idleTimeCountsFromTheLastSessionOrTheStart() {
    nowMs += 700;
    traffic.record(REMOTE, null);
    assertEquals(List.of(700L, "none"), List.of(fact("idleMs"), fact("users")));
    traffic.record(REMOTE, "ada");
    nowMs += 20;
    assertEquals(List.of(20L, "absent"), List.of(fact("idleMs"), fact("users")));
  }

  @Test
  void fiveSessionsWithinFiveMinutesAreManyUsers() {
    for (int i = 0; i < 100; i++) traffic.record(REMOTE, "user " + i % 4);
    assertEquals("absent", fact("users"));
    traffic.record(REMOTE, "fifth");
    assertEquals("many", fact("users"));
    nowMs += 300_000;
    traffic.record(REMOTE, "fifth");
    assertEquals("absent", fact("users"));
  }

  @Test
  void usersAreLocalIfTheLastThousandRequestsCameFromAnyOwnAddress() throws Exception {
    assertEquals("absent", fact("usersFrom"));
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .map(InetAddress::getHostAddress)
        .forEach(address -> traffic.record(address, "ada"));
    assertEquals("local", fact("usersFrom"));
    traffic.record(REMOTE, "ada");
    for (int i = 0; i < 999; i++) traffic.record("127.0.0.9", "ada");
    assertEquals("remote", fact("usersFrom"));
    traffic.record(null, "ada");
    assertEquals("local", fact("usersFrom"));
  }
}
