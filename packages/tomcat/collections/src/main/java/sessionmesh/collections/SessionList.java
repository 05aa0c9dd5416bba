package sessionmesh.collections;

import java.io.Serializable;
import java.util.AbstractSequentialList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.UnaryOperator;

/**
 * A list of {@link Elements} without keys. Its {@code set} accepts only the object that is there.
 * Java sorts and swaps with {@code set}, which would move a value into another element, where a
 * concurrent removal would miss it.
 */
final class SessionList<E> extends AbstractSequentialList<E> implements Serializable {
  private static final long serialVersionUID = 1L;

  private final Elements elements;

  SessionList(Elements elements) {
    this.elements = elements;
  }

  @Override
  public int size() {
    return elements.listing().all.size();
  }

  @Override
  public E get(int index) {
    E value = elements.valueOf(elements.listing().all.get(index));
    // If another request has just removed the element, an iterator skips it.
    return value == null ? super.get(index) : value;
  }

  @Override
  public boolean add(E element) {
    elements.add(true, element);
    return true;
  }

  @Override
  public boolean addAll(Collection<? extends E> more) {
    List<E> copy = new ArrayList<>(more);
    copy.forEach(elements::requireNonNull);
    return elements.atomically(() -> super.addAll(copy));
  }

  @Override
  public E set(int index, E element) {
    return elements.atomically(() -> super.set(index, element));
  }

  @Override
  public E remove(int index) {
    return elements.atomically(() -> super.remove(index));
  }

  @Override
  public boolean remove(Object element) {
    return elements.atomically(() -> super.remove(element));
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

  @Override
  public void clear() {
    elements.clear();
  }

  @Override
  public ListIterator<E> listIterator(int index) {
    return new Cursor(index);
  }

  /** Java's own trusts {@link #size}, which another request can change. */
  @Override
  public Spliterator<E> spliterator() {
    return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
  }

  private UnsupportedOperationException unsupported(Problem problem) {
    return new UnsupportedOperationException(problem.message(elements.name));
  }

  /** Iterates over the elements that existed when it was made, and skips those removed since. */
  private final class Cursor implements ListIterator<E> {
    private final List<Element> listed = new ArrayList<>(elements.listing().all);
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
        following = elements.valueOf(listed.get(nextIndex));
        if (following == null) listed.remove(nextIndex);
      }
      return following != null;
    }

    @Override
    public boolean hasPrevious() {
      while (preceding == null && nextIndex > 0) {
        preceding = elements.valueOf(listed.get(nextIndex - 1));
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
      elements.remove(currentElement);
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
      elements.setValue(currentElement, element);
    }
  }
}
