package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.servlet.ServletContext;
import jakarta.servlet.SessionTrackingMode;
import java.net.URI;
import java.util.List;
import java.util.Set;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.web.embedded.tomcat.TomcatContextCustomizer;
import org.springframework.boot.web.servlet.server.CookieSameSiteSupplier;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.staff.StaffSite;
import sessionmesh.tomcat.MeshManager;
import sessionmesh.tomcat.MeshUsers;

/** When the starter takes over an application's sessions, and when it stands back. */
@ExtendWith(Cleanup.class)
class StarterTest {
  private final App.Site site = new App.Site();
  private final Browser user = new Browser();
  private final Logs logs = new Logs();

  @Test
  void sessionSurvivesARestartAndIsInvisibleToOtherApplications() throws Exception {
    // With this, Boot sets a StandardManager of its own.
    site.properties.put("server.servlet.session.persistent", true);
    App one = site.start();
    one.get(user, "/set?name=x&value=1");
    one.beans().close();
    assertEquals("1", site.start().get(user, "/get?name=x"));
    assertEquals(List.of(), logs.with("SM_BOOT"));
    assertEquals("no session", new App.Site().start().get(user, "/get?name=x"));
  }

  @Test
  void propertyOverridesTheDefaultsFileAndUnknownOrIgnoredPropertiesLogWarnings() throws Exception {
    site.properties.put("session-mesh.port", new Link().port());
    site.properties.put("session-mesh.reconnectMs", 0);
    site.properties.put("session-mesh.keyfiel", "x");
    site.properties.put("spring.session.redis.namespace", "shop");
    assertEquals(503, user.get(site.start().url("/set?name=x&value=1")).status());
    assertEquals(1, logs.with("SM_BOOT_UNKNOWN_PROPERTY").size());
    logs.await("The property session-mesh.keyfiel is unknown");
    logs.await("spring.session.redis.namespace belongs to Spring Session");
    logs.await("SM_BOOT_SAME_SITE");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "=org,role;role,mfa",
        "[0]=role [1]=org [2]=role",
        "[0]=org,role [1]=role,mfa",
        "[0][0]=org [0][1]=role [1][0]=role [1][1]=mfa"
      })
  void startupFailsIfTheTogetherPropertyListsAnAttributeTwice(String lines) throws Exception {
    for (String line : lines.split(" ")) {
      String[] parts = line.split("=");
      site.properties.put("session-mesh.together" + parts[0], parts[1]);
    }
    assertThrows(Exception.class, site::start);
    assertTrue(logs.await("SM_TOMCAT_TOGETHER").contains("\"role\" twice"));
    assertEquals(List.of(), logs.with("SM_BOOT_UNKNOWN_PROPERTY"));
  }

  @Test
  void refusesToStartWithoutAKey() throws Exception {
    site.properties.put("session-mesh.defaults-file", Cleanup.directory() + "/absent");
    Exception error = assertThrows(Exception.class, site::startUngranted);
    String message = NestedExceptionUtils.getMostSpecificCause(error).getMessage();
    assertTrue(message.matches(".*session-mesh grant.*SM_BOOT_NO_KEY.*"), message);
  }

  @Test
  void unconfiguredSpringBootTestFallsBackToPlainTomcatSessions() throws Exception {
    // As @SpringBootTest marks its applications.
    site.properties.put(
        "org.springframework.boot.test.context.SpringBootTestContextBootstrapper", true);
    site.properties.remove("spring.application.name");
    // The granted file has the user's name in its path, and this machine may have one.
    String name = System.setProperty("user.name", "somebody-without-a-grant");
    Cleanup.whenOver(() -> System.setProperty("user.name", name));
    App app = site.startUngranted();
    app.get(user, "/set?name=x&value=1");
    assertEquals("1", app.get(user, "/get?name=x"));
    logs.await("SM_BOOT_DEVELOPMENT");
  }

  @Test
  void disabledStarterHasNoReadinessEndpointButStillLogsUsersOut() throws Exception {
    site.properties.put("session-mesh.enabled", false);
    site.properties.put("session-mesh.user-attribute", "user");
    App app = site.start();
    Browser bob = new Browser();
    app.get(user, "/set?name=user&value=ada");
    app.get(bob, "/set?name=user&value=bob");
    assertEquals(404, user.get(app.url("/META-INF/session-mesh/ready")).status());
    MeshUsers users = app.bean(MeshUsers.class);
    assertEquals(List.of(user.id()), users.sessionsOf("ada").ids());
    assertEquals(1, users.logOut("ada").ended());
    assertEquals("no session", app.get(user, "/get?name=user"));
    assertTrue(users.end(bob.id()));
  }

  static class OwnMeshManager {
    @Bean
    TomcatContextCustomizer ownManager() throws Exception {
      MeshManager manager = new MeshManager();
      manager.setPort(Sidecar.shared(0).port);
      manager.setConnectTimeoutMs(Patience.MS);
      manager.setTimeoutMs(Patience.MS);
      return context -> context.setManager(manager);
    }
  }

  @Test
  void sessionsOfACustomMeshManagerStayReadableIfTheApplicationPropertyIsSet() throws Exception {
    site.start(OwnMeshManager.class).get(user, "/set?name=x&value=1");
    assertEquals("no session", site.start().get(user, "/get?name=x"));
    site.properties.put("session-mesh.application", "/");
    assertEquals("1", site.start().get(user, "/get?name=x"));
  }

  static class OtherManager {
    @Bean
    TomcatContextCustomizer otherManager() {
      Manager manager = new StandardManager() {};
      return context -> context.setManager(manager);
    }
  }

  @Test
  void logOutThrowsIfTheApplicationConfiguresAnotherManager() throws Exception {
    MeshUsers users = site.start(OtherManager.class).bean(MeshUsers.class);
    logs.await("SM_BOOT_OTHER_MANAGER");
    Exception error = assertThrows(IllegalStateException.class, () -> users.logOut("ada"));
    assertTrue(error.getMessage().contains("SM_BOOT_NO_USERS"));
  }

  @ParameterizedTest
  @CsvSource({",'',/", "' ',/shop,/shop", "demo,'',demo"})
  void refusesToStartWithoutANameAndGivesTheOneThatKeepsItsLogins(
      String name, String path, String formerName) throws Exception {
    site.properties.compute("spring.application.name", (key, random) -> name);
    site.properties.put("server.servlet.context-path", path);
    Exception error = assertThrows(Exception.class, site::start);
    String message = NestedExceptionUtils.getMostSpecificCause(error).getMessage();
    assertTrue(message.contains("`session-mesh.application=" + formerName + "`"), message);

    site.properties.put("session-mesh.application", formerName);
    assertEquals("ok", site.start().get(user, path + "/set?name=x&value=1"));
  }

  @Test
  void anotherProjectWithTheSameNameStartsOnlyWithTheApplicationProperty() throws Exception {
    site.start().get(user, "/set?name=x&value=1");
    Object name = site.properties.get("spring.application.name");
    String[] question = {
      "MESH.NAMESAKE", "tomcat:" + name + ":", "", "", "x.jsp", "y.jsp", "z.jsp"
    };
    Patience.until(
        "it has reported", () -> ((List<?>) Sidecar.shared(1).poll(question)).get(2) != null);
    assertEquals("1", site.start().get(user, "/get?name=x"));

    site.mainClass = StaffSite.class;
    assertThrows(Exception.class, site::start);
    assertTrue(logs.await("SM_TOMCAT_NAMESAKE").contains("Set `session-mesh.application`"));
    site.properties.put("session-mesh.application", name);
    site.start();
  }

  private static String sameSiteOf(App app) throws Exception {
    String cookie =
        URI
            .create(app.url("/set?name=x&value=1"))
            .toURL()
            .openConnection()
            .getHeaderFields()
            .get("Set-Cookie")
            .stream()
            .filter(each -> each.startsWith("JSESSIONID="))
            .findFirst()
            .orElseThrow();
    return cookie.contains("SameSite") ? cookie.split("SameSite=", 2)[1] : "absent";
  }

  @ParameterizedTest
  @CsvSource({"5m,,5,Lax", "600,strict,10,Strict", "-1,omitted,-1,absent", ",,45,absent"})
  void timeoutAndCookieOfSpringSessionCarryOver(
      String timeout, String ownSameSite, int minutes, String sameSite) throws Exception {
    site.properties.put("server.servlet.session.timeout", "45m");
    if (timeout != null) site.properties.put("spring.session.timeout", timeout);
    if (ownSameSite != null)
      site.properties.put("server.servlet.session.cookie.same-site", ownSameSite);
    App app = site.start();
    ServletContext context = app.bean(ServletContext.class);
    assertEquals(minutes + " " + sameSite, context.getSessionTimeout() + " " + sameSiteOf(app));
    Set<SessionTrackingMode> modes = context.getEffectiveSessionTrackingModes();
    assertEquals(timeout == null, modes.contains(SessionTrackingMode.URL));
  }

  static class OwnSameSite {
    @Bean
    CookieSameSiteSupplier sameSite() {
      return CookieSameSiteSupplier.ofNone();
    }
  }

  @Test
  void sameSiteFromABeanOutranksThatOfSpringSession() throws Exception {
    site.properties.put("spring.session.timeout", "5m");
    assertEquals("None", sameSiteOf(site.start(OwnSameSite.class)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void logOutIsUnconfirmedWithAnOwnLoginAndNoUserAttribute(boolean isEnabled) throws Exception {
    site.properties.put("session-mesh.enabled", isEnabled);
    App app = site.start();
    app.get(user, "/set?name=user&value=ada");
    assertEquals(false, app.bean(MeshUsers.class).logOut("ada").isConfirmed());
    assertTrue(logs.await("SM_TOMCAT_NO_USERS").contains("userAttribute"));
  }
}
