package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionBindingEvent;
import javax.servlet.http.HttpSessionBindingListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Task;
import sessionmesh.tomcat.AttributeException;

/** Values that stay on one Tomcat, and the listeners that hear of them there. */
@ExtendWith(Cleanup.class)
class LocalValuesTest {
  private static final List<String> HEARD = new CopyOnWriteArrayList<>();

  private final Site site = new Site(manager -> manager.setUnserializable("skip"));
  private final Browser user = new Browser();

  private interface Heard extends HttpSessionBindingListener {
    String name();

    @Override
    default void valueBound(HttpSessionBindingEvent event) {
      HEARD.add("+" + name());
    }

    @Override
    default void valueUnbound(HttpSessionBindingEvent event) {
      HEARD.add("-" + name());
    }
  }

  private record Local(String name) implements Heard {}

  private record Shared(String name) implements Heard, Serializable {}

  @BeforeEach
  void forget() {
    HEARD.clear();
  }

  @Test
  void unserializableValueStaysLocalUntilAnotherTomcatReplacesIt() throws Exception {
    Logs logs = new Logs();
    Server one = site.start();
    Server two = site.start();
    new Watcher(one);
    one.set(user, "x", new Local("a"));
    assertEquals(List.of("Local[name=a]", "null"), List.of(one.get(user, "x"), two.get(user, "x")));
    assertEquals(1, logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED").size());
    two.set(user, "x", "text");
    one.get(user, "other");
    assertEquals(List.of("+a", "-a"), HEARD);
    assertEquals("text", one.get(user, "x"));
    assertEquals(List.of("+a", "-a"), HEARD);
  }

  @Test
  void aBoundValueThatAnotherTomcatReplacesWithTextIsUnbound() throws Exception {
    Server one = site.start();
    one.set(user, "x", new Shared("a"));
    site.start().set(user, "x", "text");
    HEARD.clear();
    assertEquals("text", one.get(user, "x"));
    assertEquals(List.of("-a"), HEARD);
  }

  @Test
  void setAttributeThrowsForAnUnshareableValueWhenConfiguredToFail() throws Exception {
    Server server = site.start(manager -> manager.setUnserializable("fail"));
    Map<String, Object> values =
        Map.of(
            "SM_TOMCAT_NOT_SERIALIZABLE",
            new Local("a"),
            "SM_TOMCAT_NOT_ALLOWED",
            InetAddress.getLoopbackAddress());
    server.use(
        user,
        session ->
            values.forEach(
                (code, value) ->
                    assertTrue(
                        assertThrows(
                                AttributeException.class, () -> session.setAttribute("x", value))
                            .getMessage()
                            .contains(code))));
  }

  @ParameterizedTest
  @CsvSource({"<Manager/>, false", "<!-- <Manager/> -->, true"})
  void unserializableValueIsAcceptedByDefaultUnlessContextXmlDeclaresAManager(
      String xml, boolean isKept) throws Exception {
    Server server = new Site().prepare(manager -> {});
    server
        .add("")
        .setConfigFile(Files.writeString(server.base.resolve("context.xml"), xml).toUri().toURL());
    assertEquals(isKept ? 200 : 500, server.start().set(user, "x", new Local("a")).status());
  }

  @Test
  void reloadUnbindsOnlyUnsharedValues() throws Exception {
    Server server = site.start();
    server.set(user, "x", new Local("a"));
    server.set(user, "y", new Shared("b"));
    server.context("").reload();
    assertEquals(List.of("+a", "+b", "-a"), HEARD);
    assertEquals("null", server.get(user, "x"));
  }

  @Test
  void localSessionsMaxEvictsSessionsWithoutUnsharedValuesFirst() throws Exception {
    Logs logs = new Logs();
    Server server = site.start(manager -> manager.setLocalSessionsMax(3));
    new Watcher(server);
    server.set(user, "x", new Local("a"));
    Browser plain = new Browser();
    for (Browser each : List.of(plain, new Browser())) server.set(each, "x", "text");
    assertEquals(List.of(), logs.with("SM_TOMCAT_SESSIONS_MAX"));
    for (String each : List.of("b", "c")) server.set(new Browser(), "x", new Local(each));
    server.get(user, "x");
    server.set(new Browser(), "x", new Local("d"));
    assertEquals(List.of("+a", "+b", "+c", "-b", "+d"), HEARD);
    assertEquals("text", server.get(plain, "x"));
    assertEquals(List.of(), server.ended);
    assertEquals(1, logs.with("SM_TOMCAT_SESSIONS_MAX").size());
  }

  @Test
  void sessionCreatedOnASecondTomcatCanOnlyAddUnsharedValues() throws Exception {
    site.start().set(user, "cart", "tea");
    Server two = site.prepare(manager -> {});
    Set<String> names = new TreeSet<>();
    Server.onCreated(
        two.add(""),
        session -> {
          session.removeAttribute("cart");
          session.setAttribute("own", new Local("a"));
          session.setAttribute("seat", new Shared("b"));
          session.setMaxInactiveInterval(77);
          names.addAll(Collections.list(session.getAttributeNames()));
          session.invalidate();
        });
    new Watcher(two.start());
    assertEquals(
        List.of("tea", "Local[name=a]", "null"),
        List.of(two.get(user, "cart"), two.get(user, "own"), two.get(user, "seat")));
    assertEquals(Set.of("own", "seat"), names);
    assertEquals(List.of("+a", "+b", "-b"), HEARD);
    two.use(user, session -> assertEquals(1_800, session.getMaxInactiveInterval()));
  }

  @Test
  void unsharedValueSurvivesARemoteIdChangeWhileARequestUsesTheOldId() throws Exception {
    Server one = site.start();
    one.set(user, "x", new Local("a"));
    Gate gate = new Gate();
    Task<Browser.Page> slow =
        one.begin(
            user.copy(),
            "/",
            gate,
            (request, response) -> {
              request.getSession();
              gate.pass();
              return "ok";
            });
    site.start().serve(user, (request, response) -> request.changeSessionId());
    assertEquals("Local[name=a]", one.get(user, "x"));
    gate.open();
    slow.result();
    assertEquals(List.of("+a"), HEARD);
    one.use(user, HttpSession::invalidate);
    assertEquals(List.of("+a", "-a"), HEARD);
  }

  @Test
  void oversizedValueStaysLocalWhileOtherAttributesAreShared() throws Exception {
    Server one = site.start();
    one.set(user, "old", "text");
    one.use(
        user,
        session -> {
          session.removeAttribute("old");
          session.setAttribute("cart", "tea");
          session.setAttribute("scan", "x".repeat(9 << 20));
        });
    Server two = site.start();
    assertEquals(List.of("tea", "null"), List.of(two.get(user, "cart"), two.get(user, "scan")));
    one.use(user, session -> assertNotNull(session.getAttribute("scan")));
  }
}
