package sessionmesh.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpSession;

/** When a thread may reuse its listing of a collection, and when it must not. */
class ListingTest {
  private static final int SIZE = 100;

  /** An operation needs a few calls, and a listing as many as there are attributes. */
  private static final int CALLS_PER_ELEMENT_MAX = 40;

  private static final class CountingSession extends MockHttpSession {
    int calls;
    long accessedAt;

    @Override
    public Object getAttribute(String name) {
      calls++;
      return super.getAttribute(name);
    }

    @Override
    public Enumeration<String> getAttributeNames() {
      calls += 2 * SIZE;
      return super.getAttributeNames();
    }

    @Override
    public long getLastAccessedTime() {
      return accessedAt;
    }
  }

  private final CountingSession session = new CountingSession();

  private List<Integer> list() {
    return MeshCollections.list(session, "list");
  }

  private Map<Integer, Integer> map() {
    return MeshCollections.map(session, "map");
  }

  private Set<Integer> set() {
    return MeshCollections.set(session, "set");
  }

  private void assertLinear(IntConsumer step) {
    session.calls = 0;
    for (int at = 0; at < SIZE; at++) step.accept(at);
    assertTrue(session.calls < SIZE * CALLS_PER_ELEMENT_MAX, session.calls + " calls");
  }

  @Test
  void loopsOverAListAreLinearEvenWithANewViewForEachCall() {
    assertLinear(at -> list().add(list().size()));
    assertLinear(at -> assertEquals(at + SIZE, list().get(at) + list().size()));
    assertLinear(at -> list().set(at, list().get(at)));
    assertLinear(at -> assertEquals(at, list().remove(0)));
  }

  @Test
  void loopsOverAMapAndASetAreLinear() {
    assertLinear(at -> map().put(at, at));
    assertLinear(at -> assertEquals(at + 1, map().merge(at, 1, Integer::sum)));
    assertLinear(at -> assertTrue(set().add(at) && set().contains(at) && map().containsKey(at)));
    assertLinear(at -> assertTrue(set().remove(at) && map().keySet().remove(at)));
  }

  @Test
  void seesEachChangeOfAnotherThreadAtOnce() {
    list().add(1);
    List<Runnable> changes =
        List.of(() -> list().add(2), () -> list().remove(0), () -> list().clear());
    List<Integer> sizes = new ArrayList<>(List.of(list().size()));
    for (Runnable each : changes) {
      CompletableFuture.runAsync(each).join();
      sizes.add(list().size());
    }
    assertEquals(List.of(1, 2, 1, 0), sizes);
  }

  @Test
  void ownChangeDoesNotHideAnEarlierOneOfAnotherThread() {
    list().add(1);
    assertEquals(List.of(1), list());
    CompletableFuture.runAsync(() -> list().add(2)).join();
    list().add(3);
    assertEquals(List.of(1, 2, 3), list());
  }

  @Test
  void nextRequestSeesAMergeThatKeptTheStamp() {
    list().add(2);
    assertEquals(List.of(2), list());
    session.setAttribute("list#1000000000000-1", true);
    session.setAttribute("list#1000000000000-1#value", 1);
    session.accessedAt++;
    assertEquals(List.of(1, 2), list());
  }

  @Test
  void putAddsAKeyThatAMergeHasRemovedDuringTheRequest() {
    map().put(1, 5);
    for (String name : Collections.list(session.getAttributeNames())) {
      if (!name.endsWith("stamp")) session.removeAttribute(name);
    }
    assertEquals(1, map().merge(1, 1, Integer::sum));
    session.accessedAt++;
    assertEquals(Map.of(1, 1), map());
  }

  @Test
  void anotherUsersCollectionWithAnEqualStampIsListedAnew() {
    CountingSession other = new CountingSession();
    list().add(1);
    other.setAttribute("list#mesh:stamp", (long) session.getAttribute("list#mesh:stamp") + 0);
    assertEquals(1, list().size());
    assertEquals(0, MeshCollections.list(other, "list").size());
  }

  @Test
  void setForgetsAMemberThatWasChangedBeforeItsRemoval() {
    Set<List<String>> set = MeshCollections.set(session, "set");
    set.add(new ArrayList<>());
    set.removeIf(each -> each.add("changed"));
    assertEquals(0, set.size());
  }
}
