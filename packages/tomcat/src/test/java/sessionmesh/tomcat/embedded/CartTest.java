package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import javax.servlet.http.HttpSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.collections.MeshCollections;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Task;

/** The examples of the guide to collections that merge. */
@ExtendWith(Cleanup.class)
class CartTest {
  private static final String TESTS = "src/test/java/sessionmesh/tomcat/embedded/";

  private final Site site = new Site();
  private final Browser user = new Browser();

  private String cartOn(Server server) throws Exception {
    Server.Code page =
        (request, response) -> {
          Cart cart = new Cart(request.getSession());
          return cart.lines().stream().map(line -> line.quantity() + " " + line.product()).toList()
              + " "
              + cart.totalCents();
        };
    return server.serve(user.copy(), page).toString();
  }

  @SuppressWarnings("PMD.UnnecessaryLocalBeforeReturn") // reason: the guide shows that line
  private static int addUp(HttpSession session, String product) {
    List<String> additions = MeshCollections.list(session, "additions");
    additions.add(product);
    int quantity = Collections.frequency(additions, product);
    return quantity;
  }

  private static String textOf(String path) throws Exception {
    return Files.readString(Path.of(path)).replaceAll("\\s+", " ");
  }

  @Test
  void examplesInTheGuideMatchTheTestedCode() throws Exception {
    String guide = textOf("../../docs/guides/JAVA-COLLECTIONS.md");
    String tested = textOf(TESTS + "Cart.java") + textOf(TESTS + "CartTest.java");
    for (String heading : List.of("Port the cart", "Quantities that add up")) {
      String example = guide.split(heading + " ")[1].split("```(java)?")[1];
      assertTrue(tested.contains(example), example);
    }
  }

  @Test
  void bothSidesOfAPartitionKeepTheirAdditionsRemovalsAndEdits() throws Exception {
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    for (String each : List.of("bread", "jam")) near.use(user, it -> new Cart(it).add(each, 100));
    untilEquals("[1 bread, 1 jam] 200", () -> cartOn(far));
    pair.cut();
    near.use(user.copy(), session -> new Cart(session).add("tea", 10));
    far.use(user.copy(), session -> new Cart(session).add("honey", 1));
    far.use(user.copy(), session -> new Cart(session).setQuantity("bread", 0));
    far.use(user.copy(), session -> new Cart(session).setQuantity("jam", 3));
    near.use(user.copy(), session -> new Cart(session).add("bread", 100));
    for (Server each : List.of(near, far)) each.use(user.copy(), session -> addUp(session, "tea"));
    pair.heal();
    for (Server each : List.of(near, far))
      untilEquals("[3 jam, 1 tea, 1 honey] 311", () -> cartOn(each));
    Server.Code third = (request, response) -> addUp(request.getSession(), "tea");
    Server.Code count =
        (request, response) -> MeshCollections.list(request.getSession(), "additions").size();
    untilEquals("2", () -> near.serve(user, count).toString());
    assertEquals("3", near.serve(user, third).toString());
  }

  @Test
  void checkoutKeepsWhatWasAddedDuringThePayment() throws Exception {
    Server one = site.start();
    for (String each : List.of("bread", "jam")) one.use(user, it -> new Cart(it).add(each, 100));
    Gate gate = new Gate();
    Server.Code checkout =
        (request, response) -> {
          new Cart(request.getSession()).checkOut(lines -> gate.pass());
          return "ok";
        };
    Task<Browser.Page> slow = one.begin(user, "/", gate, checkout);
    for (String each : List.of("jam", "tea")) one.use(user, it -> new Cart(it).add(each, 100));
    gate.open();
    slow.result();
    assertEquals("[1 jam, 1 tea] 200", cartOn(site.start()));
  }

  @Test
  void aCartInOneObjectLosesOneOfTwoOverlappingAdditions() throws Exception {
    Server one = site.start();
    Server two = site.start();
    Browser shopper = Carts.shopperOn(one);
    Gate gate = new Gate();
    Task<Browser.Page> slow = one.begin(shopper, "/", gate, Carts.addingUntil(gate));
    two.serve(shopper, Carts.adding("honey"));
    gate.open();
    slow.result();
    for (Server each : List.of(one, two)) untilEquals("[slow]", () -> each.get(shopper, "cart"));
  }
}
