package sessionmesh.collections;

import java.io.Serializable;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A map of {@link Elements}. A key that two servers have added at once has two elements: the first
 * gives its place, and the last its value.
 */
final class SessionMap<K, V> extends AbstractMap<K, V> implements Serializable {
  private static final long serialVersionUID = 1L;

  private final Elements elements;

  SessionMap(Elements elements) {
    this.elements = elements;
  }

  @Override
  public int size() {
    return byKey().size();
  }

  @Override
  public boolean containsKey(Object key) {
    return byKey().containsKey(key);
  }

  @Override
  public V get(Object key) {
    return valueOf(elementsOf(key));
  }

  /** Java's own asks twice, and returns null for a key that another request has just added. */
  @Override
  public V getOrDefault(Object key, V fallback) {
    V value = get(key);
    return value == null ? fallback : value;
  }

  /** Keeps the key's first element, so that two concurrent calls write the same attribute (M2). */
  @Override
  public V put(K key, V value) {
    return elements.atomically(
        () -> {
          List<Element> found = elementsOf(key);
          V before = valueOf(found);
          // A merge may have removed a listed element, and a value in it would be lost.
          while (!found.isEmpty() && elements.valueOf(found.get(0)) == null)
            elements.remove(found.remove(0));
          if (found.isEmpty()) elements.add(key, value);
          else elements.setValue(found.remove(0), value);
          found.forEach(elements::remove);
          return before;
        });
  }

  @Override
  public V remove(Object key) {
    return elements.atomically(
        () -> {
          List<Element> found = elementsOf(key);
          V before = valueOf(found);
          found.forEach(elements::remove);
          return before;
        });
  }

  @Override
  public boolean remove(Object key, Object value) {
    return elements.atomically(() -> super.remove(key, value));
  }

  @Override
  public V putIfAbsent(K key, V value) {
    return elements.atomically(() -> super.putIfAbsent(key, value));
  }

  @Override
  public V replace(K key, V value) {
    return elements.atomically(() -> super.replace(key, value));
  }

  @Override
  public boolean replace(K key, V before, V value) {
    return elements.atomically(() -> super.replace(key, before, value));
  }

  @Override
  public V computeIfAbsent(K key, Function<? super K, ? extends V> rule) {
    return elements.atomically(() -> super.computeIfAbsent(key, rule));
  }

  @Override
  public V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> rule) {
    return elements.atomically(() -> super.computeIfPresent(key, rule));
  }

  @Override
  public V compute(K key, BiFunction<? super K, ? super V, ? extends V> rule) {
    return elements.atomically(() -> super.compute(key, rule));
  }

  @Override
  public V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> rule) {
    return elements.atomically(() -> super.merge(key, value, rule));
  }

  @Override
  public void clear() {
    elements.clear();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new Entries();
  }

  @Override
  public Set<K> keySet() {
    return new Keys();
  }

  @Override
  public Collection<V> values() {
    return new Values();
  }

  private Map<Object, List<Element>> byKey() {
    return elements.listing().byKey(elements::keyOf);
  }

  /** Returns a copy, because a removal changes the listing. */
  private List<Element> elementsOf(Object key) {
    return new ArrayList<>(byKey().getOrDefault(key, Collections.emptyList()));
  }

  /** Returns the value of a key that has these elements, or null if all of them are removed. */
  private V valueOf(List<Element> found) {
    V value = null;
    for (int at = found.size() - 1; at >= 0 && value == null; at--)
      value = elements.valueOf(found.get(at));
    return value;
  }

  /** The set of one part of each entry. */
  private abstract class Parts<T> extends AbstractSet<T> {
    private final Function<Entry<K, V>, T> part;

    Parts(Function<Entry<K, V>, T> part) {
      this.part = part;
    }

    @Override
    public int size() {
      return SessionMap.this.size();
    }

    @Override
    public Iterator<T> iterator() {
      return new Cursor<>(part);
    }

    /** Java's own trusts {@link #size}, which another request can change. */
    @Override
    public Spliterator<T> spliterator() {
      return Spliterators.spliteratorUnknownSize(
          iterator(), Spliterator.ORDERED | Spliterator.DISTINCT);
    }
  }

  private final class Entries extends Parts<Entry<K, V>> {
    Entries() {
      super(entry -> entry);
    }

    @Override
    public boolean contains(Object other) {
      if (!(other instanceof Entry)) return false;
      V value = get(((Entry<?, ?>) other).getKey());
      return value != null && value.equals(((Entry<?, ?>) other).getValue());
    }

    @Override
    public boolean remove(Object other) {
      return other instanceof Entry
          && SessionMap.this.remove(
              ((Entry<?, ?>) other).getKey(), ((Entry<?, ?>) other).getValue());
    }
  }

  private final class Keys extends Parts<K> {
    Keys() {
      super(Entry::getKey);
    }

    @Override
    public boolean contains(Object key) {
      return containsKey(key);
    }

    @Override
    public boolean remove(Object key) {
      return SessionMap.this.remove(key) != null;
    }
  }

  /** These classes need names, because Gson before 2.11 writes an anonymous one as null. */
  private final class Values extends AbstractCollection<V> {
    @Override
    public Iterator<V> iterator() {
      return new Cursor<>(Entry::getValue);
    }

    @Override
    public Spliterator<V> spliterator() {
      return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }

    @Override
    public int size() {
      return SessionMap.this.size();
    }
  }

  private final class StoredEntry extends SimpleEntry<K, V> {
    final transient List<Element> found;

    StoredEntry(K key, V value, List<Element> found) {
      super(key, value);
      this.found = found;
    }

    /** Does not bring back a key that another request has removed. */
    @Override
    public V setValue(V value) {
      replace(getKey(), value);
      return super.setValue(value);
    }
  }

  /** Iterates over the entries that existed when it was made, and skips those removed since. */
  private final class Cursor<T> implements Iterator<T> {
    private final Iterator<List<Element>> groups = new ArrayList<>(byKey().values()).iterator();
    private final Function<Entry<K, V>, T> part;
    private StoredEntry following;
    private StoredEntry current;

    Cursor(Function<Entry<K, V>, T> part) {
      this.part = part;
    }

    @Override
    public boolean hasNext() {
      while (following == null && groups.hasNext()) {
        List<Element> found = new ArrayList<>(groups.next());
        V value = valueOf(found);
        K key = value == null ? null : elements.keyOf(found.get(0));
        if (key != null) following = new StoredEntry(key, value, found);
      }
      return following != null;
    }

    @Override
    public T next() {
      if (!hasNext()) throw new NoSuchElementException();
      current = following;
      following = null;
      return part.apply(current);
    }

    @Override
    public void remove() {
      if (current == null) throw new IllegalStateException();
      current.found.forEach(elements::remove);
      current = null;
    }
  }
}
