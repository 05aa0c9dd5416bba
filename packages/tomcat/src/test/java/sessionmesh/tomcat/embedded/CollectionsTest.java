package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.servlet.http.HttpSession;
import org.apache.catalina.session.StandardManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sessionmesh.collections.MeshCollections;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Task;

/** {@code MeshCollections} with the Manager's options and reports, on each release of Tomcat. */
@ExtendWith(Cleanup.class)
class CollectionsTest {
  private record Holder(Object content) implements Serializable {}

  private static class Counted implements Serializable {
    int count;
  }

  private static final class Line extends Counted {
    Object part;

    @Override
    public String toString() {
      return count + " " + part;
    }
  }

  private final Browser user = new Browser();
  private final Logs logs = new Logs();

  private static List<Object> cartOf(HttpSession session) {
    return MeshCollections.list(session, "cart");
  }

  private String cartOn(Server server) throws Exception {
    return server.serve(user, (request, response) -> cartOf(request.getSession())).toString();
  }

  @Test
  void worksOnTomcatsOwnManagerThroughALogin() throws Exception {
    Server plain = new Site().prepare(manager -> {});
    plain.add("").setManager(new StandardManager());
    plain.start().use(user, session -> cartOf(session).addAll(List.of("tea", "jam")));
    plain.serve(user, (request, response) -> request.changeSessionId());
    plain.use(user, session -> cartOf(session).remove("tea"));
    assertEquals("[jam]", cartOn(plain));
  }

  /** One thread serves all requests of the first Tomcat, and its stamp wins the merge. */
  @Test
  void overlappingRequestsMergeOnAThreadThatHasListedTheCartBefore() throws Exception {
    Site site = new Site(manager -> manager.setHandOverMs(0));
    Server one = site.prepare(manager -> {});
    one.tomcat.getConnector().setProperty("minSpareThreads", "1");
    one.tomcat.getConnector().setProperty("maxThreads", "1");
    one.add("");
    one.start().use(user, session -> cartOf(session).add(new StringBuilder("bread")));
    Server two = site.start();
    Gate gate = new Gate();
    Server.Code editing =
        (request, response) -> {
          List<Object> cart = cartOf(request.getSession());
          ((StringBuilder) cart.get(0)).append("s");
          cart.add("tea");
          gate.pass();
          return cart.size();
        };
    Task<Browser.Page> slow = one.begin(user, "/", gate, editing);
    two.use(user, session -> cartOf(session).clear());
    two.use(user, session -> cartOf(session).add("honey"));
    gate.open();
    slow.result();
    assertEquals("[tea, honey]", cartOn(one));
    untilEquals("[tea, honey]", () -> cartOn(two));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "user|cart ;                       ; true",
        "cart#.*   ;                       ; true",
        "          ; java\\.util\\.ArrayList ; true",
        "cart      ; java\\.lang\\.String    ; true",
        "user      ;                       ; false",
        "(?!cart$).* ;                     ; false"
      })
  void filtersShareACollectionWholeOrWarnOnce(String names, String classes, boolean isShared)
      throws Exception {
    Site site =
        new Site(
            manager -> {
              manager.setSessionAttributeNameFilter(names);
              manager.setSessionAttributeValueClassNameFilter(classes);
            });
    Server one = site.start();
    one.use(user, session -> cartOf(session).addAll(List.of(new StringBuilder("tea"), 2)));
    assertEquals("[tea, 2]", cartOn(one));
    assertEquals(isShared ? "[tea, 2]" : "[]", cartOn(site.start()));
    assertEquals(isShared ? 0 : 1, logs.with("collection \"cart\" stays on this server").size());
  }

  @Test
  void filtersStillKeepOtherAttributesLocalWithoutAWarning() throws Exception {
    Site site = new Site(manager -> manager.setSessionAttributeNameFilter("cart"));
    site.start().set(user, "cart#1", "tea");
    assertEquals("null", site.start().get(user, "cart#1"));
    assertEquals(List.of(), logs.with("SM_TOMCAT_COLLECTION_FILTERED"));
  }

  /** After a request has only read a plain element, later ones compare just its fields. */
  @Test
  void everyChangeInPlaceIsSavedAfterRequestsThatOnlyRead() throws Exception {
    Site site = new Site();
    Server one = site.start();
    Server two = site.start();
    one.use(user, session -> cartOf(session).add(new Line()));
    List<Consumer<Line>> changes =
        List.of(
            line -> line.count++,
            line -> line.count--,
            line -> line.part = new Line(),
            line -> ((Line) line.part).count++,
            line -> ((Line) line.part).part = "tea",
            line -> line.part = new StringBuilder("tea"),
            line -> ((StringBuilder) line.part).append("pot"),
            line -> line.part = null);
    Line expected = new Line();
    for (Consumer<Line> change : changes) {
      for (int reads = 0; reads < 2; reads++) cartOn(one);
      one.use(user, session -> change.accept((Line) cartOf(session).get(0)));
      change.accept(expected);
      assertEquals("[" + expected + "]", cartOn(two));
    }
  }

  @Test
  void withExplicitAttributesSetAndPutSaveAnEdit() throws Exception {
    Site site = new Site(manager -> manager.setExplicitAttributes("*"));
    Server one = site.start();
    one.use(user, session -> cartOf(session).add(new StringBuilder("tea")));
    one.use(user, it -> cartOf(it).set(0, ((StringBuilder) cartOf(it).get(0)).append("pot")));
    assertEquals("[teapot]", cartOn(site.start()));
  }

  @Test
  void unserializableElementsAreReportedOnceUnderTheCollectionsName() throws Exception {
    Server one = new Site(manager -> manager.setUnserializable("skip")).start();
    for (int count = 0; count < 3; count++)
      one.use(user, session -> cartOf(session).add(new Holder(new Object())));
    List<String> warnings = logs.with("SM_TOMCAT_ATTRIBUTE_SKIPPED");
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("Attribute \"cart\" of"), warnings.get(0));
  }

  @ParameterizedTest
  @CsvSource({"skip, 200", "fail, 500"})
  void storedViewIsReportedAtTheFirstSave(String unserializable, int status) throws Exception {
    Site site =
        new Site(
            manager -> {
              manager.setAllow("sessionmesh");
              manager.setUnserializable(unserializable);
            });
    Server one = site.start();
    one.set(user, "other", new Holder(new ArrayList<>()));
    assertEquals(List.of(), logs.with("SM_TOMCAT_VIEW_STORED"));
    Server.Use storing =
        session -> {
          Map<String, String> view = MeshCollections.map(session, "cart");
          session.setAttribute("bean", new Holder(view));
        };
    Browser.Page page = one.use(user, storing);
    assertEquals(status, page.status());
    String report = page.text() + logs.with("SM_TOMCAT_VIEW_STORED");
    assertTrue(report.contains("holds a view from MeshCollections"), report);
    assertFalse(report.contains("SM_TOMCAT_ATTRIBUTE"), report);
  }

  @Test
  void backgroundThreadChangesACollectionOutsideOfRequests() throws Exception {
    Site site = new Site();
    Server one = site.start();
    List<HttpSession> kept = new ArrayList<>();
    one.use(user, session -> kept.add(session));
    cartOf(kept.get(0)).addAll(List.of("tea", "jam"));
    Server two = site.start();
    untilEquals("[tea, jam]", () -> cartOn(two));
    two.use(user, session -> cartOf(session).remove("tea"));
    untilEquals(List.of("jam"), () -> new ArrayList<>(cartOf(kept.get(0))));
  }
}
