package sessionmesh.collections;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Reads and writes the {@link Element}s of one collection. Besides their attributes, the collection
 * has a stamp: the time of its latest addition or removal.
 *
 * <p>Session beans store this object, so its fields must stay as they are.
 */
final class Elements implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final String STAMP_SUFFIX = "#mesh:stamp";

  /** Times count 256ths of a millisecond, so that many changes do not run ahead of the clock. */
  private static final int TIME_SHIFT = 8;

  final String name;
  private final String stampName;
  private final SessionAttributes session;

  Elements(Object session, String name) {
    if (name == null || name.isEmpty() || name.contains("#"))
      throw new IllegalArgumentException(Problem.SM_COLLECTION_NAME.message(name));
    this.name = name;
    this.session = SessionAttributes.of(session, name);
    stampName = name + STAMP_SUFFIX;
  }

  /**
   * Runs a call under this server's lock for the collection. The session object cannot be that
   * lock: a filter may wrap it for each request, and Spring injects one object for all users.
   */
  <T> T atomically(Supplier<T> call) {
    // A request's first use of an attribute may wait for another Tomcat, so it must hold no lock.
    session.get(stampName);
    synchronized ((stampName + session.id()).intern()) {
      return call.get();
    }
  }

  /** Needs no lock: a writer replaces the stamp last, and this reads it first. */
  Listing listing() {
    Object stamp = session.get(stampName);
    long accessedAt = session.lastAccessedTime();
    Listing listing = Listing.find(name, stamp, accessedAt);
    if (listing == null) {
      listing = new Listing(session.namesStartingWith(name + "#"), stamp, accessedAt);
      listing.remember(name);
    }
    return listing;
  }

  /** Returns null if another request has removed the element. */
  <K> K keyOf(Element element) {
    return session.get(element.keyName);
  }

  /** Returns null if another request has removed the element. */
  <V> V valueOf(Element element) {
    return session.get(element.valueName);
  }

  void add(Object key, Object value) {
    requireNonNull(key);
    requireNonNull(value);
    atomically(
        () -> {
          long random = ThreadLocalRandom.current().nextLong();
          Element element = Element.create(name + "#", nextTime(), random);
          // Either attribute may be refused, and half an element would stay in the session.
          try {
            session.set(element.valueName, value);
            session.set(element.keyName, key);
          } catch (RuntimeException refusal) {
            session.remove(element.valueName);
            throw refusal;
          }
          Listing known = knownListing();
          Object stamp = replaceStamp();
          if (known != null) known.onAdded(element, key, stamp);
          return null;
        });
  }

  void setValue(Element element, Object value) {
    requireNonNull(value);
    session.set(element.valueName, value);
  }

  void remove(Element element) {
    atomically(
        () -> {
          Object key = keyOf(element);
          session.remove(element.keyName);
          session.remove(element.valueName);
          Listing known = knownListing();
          Object stamp = replaceStamp();
          if (known != null) known.onRemoved(element, key, stamp);
          return null;
        });
  }

  /** Also removes the values that a concurrent edit has left behind. */
  void clear() {
    atomically(
        () -> {
          List<String> names = session.namesStartingWith(name + "#");
          names.remove(stampName);
          names.forEach(session::remove);
          return names.isEmpty() ? null : replaceStamp();
        });
  }

  void requireNonNull(Object value) {
    if (value == null) throw new NullPointerException(Problem.SM_COLLECTION_NULL.message(name));
  }

  private Listing knownListing() {
    return Listing.find(name, session.get(stampName), session.lastAccessedTime());
  }

  private Object replaceStamp() {
    Long stamp = nextTime();
    session.set(stampName, stamp);
    return stamp;
  }

  /** Is after the latest change, even if that came from a server whose clock is ahead. */
  private long nextTime() {
    Long stamp = session.get(stampName);
    return Math.max(System.currentTimeMillis() << TIME_SHIFT, stamp == null ? 0 : stamp + 1);
  }
}
