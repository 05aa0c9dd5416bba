package sessionmesh.tomcat;

import java.io.Serializable;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The map in which Tomcat's own session code finds the attributes, so that it calls listeners as it
 * always does. It shows the session's content as the calling thread's request sees it.
 */
final class AttributeMap extends AbstractMap<String, Object>
    implements ConcurrentMap<String, Object> {
  private final SyncedSession session;

  /** For each thread in {@link #aside}, the values that only it sees. Null is a removed one. */
  private final Map<Thread, Map<String, Object>> asides = new ConcurrentHashMap<>(2);

  /** By thread and name. While it is activated, an object may ask the session for itself. */
  private final Map<List<Object>, Attribute> decoding = new ConcurrentHashMap<>(2);

  AttributeMap(SyncedSession session) {
    this.session = session;
  }

  /**
   * Calls listeners that must not change the session. They see `values` in front of the real
   * attributes, and what they set or remove goes there.
   */
  void aside(Map<String, Object> values, Runnable call) {
    Map<String, Object> outer = asides.put(Thread.currentThread(), values);
    try {
      call.run();
    } finally {
      if (outer == null) asides.remove(Thread.currentThread());
      else asides.put(Thread.currentThread(), outer);
    }
  }

  boolean isAside() {
    return asides.containsKey(Thread.currentThread());
  }

  /** Of what was set aside, keeps the values that could never have come from another server. */
  void keepLocal(Map<String, Object> values) {
    values.forEach(
        (name, value) -> {
          if (value == null || (value instanceof Serializable && !session.isLocal(name, value))) {
            return;
          }
          session.content.addLocal(name, value);
        });
  }

  @Override
  public Object get(Object name) {
    return read((String) name, true);
  }

  @Override
  public Object put(String name, Object value) {
    Map<String, Object> aside = asides.get(Thread.currentThread());
    if (aside != null) return aside.put(name, value);
    // Listeners are told the value that is replaced.
    read(name, false);
    Object before = session.content.set(name, value, session.visit());
    session.bindings.onSet(name, value);
    return before;
  }

  @Override
  public Object remove(Object name) {
    return put((String) name, null);
  }

  /** A copy. It makes the objects of all attributes, because unreadable ones are hidden. */
  @Override
  public Set<Entry<String, Object>> entrySet() {
    Map<String, Object> all = new HashMap<>();
    for (String name : session.content.names(session.visit())) all.put(name, read(name, false));
    Map<String, Object> aside = asides.get(Thread.currentThread());
    if (aside != null) all.putAll(aside);
    all.values().removeIf(value -> value == null);
    return all.entrySet();
  }

  private Object read(String name, boolean isUse) {
    Map<String, Object> aside = asides.get(Thread.currentThread());
    if (aside != null && aside.containsKey(name)) return aside.get(name);
    Visit visit = session.visit();
    while (true) {
      byte[] bytes = session.content.bytesOf(name);
      Attribute found = session.content.find(name, visit, isUse);
      if (found != null && isUse) Serializer.awaitShared(found);
      if (found != null) return found.value;
      Attribute own = decoding.get(Arrays.asList(Thread.currentThread(), name));
      if (own != null) return own.value;
      if (bytes != null) decode(name, bytes);
      else if (session.content.bytesOf(name) == null) return null;
    }
  }

  private void decode(String name, byte[] bytes) {
    List<Object> key = Arrays.asList(Thread.currentThread(), name);
    Attribute attribute;
    try {
      decoding.put(key, new Attribute(name, null));
      attribute = session.serializer.decode(name, bytes);
      decoding.put(key, attribute);
      session.serializer.prepare(attribute);
    } finally {
      decoding.remove(key);
    }
    if (session.content.addDecoded(attribute, bytes))
      session.bindings.onDecoded(name, attribute.value);
  }

  @Override
  public Object putIfAbsent(String name, Object value) {
    throw new UnsupportedOperationException(MeshManager.UNSUPPORTED);
  }

  @Override
  public boolean remove(Object name, Object value) {
    throw new UnsupportedOperationException(MeshManager.UNSUPPORTED);
  }

  @Override
  public boolean replace(String name, Object before, Object value) {
    throw new UnsupportedOperationException(MeshManager.UNSUPPORTED);
  }

  @Override
  public Object replace(String name, Object value) {
    throw new UnsupportedOperationException(MeshManager.UNSUPPORTED);
  }
}
