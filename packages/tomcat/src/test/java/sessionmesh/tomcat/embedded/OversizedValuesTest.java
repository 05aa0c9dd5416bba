package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.servlet.http.HttpSessionActivationListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;

/** Values above the sidecar's size limit. */
@ExtendWith(Cleanup.class)
class OversizedValuesTest {
  private static final int LIMIT_MIB = 8;

  private final Site site = new Site(manager -> manager.setUnserializable("skip"));
  private final Browser user = new Browser();
  private final Logs logs = new Logs();

  static class Report implements Serializable {
    /** The most mebibytes that one serialization has written. */
    final transient AtomicInteger writtenMib = new AtomicInteger();

    volatile int mib;

    /** Stands for a field that {@code writeObject} sets aside, and restores without a finally. */
    private transient volatile boolean isIncomplete;

    Report(int mib) {
      this.mib = mib;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      isIncomplete = true;
      out.defaultWriteObject();
      for (int number = 1; number <= mib; number++) out.writeObject(new Row(this, number));
      isIncomplete = false;
    }

    @Override
    public String toString() {
      return isIncomplete ? "damaged" : mib + " MiB";
    }
  }

  /** One mebibyte. */
  static class Row implements Serializable {
    private final transient Report report;
    private final int number;

    Row(Report report, int number) {
      this.report = report;
      this.number = number;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      out.write(new byte[1 << 20]);
      if (report.writtenMib != null) report.writtenMib.accumulateAndGet(number, Math::max);
    }
  }

  static class ListeningReport extends Report implements HttpSessionActivationListener {
    ListeningReport(int mib) {
      super(mib);
    }
  }

  static Stream<Report> reports() {
    return Stream.of(new Report(40), new ListeningReport(40));
  }

  @ParameterizedTest
  @MethodSource("reports")
  void valueIsSerializedOnlyUpToTheLimitAndIsSharedOnceItHasShrunk(Report report) throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.set(user, "x", "old");
    one.set(user, "x", report);
    assertEquals(List.of("40 MiB", "null"), List.of(one.get(user, "x"), two.get(user, "x")));
    assertTrue(report.writtenMib.get() <= LIMIT_MIB, report.writtenMib.toString());
    assertEquals(1, logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED").size());

    for (int mib : List.of(1, 40, 2)) {
      one.use(user, session -> ((Report) session.getAttribute("x")).mib = mib);
      assertEquals(mib == 40 ? "null" : mib + " MiB", two.get(user, "x"));
    }
  }

  @ParameterizedTest
  @MethodSource("reports")
  void noCommandIsSentFromInsideASerialization(Report report) throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server one = site.start(Site.behind(link, "fail"));
    // The link holds each command back during the hook, so its sender is still in the call.
    List<String> senders = new CopyOnWriteArrayList<>();
    link.beforeChunk(
        chunk ->
            Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .filter(stack -> stack.contains("RespPool"))
                .forEach(senders::add));
    one.set(user, "x", report);
    assertEquals("40 MiB", one.get(user, "x"));
    assertTrue(senders.stream().anyMatch(stack -> stack.contains("MeshClient.save")));
    assertEquals(
        List.of(), senders.stream().filter(stack -> stack.contains("AttributeCodec")).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"object", "listener", "string"})
  void limitThatASidecarRaisesDuringARequestAppliesToItsSave(String kind) throws Exception {
    Sidecar generous = Sidecar.start("--limits.sessionBytesMax", Integer.toString(12 << 20));
    generous.awaitPeers(0);
    Link link = Link.to(Sidecar.shared(0).port);
    Report report = "listener".equals(kind) ? new ListeningReport(9) : new Report(9);
    Object value = "string".equals(kind) ? "x".repeat(9 << 20) : report;
    assertEquals(200, setAfterRestart(link, generous, value));
    Server two = site.start(manager -> manager.setPort(generous.port));
    assertEquals(value.toString().length(), two.get(user, "x").length());
    assertEquals(List.of(), logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED"));
  }

  @Test
  void limitThatASidecarLowersDuringARequestKeepsTheValueLocal() throws Exception {
    Sidecar strict = Sidecar.start("--redis.bulkBytesMax", "2000000");
    strict.awaitPeers(0);
    assertEquals(200, setAfterRestart(Link.to(Sidecar.shared(0).port), strict, new Report(3)));
    assertEquals(1, logs.with("above `redis.bulkBytesMax` of 2000000").size());
  }

  /** Sets a value in a new session, after `next` has replaced the sidecar. Returns the status. */
  private int setAfterRestart(Link link, Sidecar next, Object value) throws Exception {
    Server.Code page =
        (request, response) -> {
          request.getSession().setAttribute("x", value);
          link.cut();
          link.leadTo(next.port);
          return "ok";
        };
    return site.start(Site.behind(link, "fail")).serve(user, page).status();
  }

  @Test
  void limitAppliesIfTheSidecarStartsAfterTomcat() throws Exception {
    Link link = new Link();
    Server one = site.start(Site.behind(link, "fail"));
    assertEquals(503, one.set(new Browser(), "x", new Report(9)).status());
    link.leadTo(Sidecar.shared(0).port);
    one.set(user, "x", "old");
    Report report = new Report(40);
    assertEquals(200, one.set(user, "x", report).status());
    assertTrue(report.writtenMib.get() <= LIMIT_MIB, report.writtenMib.toString());
  }

  @Test
  void writeObjectOfAnOversizedValueRunsToItsEnd() throws Exception {
    Report report = new Report(40);
    site.start().set(user, "x", report);
    assertEquals("40 MiB", report.toString());
  }

  @Test
  void requestFailsAndKeepsTheOldValueIfValuesMayNotStayLocal() throws Exception {
    Server one = site.start(manager -> manager.setUnserializable("fail"));
    one.set(user, "x", "old");
    Report report = new Report(40);
    assertEquals(500, one.set(user, "x", report).status());
    assertTrue(report.writtenMib.get() <= LIMIT_MIB, report.writtenMib.toString());
    assertEquals(500, one.set(user, "x", "x".repeat(20 << 20)).status());
    assertEquals("old", one.get(user, "x"));
  }

  @Test
  void valueAboveTheDefaultLimitIsSharedIfTheSidecarAcceptsIt() throws Exception {
    Sidecar sidecar = Sidecar.start("--limits.sessionBytesMax", Integer.toString(12 << 20));
    sidecar.awaitPeers(0);
    Consumer<MeshManager> options = manager -> manager.setPort(sidecar.port);
    Server one = site.start(options);
    Server two = site.start(options);
    one.set(user, "x", new Report(9));
    assertEquals("9 MiB", two.get(user, "x"));
    two.use(user, session -> ((Report) session.getAttribute("x")).mib = 10);
    assertEquals("10 MiB", one.get(user, "x"));
    assertEquals(List.of(), logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED"));
  }

  @Test
  void pageThatReadsALocalValueSucceedsIfTheSidecarFailsMeanwhile() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server one = site.start(Site.behind(link, "fail"));
    one.set(user, "x", new Report(9));
    Server.Code page =
        (request, response) -> {
          Object report = request.getSession().getAttribute("x");
          link.cut();
          return report;
        };
    assertEquals("9 MiB", one.serve(user, page).toString());
  }

  @Test
  void oversizedListenerFailsAFlushAndKeepsTheOldValue() throws Exception {
    Server one = site.start(manager -> manager.setUnserializable("fail"));
    one.set(user, "x", "old");
    Server.Code page =
        (request, response) -> {
          request.getSession().setAttribute("x", new ListeningReport(9));
          response.flushBuffer();
          return "ok";
        };
    assertEquals(500, one.serve(user, page).status());
    assertEquals("old", one.get(user, "x"));
  }

  @Test
  void listenerWithinARaisedLimitIsSavedAtAFlush() throws Exception {
    Sidecar sidecar = Sidecar.start("--limits.sessionBytesMax", Integer.toString(12 << 20));
    sidecar.awaitPeers(0);
    Server one = site.start(manager -> manager.setPort(sidecar.port));
    Server two = site.start(manager -> manager.setPort(sidecar.port));
    one.set(user, "x", "old");
    Report report = new ListeningReport(9);
    Server.Code page =
        (request, response) -> {
          request.getSession().setAttribute("x", report);
          response.flushBuffer();
          return two.get(user, "x");
        };
    assertEquals("9 MiB", one.serve(user, page).toString());
  }

  @Test
  void valueAboveALoweredLimitIsStillSharedIfItShrinks() throws Exception {
    Sidecar generous = Sidecar.start("--limits.sessionBytesMax", Integer.toString(12 << 20));
    Sidecar strict =
        Sidecar.start(
            "--seeds", "127.0.0.1:" + generous.meshPort, "--limits.sessionBytesMax", "2000000");
    generous.awaitPeers(1);
    strict.awaitPeers(1);
    Server one = site.start(manager -> manager.setPort(generous.port));
    Server two = site.start(manager -> manager.setPort(strict.port));
    one.set(user, "x", new Report(11));
    for (int mib : List.of(9, 3)) {
      two.set(user, "x", new Report(mib));
      assertEquals(mib + " MiB", one.get(user, "x"));
    }
  }

  @Test
  void readingASharedValueAboveThisSidecarsLimitDoesNotRemoveIt() throws Exception {
    Sidecar generous = Sidecar.start("--limits.sessionBytesMax", Integer.toString(12 << 20));
    Sidecar strict =
        Sidecar.start(
            "--seeds", "127.0.0.1:" + generous.meshPort, "--redis.bulkBytesMax", "2000000");
    generous.awaitPeers(1);
    strict.awaitPeers(1);
    Server one = site.start(manager -> manager.setPort(generous.port));
    Server two = site.start(manager -> manager.setPort(strict.port));
    one.set(user, "x", new Report(9));
    assertEquals(List.of("9 MiB", "9 MiB"), List.of(two.get(user, "x"), one.get(user, "x")));
  }
}
