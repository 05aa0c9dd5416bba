package sessionmesh.collections;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lists, sets and maps in an {@code HttpSession} whose concurrent changes merge.
 *
 * <pre>
 *   List&lt;Item&gt; cart = MeshCollections.list(session, "cart");
 *   cart.add(item);
 * </pre>
 *
 * <p>Each method returns a view that keeps its elements in attributes of the session. If two
 * servers change a collection at once, all additions and all removals are kept. A removal removes
 * only the elements that it has seen, and wins over a concurrent edit. Of two concurrent edits of
 * one element, the later one stays.
 *
 * <ul>
 *   <li>Use a collection for up to about 100 elements. They stay in the order of their addition,
 *       and cannot be null.
 *   <li>A new view is not empty: it shows what the session has under its name. Call {@code clear}
 *       to empty it.
 *   <li>Get the view in each request, and do not store it. Only a view of the session that Spring
 *       injects into a bean can be stored.
 *   <li>A view ends with its session. Copy the elements that you need after {@code invalidate}.
 *   <li>Each element is serialized separately. Keep an object in one collection only, and find it
 *       by its key or by {@code equals}.
 *   <li>Views are thread-safe. A call that reads and writes one element, such as {@code merge} or
 *       {@code remove}, is atomic on one server. An iterator misses later additions, and never
 *       throws {@code ConcurrentModificationException}.
 * </ul>
 *
 * <p>The views also work without session-mesh, on any implementation of {@code HttpSession}.
 */
public final class MeshCollections {
  private MeshCollections() {}

  /**
   * Returns a list that grows at its end. Elements can be removed or changed in place. Inserting,
   * replacing and sorting throw {@code UnsupportedOperationException}. Where a change needs {@code
   * setAttribute}, pass the changed element to {@code set}.
   *
   * @param <E> the type of the elements
   * @param session an {@code HttpSession} of {@code javax.servlet} or {@code jakarta.servlet}
   * @param name the name of the collection in its session, without {@code #}
   * @return a view of the list
   * @throws IllegalArgumentException if the session or the name is invalid
   */
  public static <E> List<E> list(Object session, String name) {
    return new SessionList<>(new Elements(session, name));
  }

  /**
   * Returns a set. An element that two servers add at once appears once.
   *
   * @param <E> the type of the elements, which needs {@code equals} and {@code hashCode}
   * @param session an {@code HttpSession} of {@code javax.servlet} or {@code jakarta.servlet}
   * @param name the name of the collection in its session, without {@code #}
   * @return a view of the set
   * @throws IllegalArgumentException if the session or the name is invalid
   */
  public static <E> Set<E> set(Object session, String name) {
    return new SessionSet<>(new SessionMap<>(new Elements(session, name)));
  }

  /**
   * Returns a map. If two servers put the same key at once, the later value stays. So concurrent
   * increments of a quantity do not add up; count the elements of a list instead.
   *
   * @param <K> the type of the keys, which needs {@code equals} and {@code hashCode}
   * @param <V> the type of the values
   * @param session an {@code HttpSession} of {@code javax.servlet} or {@code jakarta.servlet}
   * @param name the name of the collection in its session, without {@code #}
   * @return a view of the map
   * @throws IllegalArgumentException if the session or the name is invalid
   */
  public static <K, V> Map<K, V> map(Object session, String name) {
    return new SessionMap<>(new Elements(session, name));
  }
}
