package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Task;

/** The guide's recipe for a collection that merges, beside a cart in one object. */
@ExtendWith(Cleanup.class)
class CartTest {
  private record Item(String name) implements Serializable {}

  private final Site site = new Site();
  private final Browser user = new Browser();

  static void add(HttpSession session, Item item) {
    session.setAttribute("cart:" + System.currentTimeMillis() + ":" + UUID.randomUUID(), item);
  }

  static Map<String, Item> items(HttpSession session) {
    Map<String, Item> items = new TreeMap<>();
    for (String name : Collections.list(session.getAttributeNames())) {
      Object item = name.startsWith("cart:") ? session.getAttribute(name) : null;
      if (item != null) items.put(name, (Item) item);
    }
    return items;
  }

  private static void remove(HttpSession session, String name) {
    items(session).entrySet().stream()
        .filter(each -> each.getValue().name.equals(name))
        .forEach(each -> session.removeAttribute(each.getKey()));
  }

  private String cartOn(Server server) throws Exception {
    Server.Code names =
        (request, response) ->
            items(request.getSession()).values().stream().map(Item::name).sorted().toList();
    return server.serve(user.copy(), names).toString();
  }

  /** Each request has made its change before either saves. */
  private void overlap(Server one, Server.Use first, Server two, Server.Use second)
      throws Exception {
    Gate gate = new Gate();
    Server.Code waiting =
        (request, response) -> {
          first.of(request.getSession());
          gate.pass();
          return "ok";
        };
    Task<Browser.Page> slow = one.begin(user, "/", gate, waiting);
    two.use(user, second);
    gate.open();
    slow.result();
  }

  @Test
  void cartExampleInTheGuideMatchesTheTestedCode() throws Exception {
    String guide = Files.readString(Path.of("../../docs/guides/TOMCAT-APPLICATION.md"));
    String recipe = guide.split("# A collection that merges")[1].split("```(java)?")[1];
    String own =
        Files.readString(Path.of("src/test/java/sessionmesh/tomcat/embedded/CartTest.java"));
    assertTrue(own.replaceAll("\\s+", " ").contains(recipe.replaceAll("\\s+", " ")), recipe);
  }

  @Test
  void overlappingRequestsKeepEachAdditionAndRemoval() throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.use(user, session -> add(session, new Item("bread")));
    Server.Use swap =
        session -> {
          remove(session, "bread");
          add(session, new Item("honey"));
        };
    overlap(one, session -> add(session, new Item("tea")), two, swap);
    for (Server each : List.of(one, two)) untilEquals("[honey, tea]", () -> cartOn(each));
  }

  @Test
  void bothSidesOfAPartitionKeepTheirAdditionsAndRemovals() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    near.use(user, session -> add(session, new Item("bread")));
    pair.cut();
    near.use(user.copy(), session -> add(session, new Item("tea")));
    far.use(user.copy(), session -> add(session, new Item("honey")));
    far.use(user.copy(), session -> remove(session, "bread"));
    assertEquals("[bread, tea] [honey]", cartOn(near) + " " + cartOn(far));
    pair.heal();
    for (Server each : List.of(near, far)) untilEquals("[honey, tea]", () -> cartOn(each));
  }

  @Test
  void aCartInOneObjectLosesOneOfTwoOverlappingAdditions() throws Exception {
    Server one = site.start();
    Server two = site.start();
    one.set(user, "cart", new ArrayList<String>());
    overlap(
        one, session -> listIn(session).add("tea"), two, session -> listIn(session).add("honey"));
    for (Server each : List.of(one, two)) untilEquals("[tea]", () -> each.get(user, "cart"));
  }

  @SuppressWarnings("unchecked")
  private static List<String> listIn(HttpSession session) {
    return (List<String>) session.getAttribute("cart");
  }
}
