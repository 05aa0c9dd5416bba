package sessionmesh.tomcat.internal.attribute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frameworks set each object again that a request has read. */
class SetAgainTest {
  private static final AttributeGroups GROUP = AttributeGroups.parse("cart,total");

  private final Map<String, byte[]> mesh = new HashMap<>();

  @ParameterizedTest(name = "explicitAttributes: {0}")
  @ValueSource(booleans = {false, true})
  void readersNeverUndoWhatAnotherServerSetsOrRemoves(boolean isExplicit) {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Copy copy = new Copy(mesh, isExplicit);
      List<Runnable> endings = new ArrayList<>();
      Object written = setElsewhere(cart("tea"));
      for (int step = 0; step < 20; step++) {
        int action = random.nextInt(6);
        if (action == 0) written = setElsewhere(step % 3 == 0 ? null : cart("item " + step));
        else if (action == 1) copy.load();
        else if (action < 4 || endings.isEmpty()) endings.add(read(copy, action == 2));
        else endings.remove(random.nextInt(endings.size())).run();
        assertEquals(written, saved(), "seed " + seed);
      }
    }
  }

  @ParameterizedTest(name = "explicitAttributes: {0}")
  @ValueSource(booleans = {false, true})
  void mutatedObjectWinsEvenIfAReaderHasSetANewerInstanceAgain(boolean isExplicit) {
    setElsewhere(cart("tea", "jam"));
    Copy copy = new Copy(mesh, isExplicit);
    Copy.Call slow = copy.begin();
    List<?> cart = (List<?>) slow.session.get("cart");
    cart.remove("tea");
    if (isExplicit) slow.session.put("cart", cart);
    setElsewhere(cart("milk"));
    read(copy, false).run();
    slow.end();
    assertEquals(cart("jam"), saved());
    assertSame(cart, copy.begin().session.get("cart"));
  }

  @Test
  void settingAnImmutableValueAgainOverwritesANewerRemoteValue() {
    setElsewhere("old");
    Copy copy = new Copy(mesh, false);
    Runnable ending = read(copy, false);
    setElsewhere("new");
    copy.load();
    ending.run();
    assertEquals("old", saved());
  }

  @Test
  void settingAnEqualValueInAGroupDoesNotUndoALaterWriteOnAnotherServer() {
    for (Object value : List.of("tea", cart("tea"))) {
      for (Object later : Arrays.asList(null, "jam")) {
        setElsewhere(value);
        Copy copy = new Copy(mesh, false, GROUP);
        Copy.Call slow = copy.begin();
        slow.session.put("cart", value);
        setElsewhere(later);
        copy.load();
        slow.send(slow.encode());
        slow.end();
        assertEquals(later, saved());
        assertEquals(later, copy.begin().session.get("cart"));
      }
    }
  }

  @Test
  void settingAnEqualValueOverwritesAnEarlierWriteThatIsLoadedAfterTheCall() {
    for (Object value : List.of("tea", cart("tea"))) {
      for (Object earlier : Arrays.asList(null, "jam")) {
        setElsewhere(value);
        Copy copy = new Copy(mesh, false);
        Copy.Call slow = copy.begin();
        setElsewhere(earlier);
        slow.session.put("cart", value);
        copy.load();
        slow.end();
        assertEquals(value, saved());
      }
    }
  }

  @Test
  void settingAnEqualValueBeforeAndAfterAnotherServersWriteOverwritesIt() {
    setElsewhere(cart("tea"));
    Copy copy = new Copy(mesh, false);
    Copy.Call slow = copy.begin();
    List<String> cart = cart("tea");
    slow.session.put("cart", cart);
    setElsewhere(null);
    copy.load();
    slow.session.put("cart", cart);
    slow.end();
    assertEquals(cart, saved());
  }

  @Test
  void rewrappingAValueInAGroupIsNoWriteEvenIfItSerializesDifferentlyAfterBeingRead() {
    // A HashMap writes its capacity, and does not restore it.
    Map<String, String> roomy = new HashMap<>(1024);
    roomy.put("item", "tea");
    setElsewhere(new ArrayList<>(List.of(roomy)));
    Copy.Call slow = new Copy(mesh, false, GROUP).begin();
    for (int pass = 0; pass < 2; pass++) {
      slow.session.put("cart", new ArrayList<>((List<?>) slow.session.get("cart")));
    }
    setElsewhere(null);
    slow.end();
    assertEquals(null, saved());
  }

  @ParameterizedTest(name = "together: {0}")
  @ValueSource(strings = {"", "cart,total"})
  void equalObjectIsSavedOnceItIsChangedAndAgainWhenItIsChangedBack(String together) {
    setElsewhere(cart("tea"));
    Copy copy = new Copy(mesh, false, AttributeGroups.parse(together));
    Copy.Call slow = copy.begin();
    List<String> cart = cart("tea");
    slow.session.put("cart", cart);
    setElsewhere(cart("milk"));
    copy.load();
    cart.add("jam");
    slow.send(slow.encode());
    assertEquals(cart("tea", "jam"), saved());
    setElsewhere(cart("milk"));
    copy.load();
    cart.remove("jam");
    slow.end();
    assertEquals(cart("tea"), saved());
  }

  @ParameterizedTest(name = "together: {0}")
  @ValueSource(strings = {"", "cart,total"})
  void settingTheOldValueWhileANewOneIsBeingSavedRestoresTheOldValue(String together) {
    setElsewhere("tea");
    Copy copy = new Copy(mesh, false, AttributeGroups.parse(together));
    Copy.Call first = copy.begin();
    Copy.Call second = copy.begin();
    first.session.put("cart", "jam");
    first.send(first.encode(), () -> second.session.put("cart", "tea"));
    second.end();
    assertEquals("tea", saved());
  }

  @Test
  void anObjectThatTheRequestHasRemovedCanBePutBack() {
    setElsewhere(cart("tea"));
    Copy.Call call = new Copy(mesh, false).begin();
    Object cart = call.session.get("cart");
    call.session.remove("cart");
    call.send(call.encode());
    call.session.put("cart", cart);
    call.end();
    assertEquals(cart, saved());
  }

  /** Begins a request that gets the cart. Returns its end, where it sets the cart again. */
  private static Runnable read(Copy copy, boolean isAsync) {
    Copy.Call call = copy.begin();
    Object cart = call.session.get("cart");
    return () -> {
      if (cart != null) (isAsync ? copy.onAnotherThread() : call.session).put("cart", cart);
      call.end();
    };
  }

  private Object setElsewhere(Object value) {
    Copy.Call call = new Copy(mesh, false).begin();
    call.session.put("cart", value);
    call.end();
    return value;
  }

  private Object saved() {
    return Copy.attributesIn(mesh).get("cart");
  }

  private static List<String> cart(String... items) {
    return new ArrayList<>(Arrays.asList(items));
  }
}
