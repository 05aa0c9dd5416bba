package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;

/** Two applications that have the same derived name. */
@ExtendWith(Cleanup.class)
class NamesakeTest {
  private static final String CODE = "SM_TOMCAT_NAMESAKE";
  private static final String WARNING = "SM_TOMCAT_POSSIBLE_NAMESAKE";
  private static final Consumer<MeshManager> DEFAULTS = manager -> {};

  private final String keyPrefix = UUID.randomUUID().toString();
  private final Site site = new Site(manager -> manager.setKeyPrefix(keyPrefix));
  private final Browser user = new Browser();
  private final Logs logs = new Logs();

  private static Path directoryOf(String... files) throws Exception {
    Path directory = Cleanup.directory();
    for (String each : files) {
      Files.createDirectories(directory.resolve(each).getParent());
      Files.createFile(directory.resolve(each));
    }
    return directory;
  }

  private static Path warOf(String... files) throws Exception {
    Path war = Cleanup.directory().resolve("ROOT.war");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(war))) {
      for (String each : files) out.putNextEntry(new ZipEntry(each));
    }
    return war;
  }

  private static Path shop() throws Exception {
    return directoryOf(
        "index.jsp", "cart.jsp", "pay.jsp", "item.jsp", "WEB-INF/classes/shop/Checkout.class");
  }

  private static Path staff() throws Exception {
    return warOf(
        "index.jsp", "payroll.jsp", "desk.jsp", "team.jsp", "WEB-INF/classes/staff/Leave.class");
  }

  private Server start(Path files, String title, Consumer<MeshManager> options) throws Exception {
    Server server = site.prepare(options).start();
    ((StandardHost) server.tomcat.getHost()).setUnpackWARs(false);
    StandardContext context = server.application("");
    context.setDocBase(files.toString());
    context.setDisplayName(title);
    try {
      server.add(context);
    } catch (IllegalStateException failedToStart) {
      assertFalse(runs(server));
    }
    return server;
  }

  private static boolean runs(Server server) {
    return server.context("").getState().isAvailable();
  }

  /** Whether the second sidecar knows of an application that is not "Other". */
  private boolean isAnyReported() throws Exception {
    String[] words = {"MESH.NAMESAKE", keyPrefix + ":/:", "", "Other", "x.jsp", "y.jsp", "z.jsp"};
    return ((List<?>) Sidecar.shared(1).poll(words)).get(2) != null;
  }

  private Server startShop(String title) throws Exception {
    Server shop = start(shop(), title, DEFAULTS);
    shop.set(user, "user", "ada");
    until("the shop has reported", this::isAnyReported);
    return shop;
  }

  private static String nodeOf(Server server) throws Exception {
    return (String) ((List<?>) server.sidecar.ask("MESH.INFO")).get(1);
  }

  @Test
  void strangerStartsOnlyAfterTheRunningApplicationHasStopped() throws Exception {
    Server shop = startShop(null);
    Server staff = start(staff(), null, DEFAULTS);
    assertFalse(runs(staff));
    String error = logs.await(CODE);
    for (String part : List.of(nodeOf(shop), nodeOf(staff), "Set `application`"))
      assertTrue(error.contains(part), error);
    assertEquals("ada", shop.get(user, "user"));

    shop.context("").stop();
    // The refused application must not count as running either.
    until("no application is reported", () -> !isAnyReported());
    staff.context("").start();
    assertTrue(runs(staff));
  }

  @Test
  void refusalFailsHealthChecksUnlessAnotherApplicationRuns() throws Exception {
    startShop(null);
    Server staff = start(staff(), null, DEFAULTS);
    String ready = staff.url(Server.READY);
    Browser.Page refused = user.get(ready);
    assertEquals(503, refused.status());
    assertEquals("not ready: the application failed to start", refused.text().trim());

    StandardContext wiki = staff.add("/wiki");
    until("Tomcat is ready", () -> user.get(ready).status() == 200);
    wiki.setPrivileged(true);
    assertEquals(503, user.get(ready).status());

    staff.tomcat.getHost().removeChild(staff.context(""));
    until("Tomcat is ready", () -> user.get(ready).status() == 200);
  }

  @Test
  void strangerThatWasUnknownAtTheStartIsLoggedLater() throws Exception {
    Link link = new Link();
    Server shop = start(shop(), null, Site.behind(link, "fail"));
    Server staff = start(staff(), null, DEFAULTS);
    link.leadTo(shop.sidecar.port);
    logs.await("on " + nodeOf(staff) + " differs");
    assertTrue(runs(shop));
    assertTrue(runs(staff));
  }

  @Test
  void displayNameTellsSimilarApplicationsApart() throws Exception {
    startShop("Shop 1.0");
    Path similar = directoryOf("index.jsp", "cart.jsp", "pay.jsp", "item.jsp", "desk.jsp");
    assertFalse(runs(start(similar, "Staff 1.0", DEFAULTS)));
    assertEquals("ada", start(similar, "Shop 2.0-beta", DEFAULTS).get(user, "user"));
  }

  @Test
  void holdingPageStartsBesideTheShopAndIsLogged() throws Exception {
    startShop("Shop");
    assertTrue(runs(start(directoryOf("index.html"), "Maintenance", DEFAULTS)));
    assertEquals(List.of(1, 0), List.of(logs.with(WARNING).size(), logs.with(CODE).size()));
  }

  @Test
  void shopStartsBesideAHoldingPage() throws Exception {
    start(directoryOf("a.jsp", "b.jsp", "c.jsp", "d.jsp"), "Maintenance", DEFAULTS);
    until("the holding page has reported", this::isAnyReported);
    assertTrue(runs(start(shop(), "Shop", DEFAULTS)));
    logs.await(WARNING);
  }

  @Test
  void releaseWithOtherPackagesLibrariesAndStaticFilesKeepsTheLogin() throws Exception {
    Path before = directoryOf("a.jsp", "b.jsp", "WEB-INF/classes/old/Cart.class", "old/A.class");
    for (String each : List.of("p.html", "q.html", "r.js", "s.jar"))
      Files.createFile(before.resolve(each));
    start(before, null, DEFAULTS).set(user, "user", "ada");
    until("the shop has reported", this::isAnyReported);
    Path after =
        warOf(
            "WEB-INF/views/a.jsp",
            "new.jsp",
            "WEB-INF/classes/shop/Cart.class",
            "org/loader/Launcher.class",
            "org/loader/Archive.class",
            "t.html",
            "u.html");
    assertEquals("ada", start(after, null, DEFAULTS).get(user, "user"));
  }

  @Test
  void applicationOptionEndsTheRefusalInBothDirections() throws Exception {
    Server shop = startShop(null);
    assertEquals(
        "no session", start(staff(), null, it -> it.setApplication("staff")).get(user, "user"));
    assertEquals("ada", start(staff(), null, it -> it.setApplication("/")).get(user, "user"));
    shop.context("").stop();
    shop.context("").start();
    assertTrue(runs(shop));
    assertEquals(List.of(), logs.with(CODE));
  }

  @Test
  void tomcatThatCannotAskStartsAndLogsTheStrangerLater() throws Exception {
    startShop(null);
    Link link = new Link();
    Server staff = start(staff(), null, Site.behind(link, "fail"));
    assertTrue(runs(staff));
    link.leadTo(staff.sidecar.port);
    logs.await(CODE);
    assertTrue(runs(staff));
  }
}
