package sessionmesh.collections;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The elements that one thread has found in a collection. Finding them reads all names of the
 * session, so a loop over {@code get} would be quadratic without it (benchmark {@code
 * collections}). A thread reuses its listing while two things stay the same:
 *
 * <ul>
 *   <li>The collection's stamp, which each addition and removal replaces.
 *   <li>The session's last access time, so that each request lists anew. The stamp alone would miss
 *       a merge with a server whose stamp has lost.
 * </ul>
 *
 * <p>It holds no values, because Tomcat saves a change in place only if the request has got the
 * attribute.
 */
final class Listing {
  private static final int COLLECTIONS_MAX = 64;
  private static final Comparator<Element> BY_AGE = Comparator.comparing(each -> each.keyName);

  /** The reference is weak, so that a pooled thread keeps no user's keys and no class loader. */
  private static final ThreadLocal<WeakReference<Map<String, Listing>>> BY_NAME =
      new ThreadLocal<>();

  /** In the order of their addition. */
  final List<Element> all = new ArrayList<>();

  private final long accessedAt;
  private Object stamp;

  /** Null until a map needs it. A key that two servers have added at once has two elements. */
  private Map<Object, List<Element>> byKey;

  Listing(List<String> names, Object stamp, long accessedAt) {
    this.stamp = stamp;
    this.accessedAt = accessedAt;
    // This puts the name of each value directly after that of its key.
    Collections.sort(names);
    for (int at = 1; at < names.size(); at++) {
      if (Element.isPair(names.get(at - 1), names.get(at)))
        all.add(new Element(names.get(at - 1), names.get(at)));
    }
  }

  /** Returns this thread's listing if it is still valid, or else null. */
  @SuppressWarnings("PMD.CompareObjectsWithEquals") // reason: another user's stamp may be equal
  static Listing find(String collection, Object stamp, long accessedAt) {
    Listing found = stamp == null ? null : ofThisThread().get(collection);
    return found != null && found.stamp == stamp && found.accessedAt == accessedAt ? found : null;
  }

  void remember(String collection) {
    Map<String, Listing> listings = ofThisThread();
    if (listings.size() >= COLLECTIONS_MAX) listings.clear();
    listings.put(collection, this);
  }

  private static Map<String, Listing> ofThisThread() {
    WeakReference<Map<String, Listing>> reference = BY_NAME.get();
    Map<String, Listing> listings = reference == null ? null : reference.get();
    if (listings == null) {
      listings = new HashMap<>();
      BY_NAME.set(new WeakReference<>(listings));
    }
    return listings;
  }

  Map<Object, List<Element>> byKey(Function<Element, Object> keyOf) {
    if (byKey != null) return byKey;
    Map<Object, List<Element>> groups = new LinkedHashMap<>();
    for (Element each : new ArrayList<>(all)) {
      Object key = keyOf.apply(each);
      if (key != null) groups.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(each);
    }
    byKey = groups;
    return groups;
  }

  /** Follows this thread's own addition, which a session listener may have listed already. */
  void onAdded(Element element, Object key, Object newStamp) {
    int at = Collections.binarySearch(all, element, BY_AGE);
    if (at < 0) {
      all.add(-at - 1, element);
      if (byKey != null) byKey.computeIfAbsent(key, absent -> new ArrayList<>(1)).add(element);
    }
    stamp = newStamp;
  }

  /** Follows this thread's own removal. */
  void onRemoved(Element element, Object key, Object newStamp) {
    int at = Collections.binarySearch(all, element, BY_AGE);
    if (at >= 0) {
      Element listed = all.remove(at);
      List<Element> group = byKey == null ? null : byKey.get(key);
      // The key is not found if it was changed in place, so group the elements again.
      if (group == null || !group.remove(listed)) byKey = null;
      else if (group.isEmpty()) byKey.remove(key);
    }
    stamp = newStamp;
  }
}
