package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.catalina.Globals;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.Readiness;
import sessionmesh.tomcat.internal.drain.Pod;

/** P7: what a whole Tomcat waits for before it stops, and what it does not wait for. */
@ExtendWith(Cleanup.class)
class StopTest {
  private static final String STOPPING = "503 not ready: Tomcat is stopping";

  /** Longer than the pauses that a drain makes of its own. */
  private static final int LONG_MS = 800;

  private final Site site = new Site();
  private final Browser user = new Browser();

  @Test
  void stopFailsReadinessButKeepsServingDuringTheNoticePeriod() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    assertEquals("ready", server.check());
    Task<?> stop = Task.run(server.tomcat::stop);
    Patience.untilEquals(STOPPING, server::check);
    stop.assertWaits(200);
    assertEquals("ok", server.set(user, "x", 1).toString());
    assertFalse(new Wire(server.port()).get("/").contains("Connection: close"));
  }

  @Test
  void drainWaitsForTheLongestNoticePeriodOfAllApplications() throws Exception {
    Server server = site.start();
    StandardContext slow = server.application("/slow");
    ((MeshManager) slow.getManager()).setNoticeMs(LONG_MS);
    server.add(slow);
    long start = System.nanoTime();
    assertEquals("ready", server.check());
    Task.run(() -> Readiness.drain(slow)).result();
    assertTrue(Patience.msSince(start) >= LONG_MS);
  }

  @Test
  void stopSkipsTheNoticePeriodIfNoLoadBalancerHasSeenTomcatReady() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    // `tomcat deploy` is no balancer.
    assertEquals(200, user.get(server.url(Server.READY), "Session-Mesh-Probe", "1").status());
    Readiness.require(server.context(""), () -> "not yet");
    assertEquals("503 not ready: not yet", server.check());
    Task.run(server.tomcat::stop).result();
  }

  @Test
  void stopDoesNotWaitAgainAfterAnExplicitDrain() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    server.check();
    Task<?> drain = Task.run(() -> Readiness.drain(server.context("")));
    Patience.untilEquals(STOPPING, server::check);
    drain.interrupt();
    Task.run(server.tomcat::stop).result();
  }

  @Test
  void stopInKubernetesWaitsWithoutHealthChecksAndClosesKeepAliveConnections() throws Exception {
    Server server = site.prepare(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    Connector ajp = server.addAjp();
    Pod.enclose(server.add(""));
    Wire kept = new Wire(server.start().port());
    assertFalse(kept.get("/").contains("Connection: close"));
    Task.run(server.tomcat::stop).awaitSleep();
    assertTrue(kept.get("/").contains("Connection: close"));
    assertTrue(new Wire(server.port()).get("/").endsWith("ok"));
    assertEquals("200 reuse", new Wire(ajp.getLocalPort()).getByAjp());
  }

  @Test
  void stopLetsARunningRequestSaveAndRespond() throws Exception {
    Logs logs = new Logs();
    Server server = site.start();
    Gate gate = new Gate();
    Task<Browser.Page> page =
        server.begin(
            user,
            "/",
            gate,
            (request, response) -> {
              gate.pass();
              request.getSession().setAttribute("x", "late");
              return "done";
            });
    Task<?> stop = Task.run(server.tomcat::stop);
    stop.assertWaits(LONG_MS);
    gate.open();
    assertEquals("done", page.result().toString());
    stop.result();
    assertEquals("late", site.start().get(user, "x"));
    assertEquals(List.of(), server.ended);
    assertEquals(List.of(), logs.with("SM_TOMCAT_DRAIN"));
  }

  @Test
  void stopWaitsForARunningAsynchronousRequest() throws Exception {
    Server server = site.start();
    server.check();
    Gate gate = new Gate();
    Task<Browser.Page> page = server.begin(user, "/", gate, Server.dispatchingAfter(gate));
    Task<?> stop = Task.run(server.tomcat::stop);
    stop.assertWaits(LONG_MS);
    gate.open();
    assertEquals("ok", page.result().toString());
    stop.result();
  }

  @Test
  void drainWaitsForNewlyArrivingRequestsOnlyBehindALoadBalancer() throws Exception {
    drainWithALaterRequest(site.start()).result();

    Server balanced = site.start();
    balanced.check();
    drainWithALaterRequest(balanced).assertWaits(LONG_MS);
  }

  private Task<?> drainWithALaterRequest(Server server) throws Exception {
    Gate earlier = server.block("/");
    Task<?> drain = Task.run(() -> Readiness.drain(server.context("")));
    drain.awaitSleep();
    server.block("/");
    earlier.open();
    return drain;
  }

  @Test
  void drainTimesOutAfterDrainMsAndLogsAWarning() throws Exception {
    Logs logs = new Logs();
    Server server = site.start(manager -> manager.setDrainMs(200));
    server.block("/");
    long start = System.nanoTime();
    Task.run(() -> Readiness.drain(server.context(""))).result();
    assertTrue(Patience.msSince(start) >= 200);
    assertEquals(1, logs.with("SM_TOMCAT_DRAIN").size());
  }

  @Test
  void drainNeitherWaitsNorWarnsIfDrainMsIsZero() throws Exception {
    Logs logs = new Logs();
    Server server = site.start(manager -> manager.setDrainMs(0));
    server.block("/");
    Task.run(() -> Readiness.drain(server.context(""))).result();
    assertEquals(List.of(), logs.with("SM_TOMCAT_DRAIN"));
  }

  @Test
  void drainClosesThePortsAndServesALastRequestOnEachKeepAliveConnection() throws Exception {
    Server server = withClosablePort(manager -> {});
    Connector ajp = server.addAjp();
    ajp.setProperty("bindOnInit", "false");
    server.start();
    Wire http = new Wire(server.port());
    Wire proxy = new Wire(ajp.getLocalPort());
    Wire idle = new Wire(server.port());
    assertFalse(http.get("/").contains("Connection: close"));
    assertEquals("200 reuse", proxy.getByAjp());
    idle.get("/");
    Wire late = new Wire(server.port());
    late.get("/");
    Gate running = server.block("/");
    Logs logs = new Logs();

    Task<?> drain = Task.run(() -> Readiness.drain(server.context("")));
    Patience.until(
        "HTTP ends", () -> http.get("/").matches("(?s)HTTP/1.1 200.*Connection: close.*ok"));
    Patience.untilEquals("200 close", proxy::getByAjp);
    assertThrows(ConnectException.class, () -> new Wire(server.port()));
    drain.assertWaits(LONG_MS);
    assertTrue(late.get("/").endsWith("ok"));
    long start = System.nanoTime();
    running.open();
    drain.result();
    assertTrue(Patience.msSince(start) >= 500, "A kept connection may bring another request");
    assertEquals(-1, idle.in.read());
    assertEquals(List.of(), logs.with("Exception"));
  }

  @Test
  void requestArrivingAfterTheDrainIsNotExecuted() throws Exception {
    Server server = withClosablePort(manager -> manager.setDrainMs(1)).start();
    Wire kept = new Wire(server.port());
    kept.get("/");
    Gate gate = new Gate();
    Task<Browser.Page> page = server.begin(user, "/", gate, Server.dispatchingAfter(gate));
    Task.run(() -> Readiness.drain(server.context(""))).result();

    AtomicBoolean hasRun = new AtomicBoolean();
    kept.send("/" + Server.query((request, response) -> hasRun.getAndSet(true)));
    assertThrows(IOException.class, kept::head);
    assertFalse(hasRun.get());
    // One that has begun may come through the valves again.
    gate.open();
    assertEquals("ok", page.result().toString());
  }

  @Test
  void requestThatOutlastsTheDrainStillGetsItsResponse() throws Exception {
    Server server = withClosablePort(manager -> manager.setDrainMs(1)).start();
    Gate gate = new Gate();
    Server.Code slow =
        (request, response) -> {
          gate.pass();
          return "ok";
        };
    Task<Browser.Page> page = server.begin(user, "/", gate, slow);
    Task.run(() -> Readiness.drain(server.context(""))).result();
    gate.open();
    assertEquals("ok", page.result().toString());
  }

  @Test
  void stopWaitsForASendfileDownload() throws Exception {
    Server server = withClosablePort(manager -> {}).start();
    long size = 64L << 20;
    File file = server.base.resolve("large").toFile().getCanonicalFile();
    try (RandomAccessFile sparse = new RandomAccessFile(file, "rw")) {
      sparse.setLength(size);
    }
    Server.Code download =
        (request, response) -> {
          response.setContentLengthLong(size);
          request.setAttribute(Globals.SENDFILE_FILENAME_ATTR, file.getPath());
          request.setAttribute(Globals.SENDFILE_FILE_START_ATTR, 0L);
          request.setAttribute(Globals.SENDFILE_FILE_END_ATTR, size);
          return null;
        };
    Wire wire = new Wire(server.port()).send("/" + Server.query(download));
    wire.head();
    Task<?> stop = Task.run(server.tomcat::stop);
    stop.assertWaits(LONG_MS);
    wire.in.skipNBytes(size);
    stop.result();
  }

  private Server withClosablePort(Consumer<MeshManager> options) throws Exception {
    Server server = site.prepare(options);
    server.tomcat.getConnector().setProperty("bindOnInit", "false");
    server.add("");
    return server;
  }
}
