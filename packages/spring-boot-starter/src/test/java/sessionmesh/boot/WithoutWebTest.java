package sessionmesh.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.oauth2.client.oidc.session.OidcSessionRegistry;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.MeshUsers;

/** A batch job gets the beans that its code injects, but no answer that sounds like a success. */
@ExtendWith(Cleanup.class)
class WithoutWebTest {
  private static final String WARNING = "SM_BOOT_NO_WEB";
  private static final List<Class<?>> BEANS =
      List.of(MeshUsers.class, SessionRegistry.class, OidcSessionRegistry.class);

  private final Logs logs = new Logs();

  @Test
  void meshUsersReportsUnconfirmedResultsAndWarnsOnceInANonWebApplication() {
    MeshUsers users = start(WebApplicationType.NONE, null).getBean(MeshUsers.class);
    assertEquals(List.of(), logs.with("[session-mesh]"));
    assertFalse(users.logOut("ada").isConfirmed());
    assertFalse(users.sessionsOf("ada").isComplete());
    assertFalse(users.end("id"));
    assertEquals(1, logs.with(WARNING).size());
  }

  @Test
  void sessionRegistryWarnsInANonWebApplication() {
    start(WebApplicationType.NONE, null)
        .getBean(SessionRegistry.class)
        .getAllSessions("ada", false);
    assertEquals(1, logs.with(WARNING).size());
  }

  @Test
  void aWebApplicationDoesNotUseTheBeansOfAParentWithoutWeb() throws Exception {
    ConfigurableApplicationContext parent = start(WebApplicationType.NONE, null);
    ConfigurableApplicationContext child = start(WebApplicationType.SERVLET, parent);
    for (Class<?> each : BEANS) assertNotSame(parent.getBean(each), child.getBean(each));
  }

  @Test
  void nonWebChildContextUsesTheBeansOfItsWebParent() throws Exception {
    ConfigurableApplicationContext parent = new App.Site().start().beans();
    ConfigurableApplicationContext child = start(WebApplicationType.NONE, parent);
    for (Class<?> each : BEANS) assertSame(parent.getBean(each), child.getBean(each));
  }

  private static ConfigurableApplicationContext start(
      WebApplicationType type, ConfigurableApplicationContext parent) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(App.Pages.class)
            .web(type)
            .properties(new App.Site().properties);
    if (parent != null) builder.parent(parent);
    return Cleanup.whenOver(
        builder.run("--session-mesh.enabled=" + (type == WebApplicationType.NONE)));
  }
}
