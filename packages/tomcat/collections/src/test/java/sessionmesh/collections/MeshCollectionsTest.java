package sessionmesh.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpSession;

class MeshCollectionsTest {
  private final MockHttpSession session = new MockHttpSession();
  private final List<String> cart = MeshCollections.list(session, "cart");
  private final Map<String, Integer> amounts = MeshCollections.map(session, "amounts");

  private List<String> names() {
    return Collections.list(session.getAttributeNames());
  }

  private static void assertRefused(Class<? extends Exception> type, String id, Executable call) {
    String message = assertThrows(type, call).getMessage();
    assertTrue(message.endsWith("(SM_COLLECTION_" + id + ")"), message);
  }

  /** Stored sessions have these names, so later versions must read them too. */
  @Test
  void readsTheStoredFormat() {
    session.setAttribute("amounts#1a2b3c4d5e602-f", "tea");
    session.setAttribute("amounts#1a2b3c4d5e602-f#value", 3);
    session.setAttribute("amounts#1a2b3c4d5e601-ab", "jam");
    session.setAttribute("amounts#1a2b3c4d5e601-ab#value", 2);
    session.setAttribute("amounts#1a2b3c4d5e601-a", "tea");
    session.setAttribute("amounts#1a2b3c4d5e601-a#value", 1);
    session.setAttribute("amounts#mesh:stamp", 0x1a2b3c4d5e603L);
    assertEquals("{tea=3, jam=2}", amounts.toString());
  }

  /** Session beans store the views. */
  @Test
  void storedClassesKeepTheirFields() {
    assertEquals(
        "[[name, session, stampName], [session], [elements], [elements], [map]]",
        Stream.of(
                Elements.class,
                SessionAttributes.class,
                SessionList.class,
                SessionMap.class,
                SessionSet.class)
            .map(type -> Arrays.stream(ObjectStreamClass.lookup(type).getFields()))
            .map(fields -> fields.map(field -> field.getName()).toList())
            .toList()
            .toString());
  }

  @Test
  void lateEditOfARemovedElementStaysHiddenUntilClearRemovesIt() {
    cart.add("tea");
    String value = names().stream().filter(name -> name.endsWith("#value")).findAny().get();
    cart.remove("tea");
    session.setAttribute(value, "green tea");
    assertEquals(List.of(), cart);
    cart.clear();
    assertEquals(List.of("cart#mesh:stamp"), names());
  }

  @Test
  void additionFollowsOneFromAServerWhoseClockIsAhead() {
    long ahead = System.currentTimeMillis() + 60_000 << 8;
    session.setAttribute("cart#" + Long.toHexString(ahead) + "-1", true);
    session.setAttribute("cart#" + Long.toHexString(ahead) + "-1#value", "tea");
    session.setAttribute("cart#mesh:stamp", ahead);
    cart.add("honey");
    assertEquals(List.of("tea", "honey"), cart);
  }

  @Test
  void whatAListCannotDoNamesTheRemedyAndChangesNothing() {
    Collections.addAll(cart, "tea", "honey");
    Class<? extends Exception> unsupported = UnsupportedOperationException.class;
    assertRefused(unsupported, "SORT", () -> Collections.sort(cart));
    assertRefused(unsupported, "REPLACE", () -> Collections.swap(cart, 0, 1));
    assertRefused(unsupported, "REPLACE", () -> Collections.reverse(cart));
    assertRefused(unsupported, "REPLACE", () -> cart.replaceAll(String::trim));
    assertRefused(unsupported, "INSERT", () -> cart.add(0, "jam"));
    assertRefused(unsupported, "INSERT", () -> cart.addAll(0, List.of("jam")));
    assertRefused(NullPointerException.class, "NULL", () -> cart.addAll(Arrays.asList("a", null)));
    assertEquals(List.of("tea", "honey"), cart);
  }

  @Test
  void refusesWhatIsNoSessionOrNoName() {
    Class<? extends Exception> illegal = IllegalArgumentException.class;
    assertRefused(illegal, "SESSION", () -> MeshCollections.list(null, "cart"));
    assertRefused(illegal, "SESSION", () -> MeshCollections.set(new MockHttpServletRequest(), "a"));
    for (String name : Arrays.asList(null, "", "cart#1"))
      assertRefused(illegal, "NAME", () -> MeshCollections.map(session, name));
  }

  @Test
  void viewOfAnOrdinarySessionSaysWhyItCannotBeStored() {
    for (Object view : List.of(cart, amounts, MeshCollections.set(session, "seen"))) {
      assertRefused(
          NotSerializableException.class,
          "STORED",
          () -> new ObjectOutputStream(OutputStream.nullOutputStream()).writeObject(view));
    }
  }

  @Test
  void refusedKeyLeavesNothingBehind() {
    var picky =
        new MockHttpSession() {
          @Override
          public void setAttribute(String name, Object value) {
            if ("bad".equals(value)) throw new IllegalArgumentException();
            super.setAttribute(name, value);
          }
        };
    Set<String> set = MeshCollections.set(picky, "seen");
    assertThrows(IllegalArgumentException.class, () -> set.add("bad"));
    assertFalse(picky.getAttributeNames().hasMoreElements());
  }

  @Test
  void settingAChangedElementSetsItsAttribute() {
    List<String> written = new ArrayList<>();
    var watched =
        new MockHttpSession() {
          @Override
          public void setAttribute(String name, Object value) {
            written.add(value.toString());
            super.setAttribute(name, value);
          }
        };
    List<StringBuilder> lines = MeshCollections.list(watched, "lines");
    lines.add(new StringBuilder("tea"));
    written.clear();
    lines.set(0, lines.get(0).append("pot"));
    assertEquals(List.of("teapot"), written);
  }

  @Test
  void gsonWritesTheViewsAndThePartsOfAMap() {
    cart.add("jam");
    amounts.put("tea", 1);
    assertEquals(
        "[['jam'],{'tea':1},['tea'],[1]]".replace('\'', '"'),
        new Gson().toJson(List.of(cart, amounts, amounts.keySet(), amounts.values())));
  }

  @Test
  void keysStayOutOfNames() {
    amounts.put("tea", 1);
    assertFalse(names().toString().contains("tea"));
  }

  @Test
  void iteratorsSkipWhatIsRemovedMeanwhileButKeepWhatTheyPromised() {
    Collections.addAll(cart, "tea", "jam", "honey");
    cart.forEach(each -> amounts.put(each, 1));
    for (Collection<String> each : List.of(cart, amounts.keySet())) {
      Iterator<String> cursor = each.iterator();
      assertTrue(cursor.hasNext());
      each.removeAll(List.of("tea", "jam"));
      assertEquals("tea honey false", cursor.next() + " " + cursor.next() + " " + cursor.hasNext());
    }
  }

  @Test
  void bulkRemovalsThatReadTheListGiveTheResultOfAnArrayList() {
    List<Consumer<List<String>>> removals =
        List.of(
            list -> list.removeAll(list.subList(0, 2)),
            list -> list.retainAll(list.subList(2, 4)),
            list -> list.removeIf(each -> list.indexOf(each) < 2),
            list -> list.removeIf(each -> list.size() > 2),
            list -> list.removeIf(each -> Collections.frequency(list, each) > 1),
            list -> list.subList(1, 4).removeIf(each -> list.indexOf(each) == 1),
            list -> list.subList(1, 4).subList(1, 3).clear(),
            list ->
                assertThrows(
                    NumberFormatException.class,
                    () -> list.removeIf(each -> Long.parseLong(each) > 0)));
    for (Consumer<List<String>> each : removals) {
      List<String> plain = new ArrayList<>(List.of("1", "b", "c", "d", "e", "e"));
      cart.clear();
      cart.addAll(plain);
      each.accept(plain);
      each.accept(cart);
      assertEquals(plain, cart, "removal " + removals.indexOf(each));
    }
  }

  /** The other request always adds before it removes, so the list is never empty. */
  @Test
  void readsAtTheEndsDoNotFailBesideAWriter() throws InterruptedException {
    var shared =
        new MockHttpSession() {
          @Override
          public synchronized Object getAttribute(String name) {
            return super.getAttribute(name);
          }

          @Override
          public synchronized Enumeration<String> getAttributeNames() {
            return super.getAttributeNames();
          }

          @Override
          public synchronized void setAttribute(String name, Object value) {
            super.setAttribute(name, value);
          }

          @Override
          public synchronized void removeAttribute(String name) {
            super.removeAttribute(name);
          }
        };
    ElementList<String> list = (ElementList<String>) MeshCollections.<String>list(shared, "list");
    list.add("tea");
    Thread writer =
        new Thread(
            () -> {
              for (int left = 20_000; left > 0; left--) {
                list.add("tea");
                list.removeFirst();
              }
            });
    writer.start();
    while (writer.isAlive()) {
      assertEquals("tea tea tea", list.getFirst() + " " + list.get(0) + " " + list.getLast());
      assertEquals(-1, list.lastIndexOf("jam"));
      list.reversed().forEach(each -> assertEquals("tea", each));
    }
    writer.join();
  }

  @Test
  void methodsOfJava21UseTheRightEnd() {
    Collections.addAll(cart, "tea", "jam", "honey");
    ElementList<String> list = (ElementList<String>) cart;
    assertEquals(List.of("honey", "jam", "tea"), list.reversed());
    Assertions.assertSame(list, ((ElementList<String>) list.reversed()).reversed());
    assertEquals(List.of("tea", "honey"), List.of(list.getFirst(), list.getLast()));
    assertEquals(List.of("honey", "tea"), List.of(list.removeLast(), list.removeFirst()));
    assertEquals("jam", list.removeLast());
    assertThrows(NoSuchElementException.class, list::getLast);
  }

  @Test
  void entryDoesNotBringBackARemovedKey() {
    amounts.put("tea", 1);
    Map.Entry<String, Integer> entry = amounts.entrySet().iterator().next();
    amounts.remove("tea");
    entry.setValue(2);
    assertEquals(Map.of(), amounts);
  }

  @Test
  void mergeWaitsForAMergeThroughAnotherView() throws InterruptedException {
    Map<String, Integer> second = MeshCollections.map(session, "amounts");
    Thread other = new Thread(() -> second.merge("tea", 1, Integer::sum));
    amounts.put("tea", 1);
    amounts.merge(
        "tea",
        1,
        (before, more) -> {
          other.start();
          while (other.isAlive() && other.getState() != Thread.State.BLOCKED) Thread.yield();
          return before + more;
        });
    other.join();
    assertEquals(Map.of("tea", 3), amounts);
  }

  @Test
  void acceptsASessionOfJavax() {
    Object older =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {javax.servlet.http.HttpSession.class},
            (proxy, method, arguments) ->
                MockHttpSession.class
                    .getMethod(method.getName(), method.getParameterTypes())
                    .invoke(session, arguments));
    MeshCollections.list(older, "cart").add("tea");
    assertEquals(List.of("tea"), cart);
  }
}
