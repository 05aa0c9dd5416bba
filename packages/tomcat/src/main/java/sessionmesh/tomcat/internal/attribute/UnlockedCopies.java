package sessionmesh.tomcat.internal.attribute;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Stack;
import java.util.Vector;

/**
 * Copies the JDK's synchronized containers. A copy has the same elements and serializes to the same
 * bytes, but has its own lock, so it can be written without holding the original's lock. The copy
 * of a {@code Collections.synchronized…} wrapper is a new wrapper of the same collection.
 */
final class UnlockedCopies {
  private UnlockedCopies() {}

  /** Whether the class is one of the {@code Collections.synchronized…} wrappers. */
  static boolean isSynchronizedWrapper(Class<?> type) {
    return type.getName().startsWith("java.util.Collections$Synchronized");
  }

  /**
   * Returns a copy of the container, or null if it cannot be copied. This briefly takes the
   * container's lock, and calls no method of its elements.
   */
  static Object of(Object container) {
    Class<?> type = container.getClass();
    if (type == Vector.class || type == Stack.class) return ofVector((Vector<?>) container);
    if (type == Hashtable.class) return ((Hashtable<?, ?>) container).clone();
    if (type == StringBuffer.class) {
      StringBuffer text = (StringBuffer) container;
      return new StringBuffer(text.capacity()).append(text);
    }
    if (!isSynchronizedWrapper(type)) return null;
    List<Object> wrappers = wrappersOf(unwrap(container));
    return wrappers.stream().filter(each -> each.getClass() == type).findAny().orElse(null);
  }

  /**
   * Copies a Vector with its capacity, which is serialized but which {@code clone} does not keep.
   */
  private static Object ofVector(Vector<?> vector) {
    Vector<?> copy = (Vector<?>) vector.clone();
    copy.setSize(vector.capacity());
    copy.trimToSize();
    copy.setSize(vector.size());
    return copy;
  }

  /**
   * Returns the collection inside a wrapper, or null for a view that shares another object's lock.
   * It uses an object stream, because Java 17 hides the wrapper's fields from reflection.
   */
  private static Object unwrap(Object wrapper) {
    List<Object> seen = new ArrayList<>();
    try (ObjectOutputStream out =
        new ObjectOutputStream(new ByteArrayOutputStream()) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected Object replaceObject(Object next) {
            seen.add(next);
            return seen.size() == 1 ? next : null;
          }
        }) {
      out.writeObject(wrapper);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    return seen.size() == 2 ? seen.get(1) : null;
  }

  private static List<Object> wrappersOf(Object inner) {
    List<Object> all = new ArrayList<>();
    if (inner instanceof Collection) {
      all.add(Collections.synchronizedCollection((Collection<?>) inner));
    }
    if (inner instanceof List) all.add(Collections.synchronizedList((List<?>) inner));
    if (inner instanceof Set) all.add(Collections.synchronizedSet((Set<?>) inner));
    if (inner instanceof SortedSet)
      all.add(Collections.synchronizedSortedSet((SortedSet<?>) inner));
    if (inner instanceof NavigableSet) {
      all.add(Collections.synchronizedNavigableSet((NavigableSet<?>) inner));
    }
    if (inner instanceof Map) all.add(Collections.synchronizedMap((Map<?, ?>) inner));
    if (inner instanceof SortedMap) {
      all.add(Collections.synchronizedSortedMap((SortedMap<?, ?>) inner));
    }
    if (inner instanceof NavigableMap) {
      all.add(Collections.synchronizedNavigableMap((NavigableMap<?, ?>) inner));
    }
    return all;
  }
}
