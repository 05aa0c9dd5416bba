package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static sessionmesh.kit.Patience.untilEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import javax.servlet.ServletContext;
import org.apache.catalina.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.Readiness;

/** The health checks of a Tomcat that `tomcat deploy` has found to be the last. */
@ExtendWith(Cleanup.class)
class LastTomcatTest {
  private static final String REPLACING = "503 not ready: an application is being replaced";

  private final Site site = new Site();

  @Test
  void lastTomcatStaysReadyAndHoldsRequestsDuringARedeploy() throws Exception {
    Server server = site.start(manager -> manager.setNoticeMs(Patience.FOREVER_MS));
    server.add("/shop");
    assertEquals("ready", server.check());
    Task<?> command = deploy(server, "/shop", true);
    Gate start = ReplaceTest.replace(server, "/shop");
    assertEquals(List.of("ready", "ready"), checks(server));
    Task<Browser.Page> held = Task.call(() -> new Browser().get(server.url("/shop/")));
    held.assertWaits(300);
    start.open();
    assertEquals("ok", held.result().toString());
    assertEquals(List.of("ready", "ready"), checks(server));
    command.interrupt();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsAvoidAFailingReleaseUntilItIsReplacedOrTheCommandEnds(boolean isReplaced)
      throws Exception {
    Server server = site.start();
    Context failing = server.add("/shop");
    String probe = server.url(Server.READY + "?app=/shop");
    String status = new Browser().get(probe).header("Session-Mesh-Application");
    Task<?> command = deploy(server, "/shop", true);
    List<String> lines = List.of("before=" + status.split(" ")[1], "isFailing=true");
    Files.write(fileOf(server), lines, StandardOpenOption.APPEND);
    new Browser().get(probe, "Session-Mesh-Probe", "");
    ServletContext old = failing.getServletContext();
    String url =
        server.url("/shop/" + Server.query((it, response) -> old.equals(it.getServletContext())));
    Task<Browser.Page> held = Task.call(() -> new Browser().get(url));
    held.assertWaits(300);
    assertEquals("true", new Browser().get(url, "User-Agent", "session-mesh-deploy").toString());
    assertEquals("ok", new Browser().get(server.url("/")).toString());
    if (isReplaced) ReplaceTest.replace(server, "/shop").open();
    command.interrupt();
    endDeploy(server);
    assertEquals(String.valueOf(!isReplaced), held.result().toString());
  }

  @Test
  void readinessFailsDuringARedeployIfAnotherTomcatCanServe() throws Exception {
    Server server = site.start();
    server.add("/shop");
    Task<?> command = deploy(server, "/shop", false);
    Gate start = ReplaceTest.replace(server, "/shop");
    assertEquals(List.of(REPLACING, "503 not ready: the application is starting"), checks(server));
    start.open();
    untilEquals(
        List.of(REPLACING, "503 not ready: the application is being tested"), () -> checks(server));
    command.interrupt();
  }

  @Test
  void readinessFailsIfTheDeployCommandExitsMidRedeploy() throws Exception {
    Server server = site.start();
    server.add("/shop");
    Task<?> command = deploy(server, "/shop", true);
    ReplaceTest.replace(server, "/shop");
    command.interrupt();
    endDeploy(server);
    assertEquals(List.of(REPLACING, "503 not ready: the application is starting"), checks(server));
  }

  @Test
  void readinessFailsForAMissingApplicationOrTheRedeployOfAnotherOne() throws Exception {
    Server server = site.start();
    server.add("/wiki");
    Task<?> command = deploy(server, "/shop", true);
    assertEquals(List.of("ready", "503 not ready: the application is missing"), checks(server));
    ReplaceTest.replace(server, "/wiki");
    assertEquals(REPLACING, server.check());
    command.interrupt();
  }

  @Test
  void readinessFailsMidRedeployIfTheSidecarIsDownOrTomcatIsStopping() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    Server server = site.start(manager -> manager.setPort(link.port()));
    server.add("/shop");
    Task<?> command = deploy(server, "/shop", true);
    ReplaceTest.replace(server, "/shop");
    link.cut();
    String noSidecar = "503 not ready: the sidecar is not ready";
    assertEquals(List.of(noSidecar, noSidecar), checks(server));
    link.leadTo(Sidecar.shared(0).port);
    untilEquals("ready", server::check);
    Task.run(() -> Readiness.drain(server.context("")));
    String stopping = "503 not ready: Tomcat is stopping";
    untilEquals(List.of(stopping, stopping), () -> checks(server));
    command.interrupt();
  }

  /** The answers without and with the application's name. */
  private static List<String> checks(Server server) throws Exception {
    String named = server.url(Server.READY + "?app=/shop");
    return List.of(server.check(), new Browser().get(named).toString());
  }

  /** Writes the command's orders, and keeps them alive until it is interrupted. */
  static Task<?> deploy(Server server, String context, boolean isLast) throws Exception {
    Path file = fileOf(server);
    Files.createDirectories(file.getParent());
    Files.write(file, List.of("context=" + context, "before=", "isNew=false", "isLast=" + isLast));
    return Task.run(
        () -> {
          while (Files.exists(file)) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis()));
            Thread.sleep(200);
          }
        });
  }

  static void endDeploy(Server server) throws Exception {
    Files.delete(fileOf(server));
  }

  private static Path fileOf(Server server) {
    return server.tomcat.getHost().getAppBaseFile().toPath().resolve(".session-mesh-deploy");
  }
}
