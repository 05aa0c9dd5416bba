package sessionmesh.collections;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The list of all elements of a collection. Only this one can grow, and can be stored. */
final class SessionList<E> extends ElementList<E> implements Serializable {
  private static final long serialVersionUID = 1L;

  private final Elements elements;

  SessionList(Elements elements) {
    this.elements = elements;
  }

  @Override
  Elements elements() {
    return elements;
  }

  @Override
  List<Element> listed() {
    return elements.listing().all;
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
  public void clear() {
    elements.clear();
  }
}
