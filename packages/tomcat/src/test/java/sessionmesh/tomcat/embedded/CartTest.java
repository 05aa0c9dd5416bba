package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sessionmesh.kit.Patience.untilEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Gate;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Task;

/** The examples of the guide to collections that merge. */
@ExtendWith(Cleanup.class)
class CartTest {
  private static final String TESTS = "src/test/java/sessionmesh/tomcat/embedded/";
  private static final Cart.Item TEA = new Cart.Item("tea", 10);
  private static final Cart.Item JAM = new Cart.Item("jam", 100);

  private final Site site = new Site();
  private Browser user = new Browser();

  private String cartOn(Server server) throws Exception {
    Server.Code page =
        (request, response) -> {
          Cart cart = new ConvertingCart(request.getSession());
          return cart.quantityOf(TEA)
              + " tea, "
              + cart.quantityOf(JAM)
              + " jam, "
              + cart.totalCents();
        };
    return server.serve(user.copy(), page).toString();
  }

  /** Each word is a request: +tea, -jam, pay or look. */
  private void play(Server server, String steps) throws Exception {
    for (String step : steps.split(" ")) {
      Cart.Item item = step.endsWith("tea") ? TEA : JAM;
      server.use(
          user.copy(),
          session -> {
            Cart cart = new ConvertingCart(session);
            if (step.startsWith("+")) cart.add(item);
            if (step.startsWith("-")) cart.remove(item);
            if (step.equals("pay")) cart.checkOut(items -> {});
          });
    }
  }

  private static String textOf(String path) throws Exception {
    return Files.readString(Path.of(path)).replaceAll("\\s+", " ");
  }

  @Test
  void examplesInTheGuideMatchTheTestedCode() throws Exception {
    String guide = textOf("../../docs/guides/JAVA-COLLECTIONS.md");
    String tested = textOf(TESTS + "Cart.java") + textOf(TESTS + "ConvertingCart.java");
    for (String heading : List.of("Port the cart", "Keep the existing carts")) {
      String example = guide.split(heading + " ")[1].split("```(java)?")[1];
      assertTrue(tested.contains(example), example);
    }
  }

  @Test
  void partitionKeepsAdditionsAndBringsNoPaidItemBack() throws Exception {
    // The teas in an old cart, the steps before the cut and on each side, and the result.
    String[][] plays = {
      {"0", "look", "+tea +tea +tea", "+tea", "4 tea, 0 jam, 40"},
      {"0", "+tea", "-tea", "+jam", "0 tea, 1 jam, 100"},
      {"0", "+tea", "pay", "+tea", "1 tea, 0 jam, 10"},
      {"0", "+tea", "+tea pay", "+tea", "1 tea, 0 jam, 10"},
      {"0", "+tea +tea +tea", "-tea", "-tea", "2 tea, 0 jam, 20"},
      {"2", "look", "pay", "look +jam", "0 tea, 1 jam, 100"},
      {"2", "+jam", "pay", "-tea +tea", "1 tea, 0 jam, 10"},
      {"3", "look", "-tea", "+jam", "2 tea, 1 jam, 120"}
    };
    Pair pair = new Pair();
    Server near = site.start(manager -> manager.setPort(pair.near.port));
    Server far = site.start(manager -> manager.setPort(pair.far.port));
    List<Browser> users = Stream.generate(Browser::new).limit(plays.length).toList();
    for (int at = 0; at < plays.length; at++) {
      user = users.get(at);
      int oldTeas = Integer.parseInt(plays[at][0]);
      near.set(user, "cart", oldTeas == 0 ? null : new OldCart(TEA, oldTeas));
      play(near, plays[at][1]);
      untilEquals(cartOn(near), () -> cartOn(far));
    }
    pair.cut();
    for (int at = 0; at < plays.length; at++) {
      user = users.get(at);
      play(near, plays[at][2]);
      play(far, plays[at][3]);
    }
    pair.heal();
    for (int at = 0; at < plays.length; at++) {
      user = users.get(at);
      for (Server each : List.of(near, far)) untilEquals(plays[at][4], () -> cartOn(each));
    }
  }

  @Test
  void checkoutHidesAnOldCartFromThePreviousRelease() throws Exception {
    Server one = site.start();
    one.set(user, "cart", new OldCart(TEA, 2));
    play(one, "pay");
    assertEquals("null", one.get(user, "cart"));
  }

  @Test
  void checkoutKeepsWhatWasAddedDuringThePayment() throws Exception {
    Server one = site.start();
    one.use(user, session -> new Cart(session).add(JAM));
    Gate gate = new Gate();
    Server.Code checkout =
        (request, response) -> {
          new Cart(request.getSession()).checkOut(items -> gate.pass());
          return "ok";
        };
    Task<Browser.Page> slow = one.begin(user, "/", gate, checkout);
    play(one, "+jam +tea");
    gate.open();
    slow.result();
    assertEquals("1 tea, 1 jam, 110", cartOn(site.start()));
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
