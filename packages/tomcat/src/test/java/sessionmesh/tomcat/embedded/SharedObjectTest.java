package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.collections.MeshCollections;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;

/** The warning about one object that two attributes refer to. */
@ExtendWith(Cleanup.class)
class SharedObjectTest {
  private static final AtomicInteger REPLACEMENTS = new AtomicInteger();

  private final Browser user = new Browser();
  private final Logs logs = new Logs();
  private final List<String> facts = Collections.synchronizedList(new ArrayList<>());
  private Server server;

  static class Bean implements Serializable {
    private static final long serialVersionUID = 1L;
    int count;
    Object other;
  }

  static final class Counted extends Bean {
    private static final long serialVersionUID = 1L;

    private Object writeReplace() {
      REPLACEMENTS.incrementAndGet();
      return this;
    }
  }

  @BeforeEach
  void start() throws Exception {
    Link link = Link.to(Sidecar.shared(0).port);
    link.beforeChunk(
        chunk -> {
          if (chunk.contains("MESH.FACTS")) facts.add(chunk);
        });
    server = new Site().start(Site.behind(link, "fail"));
    for (String name : List.of("user", "cart")) server.set(user, name, new Bean());
  }

  private static Bean bean(HttpSession session, String name) {
    return (Bean) session.getAttribute(name);
  }

  private void link() throws Exception {
    server.use(user, session -> bean(session, "cart").other = bean(session, "user"));
  }

  private void change(String name) throws Exception {
    server.use(user, session -> bean(session, name).count++);
  }

  private List<String> warned() {
    return logs.with("SM_TOMCAT_SHARED_OBJECT").stream()
        .map(line -> line.replaceAll("(?s).*?\"(.*?)\".*?\"(.*?)\".*", "$1 in $2"))
        .toList();
  }

  @Test
  void changeOfAnObjectThatAnotherAttributeHoldsIsReportedOnce() throws Exception {
    link();
    change("cart");
    server.get(user, "user");
    assertEquals(List.of(), warned());
    change("user");
    change("user");
    assertEquals(List.of("user in cart"), warned());
    Patience.until("it is reported", () -> facts.toString().contains("user\tcart"));
  }

  @Test
  void changeThroughTheHolderIsReported() throws Exception {
    link();
    server.use(user, session -> ((Bean) bean(session, "cart").other).count++);
    assertEquals(List.of("user in cart"), warned());
  }

  @Test
  void elementOfAnUnchangedListThatBecomesAnAttributeIsReported() throws Exception {
    server.set(user, "orders", new ArrayList<>(List.of(new Bean())));
    server.use(
        user, it -> it.setAttribute("current", ((List<?>) it.getAttribute("orders")).get(0)));
    change("current");
    assertEquals(List.of("current in orders"), warned());
  }

  @Test
  void sameObjectUnderTwoNamesAndInACollectionIsReported() throws Exception {
    server.use(user, session -> session.setAttribute("owner", bean(session, "user")));
    server.use(user, it -> MeshCollections.list(it, "carts").add(bean(it, "cart")));
    change("user");
    change("cart");
    assertEquals(List.of("user in owner", "cart in carts"), warned());
  }

  @Test
  void objectThatJavaReplacesInTheStreamIsReported() throws Exception {
    List<String> names = Collections.synchronizedList(new ArrayList<>());
    server.use(
        user,
        session -> {
          session.setAttribute("names", names);
          bean(session, "cart").other = names;
        });
    server.use(
        user, session -> assertTrue(session.getAttribute("names") == names && names.add("a")));
    assertEquals(List.of("names in cart"), warned());
  }

  @Test
  void holderThatHasLetGoOrIsRemovedIsNotReported() throws Exception {
    link();
    server.use(user, session -> bean(session, "cart").other = null);
    change("user");
    link();
    server.use(user, session -> session.removeAttribute("cart"));
    change("user");
    assertEquals(List.of(), warned());
  }

  @Test
  void constantInTwoAttributesIsNotReported() throws Exception {
    Bean constant = new Bean();
    server.use(
        user,
        session -> {
          session.setAttribute("settings", constant);
          bean(session, "user").other = constant;
          bean(session, "cart").other = constant;
        });
    server.use(user, session -> bean(session, "user").count += bean(session, "settings").count + 1);
    change("cart");
    assertEquals(List.of(), warned());
  }

  @Test
  void pageThatOnlyReadsLooksForNoObject() throws Exception {
    server.set(user, "counted", new Counted());
    Server.Use readOne = session -> session.setAttribute("counted", bean(session, "counted"));
    REPLACEMENTS.set(0);
    server.use(user, readOne);
    int alone = REPLACEMENTS.getAndSet(0);
    server.use(
        user,
        session -> {
          readOne.of(session);
          session.setAttribute("cart", bean(session, "cart"));
        });
    assertEquals(alone, REPLACEMENTS.get());
  }
}
