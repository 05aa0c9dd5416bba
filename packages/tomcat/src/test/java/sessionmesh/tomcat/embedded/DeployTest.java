package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshValve;
import sessionmesh.tomcat.Readiness;

/** What a Tomcat tells `tomcat deploy` and `status`, and where it waits for the command. */
@ExtendWith(Cleanup.class)
class DeployTest {
  private static final Pattern WORD = Pattern.compile("\\$\\d+\r\n(.*)\r\n");

  private final List<List<String>> commands = new CopyOnWriteArrayList<>();
  private Link link;
  private Server server;
  private StandardContext shop;
  private Path webapps;
  private Path war;

  /** Prepares /shop, as if Tomcat had unpacked its WAR. */
  @BeforeEach
  void prepare() throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    link.beforeChunk(
        chunk -> commands.add(WORD.matcher(chunk).results().map(each -> each.group(1)).toList()));
    server = new Site().prepare(Site.behind(link, "fail"));
    webapps = server.tomcat.getHost().getAppBaseFile().toPath();
    war = webapps.resolve("shop.war");
    Path manifest =
        Files.createDirectories(webapps.resolve("shop/META-INF")).resolve("MANIFEST.MF");
    Files.writeString(manifest, "Implementation-Version: 1.2\n");
    try (ZipOutputStream archive = new ZipOutputStream(Files.newOutputStream(war))) {
      archive.putNextEntry(new ZipEntry("META-INF/"));
      archive.putNextEntry(new ZipEntry("META-INF/MANIFEST.MF"));
      Files.copy(manifest, archive);
    }
    shop = server.application("/shop");
    shop.setDocBase("shop");
    server.add(shop);
  }

  @Test
  void probeReportsWhetherTheExpectedWarIsRunning() throws Exception {
    server.start();
    String stamp = Files.size(war) + "-" + war.toFile().lastModified() / 1_000;
    assertEquals("pausable unwatched", probe("/shop", stamp));
    assertEquals("pausable other-files unwatched", probe("/shop", "0-0"));
    assertEquals("", probe("/blog", stamp));

    Files.writeString(
        webapps.resolve("shop/META-INF/MANIFEST.MF"), "Implementation-Version: 1.1\n");
    shop.reload();
    assertEquals("pausable other-files unwatched", probe("/shop", stamp));
    Files.setLastModifiedTime(
        Files.createFile(webapps.resolve("shop/META-INF/war-tracker")),
        Files.getLastModifiedTime(war));
    shop.reload();
    server.add("/shop##2");
    assertEquals("superseded pausable unwatched", probe("/shop", stamp));
  }

  @Test
  void readinessCheckAcceptsAHostNameAndIdentifiesEachApplicationStart() throws Exception {
    server.start();
    Browser.Page first = check("x=1&app=LocalHost/shop");
    assertEquals(
        List.of("ready", "no-store"), List.of(first.toString(), first.header("Cache-Control")));
    assertTrue(first.header("Content-Type").startsWith("text/plain"));
    assertEquals("503 not ready: the application is missing", check("app=other/shop").toString());
    shop.reload();
    assertNotEquals(first.header("Session-Mesh-Application"), "serving " + mark());
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "start"})
  void reloadPausesAtTheStepThatTheDeployCommandRequests(String step) throws Exception {
    server.start();
    Path orders =
        Files.write(
            webapps.resolve(".session-mesh-deploy"), List.of("context=/shop", step + "=wait"));
    Task<?> reload = Task.run(shop::reload);
    Patience.until(
        "it waits",
        () ->
            orders.toFile().setLastModified(System.currentTimeMillis())
                && Files.readString(orders).contains(step + "=reached"));
    reload.assertWaits(100);
    Files.write(orders, List.of(step + "=go"), StandardOpenOption.APPEND);
    reload.result();
  }

  @Test
  void stopRemovesSymlinksIfTheDeployCommandHasDied() throws Exception {
    server.start();
    Path link = Files.createSymbolicLink(webapps.resolve("shop/media"), Cleanup.directory());
    Files.write(webapps.resolve(".session-mesh-deploy"), List.of("before=" + mark(), "stop=wait"));
    shop.stop();
    assertFalse(Files.exists(link));
  }

  @Test
  void reportsTheApplicationsPathsAndOptionsToTheSidecar() throws Exception {
    server.addAjp();
    server.start().check();
    shop.reload();
    // A report from the middle of the reload lacks the Manager's options.
    List<String> awaited =
        List.of("checkedAgoMs", "war", "keyDigests", String.valueOf(Patience.FOREVER_MS));
    Patience.until(
        "it has reported a check and its options", () -> last("MESH.FACTS").containsAll(awaited));
    List<String> facts = last("MESH.FACTS");
    Map<String, Object> expected =
        Map.of(
            "catalinaBase",
            shop.getCatalinaBase(),
            "host",
            "localhost",
            "appBase",
            webapps,
            "fileName",
            "shop",
            "base",
            webapps.resolve("shop"),
            "war",
            war,
            "connector",
            server.url(""),
            "instance",
            "",
            "holdMs",
            Patience.FOREVER_MS);
    expected.forEach(
        (name, value) ->
            assertEquals(value.toString(), facts.get(facts.lastIndexOf(name) + 1), name));
    assertTrue(facts.containsAll(List.of("xmlBase", "startMs", "deploying")), facts.toString());
  }

  @Test
  void reportsEachLifecycleStateToTheSidecarUntilUndeployment() throws Exception {
    server.start();
    Patience.untilEquals("serving 1.2", this::report);
    Readiness.drain(shop);
    Patience.untilEquals("draining 1.2", this::report);
    shop.stop();
    Patience.untilEquals("gone 1.2", this::report);
    server.tomcat.getHost().removeChild(shop);
    Patience.untilEquals("removed ", this::report);
  }

  @Test
  void managerSetDuringStartupReportsItsStateAndAddsOnlyOneValve() throws Exception {
    MeshManager manager = new MeshManager();
    manager.setPort(link.port());
    server.tomcat.getHost().removeChild(shop);
    StandardContext late = server.application("/late##7");
    late.setManager(new StandardManager());
    late.addLifecycleListener(
        event -> {
          if (Lifecycle.CONFIGURE_START_EVENT.equals(event.getType())) late.setManager(manager);
        });
    server.add(late);
    server.start();
    Patience.untilEquals("serving 7", this::report);
    assertEquals(
        1, Stream.of(late.getPipeline().getValves()).filter(MeshValve.class::isInstance).count());
  }

  private String report() {
    List<String> words = last("MESH.REPORT");
    return words.isEmpty() ? "" : words.get(3) + " " + words.get(5);
  }

  private List<String> last(String name) {
    return commands.stream()
        .filter(each -> each.indexOf(name) == 0)
        .reduce(List.of(), (earlier, later) -> later);
  }

  private String mark() throws Exception {
    return check("app=/shop").header("Session-Mesh-Application").split(" ")[1];
  }

  private String probe(String application, String stamp) throws Exception {
    Browser.Page page = check("app=" + application, "Session-Mesh-Probe", stamp);
    assertEquals(server.context(application) == null ? 503 : 200, page.status());
    return page.header("Session-Mesh-Probe").replace("known can-stay-ready", "").trim();
  }

  private Browser.Page check(String query, String... headers) throws Exception {
    return new Browser().get(server.url(Server.READY + "?" + query), headers);
  }
}
