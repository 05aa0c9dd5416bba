package sessionmesh.collections;

import java.util.AbstractSequentialList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A list of {@link Elements} without keys, or a part of one. Its {@code set} accepts only the
 * object that is there. Java sorts and swaps with {@code set}, which would move a value into
 * another element, where a concurrent removal would miss it.
 *
 * <p>It replaces each of Java's methods that first asks for the size and then relies on it, because
 * another request can change the size. Those without {@code Override} exist from Java 21 on.
 */
abstract class ElementList<E> extends AbstractSequentialList<E> {
  /** Java's serialization calls this for a stored {@link SessionList}. */
  protected ElementList() {}

  abstract Elements elements();

  /** Returns the present elements of this list, which the caller must not change. */
  abstract List<Element> listed();

  @Override
  public int size() {
    return listed().size();
  }

  @Override
  public E get(int index) {
    List<Element> listed = listed();
    E value = index >= 0 && index < listed.size() ? elements().valueOf(listed.get(index)) : null;
    // Another request may be in the middle of a change.
    return value == null ? elements().atomically(() -> super.get(index)) : value;
  }

  public E getFirst() {
    return elements().atomically(() -> iterator().next());
  }

  public E getLast() {
    return elements().atomically(() -> reversed().iterator().next());
  }

  public E removeFirst() {
    return elements().atomically(() -> removeNext(listIterator()));
  }

  public E removeLast() {
    return elements().atomically(() -> removeNext(reversed().listIterator()));
  }

  private E removeNext(ListIterator<E> cursor) {
    E value = cursor.next();
    cursor.remove();
    return value;
  }

  @Override
  public int lastIndexOf(Object value) {
    return new ArrayList<>(this).lastIndexOf(value);
  }

  @Override
  public E set(int index, E element) {
    return elements().atomically(() -> super.set(index, element));
  }

  @Override
  public E remove(int index) {
    return elements().atomically(() -> super.remove(index));
  }

  @Override
  public boolean remove(Object element) {
    return elements().atomically(() -> super.remove(element));
  }

  /** Tests all elements before it removes any, as ArrayList does: the test may read this list. */
  @Override
  public boolean removeIf(Predicate<? super E> test) {
    Objects.requireNonNull(test);
    List<Element> found = new ArrayList<>();
    for (Element each : new ArrayList<>(listed())) {
      E value = elements().valueOf(each);
      if (value != null && test.test(value)) found.add(each);
    }
    found.forEach(elements()::remove);
    return !found.isEmpty();
  }

  @Override
  public boolean removeAll(Collection<?> others) {
    return removeIf(others::contains);
  }

  @Override
  public boolean retainAll(Collection<?> others) {
    Objects.requireNonNull(others);
    return removeIf(each -> !others.contains(each));
  }

  @Override
  public void clear() {
    new ArrayList<>(listed()).forEach(elements()::remove);
  }

  /** Java's own would fail only if the list is not sorted yet. */
  @Override
  public void sort(Comparator<? super E> order) {
    throw unsupported(Problem.SM_COLLECTION_SORT);
  }

  @Override
  public void replaceAll(UnaryOperator<E> rule) {
    throw unsupported(Problem.SM_COLLECTION_REPLACE);
  }

  /** The result keeps its elements, not its indexes, when earlier ones are removed. */
  @Override
  public List<E> subList(int from, int to) {
    Set<String> names = new HashSet<>();
    for (Element each : listed().subList(from, to)) names.add(each.keyName);
    return new Part(names);
  }

  public List<E> reversed() {
    return new Reversed();
  }

  @Override
  public ListIterator<E> listIterator(int index) {
    return new Cursor(index);
  }

  @Override
  public Spliterator<E> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
  }

  private UnsupportedOperationException unsupported(Problem problem) {
    return new UnsupportedOperationException(problem.message(elements().name));
  }

  private final class Part extends ElementList<E> {
    private final Set<String> keyNames;

    Part(Set<String> keyNames) {
      this.keyNames = keyNames;
    }

    @Override
    Elements elements() {
      return ElementList.this.elements();
    }

    @Override
    List<Element> listed() {
      List<Element> found = new ArrayList<>(ElementList.this.listed());
      found.removeIf(each -> !keyNames.contains(each.keyName));
      return found;
    }
  }

  private final class Reversed extends ElementList<E> {
    @Override
    Elements elements() {
      return ElementList.this.elements();
    }

    @Override
    List<Element> listed() {
      List<Element> found = new ArrayList<>(ElementList.this.listed());
      Collections.reverse(found);
      return found;
    }

    @Override
    public List<E> reversed() {
      return ElementList.this;
    }
  }

  /** Iterates over the elements that existed when it was made, and skips those removed since. */
  private final class Cursor implements ListIterator<E> {
    private final List<Element> listed = new ArrayList<>(listed());
    private int nextIndex;

    /** The values that {@code hasNext} and {@code hasPrevious} have promised, or null. */
    private E following;

    private E preceding;

    /** What {@code next} or {@code previous} has returned last; null after its removal. */
    private E current;

    private Element currentElement;

    Cursor(int index) {
      nextIndex = listed.listIterator(index).nextIndex();
    }

    @Override
    public boolean hasNext() {
      while (following == null && nextIndex < listed.size()) {
        following = elements().valueOf(listed.get(nextIndex));
        if (following == null) listed.remove(nextIndex);
      }
      return following != null;
    }

    @Override
    public boolean hasPrevious() {
      while (preceding == null && nextIndex > 0) {
        preceding = elements().valueOf(listed.get(nextIndex - 1));
        if (preceding == null) listed.remove(--nextIndex);
      }
      return preceding != null;
    }

    @Override
    public E next() {
      if (!hasNext()) throw new NoSuchElementException();
      current = following;
      currentElement = listed.get(nextIndex++);
      preceding = current;
      following = null;
      return current;
    }

    @Override
    public E previous() {
      if (!hasPrevious()) throw new NoSuchElementException();
      current = preceding;
      currentElement = listed.get(--nextIndex);
      following = current;
      preceding = null;
      return current;
    }

    @Override
    public int nextIndex() {
      return nextIndex;
    }

    @Override
    public int previousIndex() {
      return nextIndex - 1;
    }

    @Override
    public void remove() {
      if (current == null) throw new IllegalStateException();
      elements().remove(currentElement);
      if (nextIndex > 0 && listed.get(nextIndex - 1).equals(currentElement)) {
        nextIndex--;
        preceding = null;
      } else following = null;
      listed.remove(nextIndex);
      current = null;
    }

    @Override
    public void add(E element) {
      throw unsupported(Problem.SM_COLLECTION_INSERT);
    }

    @Override
    @SuppressWarnings("PMD.CompareObjectsWithEquals") // reason: an equal object is a replacement
    public void set(E element) {
      if (current == null || element != current) throw unsupported(Problem.SM_COLLECTION_REPLACE);
      elements().setValue(currentElement, element);
    }
  }
}
