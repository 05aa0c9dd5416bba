package sessionmesh.tomcat.internal.attribute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.servlet.http.HttpSessionBindingListener;
import org.junit.jupiter.api.Test;

/** Each valueBound on a Tomcat gets one valueUnbound there. */
class BindingTrackerTest {
  private final List<String> heard = new ArrayList<>();
  private final SessionContent content = new SessionContent();
  private final BindingTracker bindings = bindingsOf(content);

  private record Seat(int number) implements HttpSessionBindingListener {}

  @Test
  void discardedListenerValueIsUnboundAtOnceIfTheStoredValueIsAlreadyBound() {
    bindings.onSetInOverlay("x", new Seat(1));
    bindings.onDecoded("x", new Seat(2));
    bindings.onSetInOverlay("x", new Seat(3));
    bindings.unbindAll();
    bindings.unbindAll();
    assertEquals(List.of("-3", "-2"), heard);
  }

  @Test
  void replacingReturnsTheBoundValueEvenIfTheCallerNeverReadIt() {
    bindings.onSet("x", new Seat(1));
    assertEquals(new Seat(1), bindings.onReplaced("x", null, "text", true));
  }

  @Test
  void takeOverTransfersOnlyTheValuesThatWereBoundBeforeIt() {
    bindings.onSet("x", new Seat(1));
    BindingTracker successor = bindingsOf(new SessionContent());
    successor.takeOver(bindings);
    bindings.onDecoded("y", new Seat(2));
    bindings.onSet("z", new Seat(3));
    successor.unbindIfDelegated();
    bindings.unbindIfDelegated();
    assertEquals(List.of("-3"), heard);
    successor.reconcile();
    assertEquals(List.of("-3", "-1"), heard);
  }

  @Test
  void bindAllBindsPresentValuesAndUnbindsMissingOnes() {
    bindings.markDelegated();
    content.set("x", new Seat(1), null);
    bindings.onSet("lost", new Seat(2));
    bindings.bindAll();
    assertEquals(List.of("+1", "-2"), heard);
  }

  @Test
  void aLocalValueThatIsReplacedElsewhereIsUnboundOnce() {
    content.addLocal("x", new Seat(1));
    bindings.onSet("x", new Seat(1));
    content.applyLoadedFields(Map.of("a:x", new byte[1]));
    bindings.reconcile();
    bindings.reconcile();
    bindings.unbindAll();
    assertEquals(List.of("-1"), heard);
  }

  @Test
  void nestedListenerCallDoesNotChangeTheOuterListenersTemporaryAttributes() {
    AttributeMap map = new AttributeMap(content, null, bindings, () -> null);
    map.runWithOverlay(
        new HashMap<>(),
        () -> {
          map.put("x", "outer");
          map.runWithOverlay(new HashMap<>(), () -> map.put("x", "inner"));
          heard.add((String) map.get("x"));
        });
    assertEquals(List.of("outer"), heard);
    assertFalse(map.hasOverlay() || map.containsKey("x"));
  }

  private BindingTracker bindingsOf(SessionContent own) {
    return new BindingTracker(
        own,
        () -> true,
        () -> true,
        (name, value) -> heard.add("+" + ((Seat) value).number),
        (name, value) -> heard.add("-" + ((Seat) value).number));
  }
}
