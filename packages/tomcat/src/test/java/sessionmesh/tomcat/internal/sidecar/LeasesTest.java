package sessionmesh.tomcat.internal.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.tomcat.internal.sidecar.Leases.Lease;

/** Each test begins with a lease of 1,000 ms, from a sidecar that is trusted for 100 ms. */
class LeasesTest {
  private static final Map<String, String> NO_COOKIES = Collections.emptyMap();

  private final ManualClock clock = new ManualClock();
  private final ScriptedSignals signals = new ScriptedSignals();
  private final List<String> reported = new CopyOnWriteArrayList<>();
  private volatile IntSupplier extensionMs = () -> 0;
  private final LeaseUseReporter reports =
      new LeaseUseReporter(
          new MeshClient(new ScriptedSidecar(this::onReport), "", ScriptedSidecar.NO_SEAL), clock);
  private final Leases leases = new Leases(signals, clock, true, reports);
  private Lease lease;

  @BeforeEach
  void watch() {
    assertNull(leases.newLease(null, NO_COOKIES));
    signals.say("+OK *1 :100 ");
    lease = granted(1_000);
  }

  @AfterEach
  void close() {
    leases.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "the sidecar is still trusted   | pass 99 | true",
        "the sidecar may have stalled   | pass 100 | false",
        "another grant renews the trust | pass 999; grant 1 | true",
        "a refusal does not             | pass 100; grant 0 | false",
        "nor does a use                 | pass 60; poll; pass 60 | false",
        "nor does a list of ended ones  | pass 100; say +CHANGED; poll; say *1 :100 | false",
        "the lease has run out          | pass 1000; grant 1000 | false",
        "the machine was suspended      | wall 100 | false",
        "the wall clock was set back    | wall -100 | false",
        "the wall clock stood still     | pass 100; wall -100 | false",
        "some session has changed       | say +CHANGED | false",
        "the list is asked for          | change | false",
        "the list is incomplete         | change; say *3 :100 :OTHER | false",
        "the list is empty              | change; say *1 :100 | true",
        "it names another lease         | change; say *2 :100 :OTHER | true",
        "it names one of the same slot  | change; say *2 :100 :DISPLACED | true",
        "it names this lease first      | change; say *3 :100 :OWN :OTHER | false",
        "it names this lease last       | change; say *3 :100 :OTHER :OWN | false",
        "an earlier list named it       | change; say *2 :100 :OWN; change; say *1 :100 | false",
        "a change overtakes the list    | change; say +CHANGED *1 :100 | false",
        "a change follows the list      | change; say *1 :100 +CHANGED | false",
        "a second list has come         | change; say +CHANGED *1 :100; pass 10; poll; say *1 :100 | true",
        "the list shortens the trust    | change; say *1 :10 | false",
        "the sidecar has closed         | hangUp | false",
        "the sidecar sends an error     | say -ERR | false",
        "the sidecar sends no number    | say :x | false",
        "the list has another type      | change; say *1 $100 | false",
        "the application has stopped    | close | false",
      })
  void leaseIsValidOnlyWhileNoRevocationCanHaveBeenMissed(
      String name, String steps, boolean holds) {
    play(steps);
    assertEquals(holds, holds(lease), name);
  }

  @Test
  void leaseTrustPeriodStartsWhenTheCommandLeavesTheQueue() {
    Lease queued = leases.newLease(null, NO_COOKIES);
    play("pass 500");
    queued.markRequested();
    assertFalse(holds(lease));
    play("pass 60");
    queued.grant(1_000);
    play("pass 39");
    assertTrue(holds(lease));
    play("pass 1");
    assertFalse(holds(lease));
    queued.markRequested();
    assertFalse(holds(lease));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "pass 5000                               | 1",
        "say +CHANGED; pass 9                    | 1",
        "say +CHANGED; pass 10                   | 2",
        "change; pass 5000                       | 2",
        "change; say +CHANGED; pass 5000         | 2",
        "hangUp; poll; pass 999                  | 1",
        "hangUp; poll; pass 1000                 | 2",
        "hangUp; poll; pass 1000; acceptNothing  | 1",
        "say -ERR; poll; pass 59999              | 1",
        "say -ERR; poll; pass 60000              | 2",
        "close; pass 60000                       | 1",
      })
  void requestsForRevokedLeasesAreRateLimited(String steps, int count) {
    play(steps + "; poll");
    assertEquals(Collections.nCopies(count, "MESH.WATCH 4711 LONG"), signals.sent);
  }

  @ParameterizedTest(name = "checked [{0}], brought [{1}]: {2}")
  @CsvSource({
    "a1, a1, true",
    "a1 b1, a1, true",
    "a1, '', true",
    "'', a1, false",
    "a1, a2, false",
    "a1, b1, false",
    "a1, a1 b1, false"
  })
  void leaseCoversOnlyVersionCookiesThatTheSidecarHasChecked(
      String checked, String brought, boolean holds) {
    Lease own = leases.newLease(null, cookies(checked));
    own.grant(1_000);
    assertEquals(holds, leases.tryUse("id", own, cookies(brought)));
  }

  @ParameterizedTest(name = "{1} ms, granted after {0} ms: {2}")
  @CsvSource({"0, 0, false", "49, 50, true", "50, 50, false", "99, 1000, true", "100, 1000, false"})
  void leaseDurationIsMeasuredFromTheRequestNotTheReply(
      long answerMs, long durationMs, boolean holds) {
    Lease own = leases.newLease(null, NO_COOKIES);
    assertFalse(holds(own));
    clock.pass(answerMs);
    own.grant(durationMs);
    assertEquals(holds, holds(own));
  }

  @Test
  void refusedFirstLeaseIsNotValid() {
    try (Sidecar sidecar = new ScriptedSidecar(this::onReport).open(true)) {
      Lease first = sidecar.leases.newLease(null, NO_COOKIES);
      first.grant(0);
      assertFalse(sidecar.leases.tryUse("id", first, NO_COOKIES));
    }
  }

  @Test
  void leaseRevokedBeforeItsGrantArrivesStaysInvalid() {
    lease = leases.newLease(null, NO_COOKIES);
    play("change; say *2 :100 :OWN; poll");
    lease.grant(1_000);
    assertFalse(holds(lease));
  }

  @Test
  void grantOfAnotherLeaseDoesNotHideAnUnreadChangeNotification() {
    clock.pass(100);
    Lease other = leases.newLease(null, NO_COOKIES);
    signals.afterRead =
        () -> {
          signals.say("+CHANGED ");
          other.grant(1_000);
        };
    assertFalse(holds(lease));
  }

  @Test
  void noLeaseOutlivesItsConnection() {
    lease = granted(60_000);
    signals.say("+CHAN");
    play("hangUp; poll");
    assertFalse(signals.isConnected);
    assertNull(leases.newLease(lease, NO_COOKIES));
    play("pass 1000; poll; say *1 :100");
    assertTrue(holds(granted(1_000)));
    assertFalse(holds(lease));
  }

  @Test
  void oldestLeaseIsEvictedAtTheLimit() {
    for (int count = 1; count < 65_536; count++) granted(1_000);
    assertTrue(holds(lease));
    assertTrue(holds(granted(1_000)));
    assertFalse(holds(lease));
  }

  @Test
  void leaseCarriesItsConnectionsPortAndThePreviousLeaseNumber() {
    Lease next = leases.newLease(lease, NO_COOKIES);
    assertEquals(ScriptedSignals.PORT, next.port);
    assertEquals(lease.number, next.previousNumber);
    assertEquals(0, lease.previousNumber);
    assertFalse(holds(null));
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, true, true", "127.0.0.1, false, false", "192.0.2.1, true, false"})
  void onlyASidecarOnThisMachineGivesLeases(String host, boolean isWanted, boolean isGiven) {
    ScriptedSidecar script = new ScriptedSidecar(this::onReport);
    script.location = new InetSocketAddress(host, 0);
    try (Sidecar sidecar = script.open(isWanted)) {
      assertEquals(isGiven, sidecar.leases.newLease(null, NO_COOKIES) != null);
    }
  }

  @ParameterizedTest(name = "extended by {0} ms, {1} ms later: {2}")
  @CsvSource({"2000, 1999, true", "2000, 2000, false", "0, 949, true", "0, 950, false"})
  void lastUseOfALeaseIsReportedOnceWithItsAge(int grantedMs, int laterMs, boolean holds) {
    extensionMs = () -> grantedMs;
    // The lock keeps the thread of the reports out.
    synchronized (reports) {
      play("poll; pass 20; poll; pass 30; report; report");
    }
    assertEquals(Arrays.asList("MESH.USED 4711 id " + lease.number + " 30"), reported);
    play("pass " + laterMs + "; grant 1");
    assertEquals(holds, holds(lease));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "poll; close                       | 1",
        "pass 100; poll; close             | 0",
        "down; poll; report; up; report    | 1",
        "useDuringReport; poll; report; close | 2",
      })
  void everyLeaseUseIsReportedDespiteAnOutageOrShutdown(String steps, int count) {
    play(steps);
    assertEquals(count, reported.size());
  }

  @Test
  void leaseIsNotUsedWhenTheReportQueueIsFullOrStopped() {
    synchronized (reports) {
      for (int id = 0; id < 65_536; id++) assertTrue(leases.tryUse("s" + id, lease, NO_COOKIES));
      assertFalse(holds(lease));
      reports.reportAll();
    }
    assertEquals(65_536 / 200 + 1, reported.size());
    assertTrue(holds(lease));
    reports.stop();
    assertFalse(holds(lease));
  }

  private void play(String steps) {
    for (String step : steps.split("; ")) {
      String[] words = step.split(" ", 2);
      if (words.length == 1) act(step);
      else act(words[0], words[1]);
    }
  }

  private void act(String verb) {
    switch (verb) {
      case "poll":
        holds(lease);
        break;
      case "change":
        play("say +CHANGED; pass 10; poll");
        break;
      case "hangUp":
        signals.isClosedBySidecar = true;
        break;
      case "acceptNothing":
        signals.isAccepting = false;
        break;
      case "close":
        leases.close();
        break;
      case "report":
        reports.reportAll();
        break;
      case "up":
        extensionMs = () -> 0;
        break;
      case "down":
        extensionMs =
            () -> {
              throw ScriptedSidecar.outage();
            };
        break;
      case "useDuringReport":
        extensionMs =
            () -> {
              play("up; poll");
              return 0;
            };
        break;
      default:
        throw new IllegalArgumentException(verb);
    }
  }

  private void act(String verb, String value) {
    switch (verb) {
      case "pass":
        clock.pass(Long.parseLong(value));
        break;
      case "wall":
        clock.moveWall(Long.parseLong(value));
        break;
      case "grant":
        granted(Long.parseLong(value));
        break;
      case "say":
        signals.say(
            (value + " ")
                .replace("OWN", Long.toString(lease.number))
                .replace("OTHER", Long.toString(lease.number + 1))
                .replace("DISPLACED", Long.toString(lease.number - 65_536)));
        break;
      default:
        throw new IllegalArgumentException(verb);
    }
  }

  private Object onReport(List<String> words) {
    int ms = extensionMs.getAsInt();
    reported.add(String.join(" ", words));
    return Collections.nCopies(words.size() / 3, ms);
  }

  private Lease granted(long durationMs) {
    Lease next = leases.newLease(null, NO_COOKIES);
    next.grant(durationMs);
    return next;
  }

  private boolean holds(Lease which) {
    return leases.tryUse("id", which, NO_COOKIES);
  }

  /** "a1" is the cookie a with the value 1. */
  private static Map<String, String> cookies(String text) {
    Map<String, String> cookies = new HashMap<>();
    for (String each : text.split(" ")) {
      if (!each.isEmpty()) cookies.put(each.substring(0, 1), each.substring(1));
    }
    return cookies;
  }
}
