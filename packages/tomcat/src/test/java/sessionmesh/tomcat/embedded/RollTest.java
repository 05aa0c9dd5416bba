package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServlet;
import org.apache.catalina.Host;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.startup.FailedContext;
import org.apache.catalina.startup.HostConfig;
import org.apache.catalina.startup.Tomcat;
import org.apache.catalina.valves.RemoteIpValve;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.internal.drain.ServerReadiness;

/** What the readiness route tells a roll. */
@ExtendWith(Cleanup.class)
class RollTest {
  private static final String ROLL = "Session-Mesh-Roll";
  private static final String FORWARDED = "X-Forwarded-For";

  private final Site site = new Site();

  private static String header(Server server, String query) throws Exception {
    Browser.Page page = new Browser().get(server.url(Server.READY + query), ROLL, "1");
    assertTrue(List.of(200, 503).contains(page.status()));
    return page.header(ROLL);
  }

  private static List<String> values(Server server, String query, String name) throws Exception {
    return Arrays.stream(header(server, query).split(" "))
        .filter(each -> each.startsWith(name + "="))
        .map(each -> each.substring(name.length() + 1))
        .toList();
  }

  private static StandardContext broken(Server server, String name) {
    StandardContext context = server.application(name);
    context.addApplicationListener("no.such.Listener");
    return context;
  }

  @Test
  void rollHeaderHasAnAnonymousSidecarIdAndThePeerCount() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    Patience.untilEquals(
        "checks=unknown server=X idleMs=X users=none node=X peers=1 serving=X",
        () -> header(near, "").replaceAll("[0-9a-f]{8,}|(?<=idleMs=)\\d+", "X"));
    assertNotEquals(values(near, "", "server"), values(far, "", "server"));
    assertNotEquals(values(near, "", "node"), values(far, "", "node"));
    assertTrue(new Browser().get(near.url(Server.READY)).headers().firstValue(ROLL).isEmpty());
    pair.cut();
    assertEquals(List.of("0"), values(near, "", "peers"));
  }

  @ParameterizedTest
  @EnumSource(Protocol.class)
  @SuppressWarnings("PMD.AvoidUsingHardCodedIP") // reason: nothing connects to this address
  void usersComeFromTheConnectionsPeerWhateverAProxySays(Protocol protocol) throws Exception {
    Server server = site.prepare(manager -> {});
    server.tomcat.getEngine().getPipeline().addValve(new RemoteIpValve());
    Connector connector = protocol.addTo(server);
    server.add("");
    server.start();
    Browser user = new Browser();
    server.set(user, "name", "ada");
    assertEquals(List.of(), values(server, "", "usersFrom"));
    protocol.ask(connector, user, Server.query(Server.reading("name"))).body().read();
    Patience.untilEquals(List.of("local"), () -> values(server, "", "usersFrom"));
    String query = Server.query((request, response) -> request.getRemoteAddr());
    for (int i = 0; i < 2; i++)
      assertEquals("192.0.2.7", user.get(server.url("/" + query), FORWARDED, "192.0.2.7").text());
    assertEquals(List.of("local"), values(server, "", "usersFrom"));
    assertEquals(List.of(), values(server, "", "users"));
  }

  @Test
  void requestsOfADeployAreNoUsers() throws Exception {
    Server server = site.start();
    Browser command = new Browser();
    server.set(command, "name", "ada");
    String url = server.url("/" + Server.query(Server.reading("name")));
    for (int i = 0; i < 2; i++) command.get(url, "User-Agent", "session-mesh-deploy");
    assertEquals(List.of("none"), values(server, "", "users"));
  }

  @Test
  void checksThatAreTooSlowForASetNoticeGetOneWarningAndStopNoRoll() throws Exception {
    Logs logs = new Logs();
    Server server = site.start(manager -> manager.setNoticeMs(100));
    Patience.until(
        "Tomcat warns",
        () -> {
          Thread.sleep(50);
          server.check();
          return !values(server, "", "checkIntervalMs").isEmpty();
        });
    assertEquals(List.of(), values(server, "", "notice"));
    Patience.untilEquals(1, () -> logs.with("SM_TOMCAT_SLOW_CHECKS").size());
  }

  @Test
  void slowChecksStopARollOnlyInAUnit() throws Exception {
    // The notice is the default, and the site's long drain leaves no time to lengthen it.
    Server server = site.start(manager -> manager.setNoticeMs(-1));
    Patience.until(
        "the interval is known",
        () -> {
          Thread.sleep(2_500);
          server.check();
          return !values(server, "", "checkIntervalMs").isEmpty();
        });
    // Some CI servers run their jobs in a unit.
    Path groups = Path.of("/proc/self/cgroup");
    boolean isInUnit =
        Files.exists(groups)
            && Files.readAllLines(groups).stream()
                .anyMatch(line -> line.contains(":/system.slice/") && line.endsWith(".service"));
    assertEquals(isInUnit ? List.of("short") : List.of(), values(server, "", "notice"));
  }

  @Test
  void rollHeaderListsAFailedApplicationUnlessAnotherOneIsRequested() throws Exception {
    Server good = site.start();
    good.add("/shop");
    Server bad = site.start();
    bad.add(broken(bad, "/shop"));
    List<String> shop = values(good, "?app=/shop", "serving");
    assertEquals(1, shop.size());
    assertEquals(shop, values(bad, "", "failed"));
    assertEquals(shop, values(bad, "?x=1&app=shop", "failed"));
    assertEquals(List.of(), values(bad, "?app=/", "failed"));
    assertEquals(List.of(), values(bad, "?app=/missing", "failed"));
  }

  @Test
  void rollHeaderListsAnApplicationAsServingIfAnyOfItsVersionsRuns() throws Exception {
    Server server = site.start();
    server.add("/shop##1");
    server.add(broken(server, "/shop##2"));
    assertEquals(List.of(), values(server, "", "failed"));
    assertEquals(2, values(server, "", "serving").size());
  }

  @Test
  void rollHeaderListsAnotherHostsUnreadableContextAsFailed() throws Exception {
    Server server = site.start();
    StandardHost staff = new StandardHost();
    staff.setName("staff");
    server.tomcat.getEngine().addChild(staff);
    FailedContext placeholder = new FailedContext();
    placeholder.setName("");
    placeholder.setPath("");
    assertThrows(IllegalStateException.class, () -> staff.addChild(placeholder));
    assertEquals(1, values(server, "", "failed").size());
    assertNotEquals(values(server, "", "serving"), values(server, "", "failed"));
  }

  /** Fails to start while the system property that has its name is set. */
  public static final class Fragile extends HttpServlet {
    private static final long serialVersionUID = 1;

    @Override
    public void init() throws ServletException {
      if (Boolean.getBoolean(getServletName())) throw new ServletException("no database");
    }
  }

  private static Server withServlets(Server server, boolean isInstance, String... names) {
    StandardContext context = server.application("/shop");
    for (String name : names) {
      Wrapper servlet = Tomcat.addServlet(context, name, Fragile.class.getName());
      if (isInstance) servlet.setServlet(new Fragile());
      servlet.setLoadOnStartup(1);
      servlet.addMapping("/" + name);
    }
    server.add(context);
    return server;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rollHeaderListsEachStartupServletButTheRouteStaysReady(boolean isInstance) throws Exception {
    Cleanup.whenOver(() -> System.clearProperty("roll.main"));
    Server good = withServlets(site.start(), isInstance, "roll.main");
    System.setProperty("roll.main", "true");
    Server bad = withServlets(site.start(), isInstance, "roll.main", "roll.other");
    List<String> main = values(good, "?app=/shop", "loaded");
    assertEquals(List.of(), values(good, "", "unloaded"));
    assertEquals(main, values(bad, "?app=/shop", "unloaded"));
    assertEquals(1, values(bad, "", "loaded").size());
    assertEquals(200, new Browser().get(bad.url(Server.READY + "?app=/shop")).status());

    // Tomcat tries again at each request.
    System.clearProperty("roll.main");
    new Browser().get(bad.url("/shop/roll.main"));
    assertEquals(List.of(), values(bad, "", "unloaded"));
    assertEquals(main, values(bad, "", "late"));
  }

  /** A deployer that never looks for changes, and knows no parallel version. */
  private static HostConfig deployer(boolean isKnown) {
    return new HostConfig() {
      @Override
      public boolean isDeployed(String name) {
        return isKnown && !name.contains("##");
      }

      @Override
      protected void check() {}
    };
  }

  @ParameterizedTest
  @CsvSource({
    "shop##2.war,  false, 1",
    "shop##2/,     false, 1",
    "shop##2.tmp,  false, 0",
    "shop##no.war, false, 0",
    "shop2##2.war, false, 0",
    "shop.war,     true,  1"
  })
  void rollHeaderListsANewParallelVersionOrARepairAsStarting(
      String war, boolean fails, int expected) throws Exception {
    Server server = site.start();
    Host host = server.tomcat.getHost();
    host.setDeployIgnore(".*##no.*");
    host.addLifecycleListener(deployer(true));
    server.tomcat.getEngine().setBackgroundProcessorDelay(10);
    Path directory = Files.createDirectories(server.base.resolve("webapps/shop"));
    StandardContext context = server.application("/shop");
    context.setDocBase(directory.toString());
    if (fails) context.addApplicationListener("missing.Listener");
    server.add(context);
    assertEquals(fails ? 1 : 0, values(server, "", "failed").size());
    assertEquals(List.of(), values(server, "", "starting"));
    if (war.endsWith("/")) Files.createDirectory(directory.resolveSibling(war));
    else Files.writeString(directory.resolveSibling(war), "new");
    assertEquals(expected, values(server, "", "starting").size());
  }

  @ParameterizedTest
  @CsvSource({
    "webapps, true,  true,  10, 1",
    "webapps, false, true,  10, 0",
    "webapps, true,  false, 10, 0",
    "webapps, true,  true,  0,  0",
    "outside, true,  true,  10, 0"
  })
  void rollHeaderListsAnApplicationAsStartingOnlyIfTomcatWillDeployItsNewWar(
      String folder, boolean autoDeploy, boolean isKnown, int delay, int expected)
      throws Exception {
    Server server = site.start();
    Host host = server.tomcat.getHost();
    host.setAutoDeploy(autoDeploy);
    host.addLifecycleListener(deployer(isKnown));
    server.tomcat.getEngine().setBackgroundProcessorDelay(delay);
    Path directory = Files.createDirectories(server.base.resolve(folder).resolve("shop"));
    StandardContext context = server.application("/shop");
    context.setDocBase(directory.toString());
    server.add(context);
    assertEquals(List.of(), values(server, "", "starting"));
    Files.writeString(directory.resolveSibling("shop.war"), "new");
    assertEquals(expected, values(server, "", "starting").size());
    assertEquals(1, values(server, "?app=/shop", "serving").size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"conf/context.xml", "webapps/shop/WEB-INF/web.xml"})
  void rollHeaderListsAnApplicationAsStartingIfAFileThatTomcatWatchesHasChanged(String name)
      throws Exception {
    Server server = site.start();
    Path file = server.base.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "old");
    Path directory = Files.createDirectories(server.base.resolve("webapps/shop"));
    HostConfig deployer =
        new HostConfig() {
          {
            DeployedApplication noted = new DeployedApplication("/shop", false);
            noted.redeployResources.put(directory.toString(), 1L);
            (name.startsWith("conf") ? noted.redeployResources : noted.reloadResources)
                .put(file.toString(), file.toFile().lastModified());
            deployed.put("/shop", noted);
          }

          @Override
          protected void check() {}
        };
    server.tomcat.getHost().addLifecycleListener(deployer);
    server.tomcat.getEngine().setBackgroundProcessorDelay(10);
    server.add("/shop");
    assertEquals(List.of(), values(server, "", "starting"));
    assertTrue(file.toFile().setLastModified(1_000));
    assertEquals(values(server, "?app=/shop", "serving"), values(server, "", "starting"));
  }

  @Test
  void rollHeaderTellsThatHaproxyHasOnlyOneServerLeft() throws Exception {
    Server server = site.start();
    for (String weights : List.of("1/2", "1/1")) {
      assertEquals(List.of(), values(server, "", "balancer"));
      String state = "UP; name=shop/one; node=lb; weight=" + weights + "; scur=0/0; qcur=0";
      new Browser().get(server.url(Server.READY), "X-Haproxy-Server-State", state);
    }
    assertEquals(List.of("alone"), values(server, "", "balancer"));
  }

  @Test
  void rollHeaderReportsLoadBalancerChecksButIgnoresARollsRequests() throws Exception {
    Server server = site.start();
    for (int i = 0; i < 8; i++) assertEquals(List.of("unknown"), values(server, "", "checks"));
    assertEquals(-1, ServerReadiness.of(server.context("")).facts().indexOf("checkedAgoMs"));
    Patience.untilEquals(
        List.of("regular"),
        () -> {
          server.check();
          return values(server, "", "checks");
        });
    Patience.untilEquals(List.of("stopped"), () -> values(server, "", "checks"));
  }
}
