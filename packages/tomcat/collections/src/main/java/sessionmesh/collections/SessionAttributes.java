package sessionmesh.collections;

import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Calls an {@code HttpSession} by reflection, so that one jar serves javax and jakarta. */
class SessionAttributes implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * The methods of {@code HttpSession} by name; empty for a class that is no session. The values
   * have only the JDK's classes, because Tomcat's classes keep them after an undeploy.
   */
  private static final ClassValue<Map<String, Method>> METHODS =
      new ClassValue<Map<String, Method>>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
          Map<String, Method> methods = new HashMap<>();
          if (type.getName().matches("(javax|jakarta)\\.servlet\\.http\\.HttpSession")) {
            for (Method each : type.getMethods()) methods.put(each.getName(), each);
          }
          for (Class<?> each : type.getInterfaces()) methods.putAll(get(each));
          if (type.getSuperclass() != null) methods.putAll(get(type.getSuperclass()));
          return methods;
        }
      };

  private final Object session;

  /**
   * Explains why it cannot be serialized. Only this subclass has such a method, because Tomcat's
   * Manager must assume that an object with one takes locks.
   */
  private static final class StoredView extends SessionAttributes {
    private static final long serialVersionUID = 1L;

    private final String collection;

    StoredView(Object session, String collection) {
      super(session);
      this.collection = collection;
    }

    private Object writeReplace() throws NotSerializableException {
      throw new NotSerializableException(Problem.SM_COLLECTION_STORED.message(collection));
    }
  }

  SessionAttributes(Object session) {
    this.session = session;
  }

  /** Spring injects a serializable proxy, which finds the current request's session anywhere. */
  static SessionAttributes of(Object session, String collection) {
    if (session == null || METHODS.get(session.getClass()).isEmpty()) {
      String type = session == null ? "null" : session.getClass().getName();
      throw new IllegalArgumentException(Problem.SM_COLLECTION_SESSION.message(type));
    }
    return session instanceof Serializable
        ? new SessionAttributes(session)
        : new StoredView(session, collection);
  }

  String id() {
    return call("getId");
  }

  long lastAccessedTime() {
    return call("getLastAccessedTime");
  }

  List<String> namesStartingWith(String prefix) {
    List<String> names = new ArrayList<>();
    for (Enumeration<String> all = call("getAttributeNames"); all.hasMoreElements(); ) {
      String name = all.nextElement();
      if (name.startsWith(prefix)) names.add(name);
    }
    return names;
  }

  <T> T get(String name) {
    return call("getAttribute", name);
  }

  void set(String name, Object value) {
    call("setAttribute", name, value);
  }

  void remove(String name) {
    call("removeAttribute", name);
  }

  @SuppressWarnings("unchecked") // reason: attributes have no static type
  private <T> T call(String method, Object... arguments) {
    try {
      return (T) METHODS.get(session.getClass()).get(method).invoke(session, arguments);
    } catch (InvocationTargetException error) {
      if (error.getCause() instanceof Error) throw (Error) error.getCause();
      throw (RuntimeException) error.getCause();
    } catch (IllegalAccessException error) {
      throw new AssertionError("HttpSession is public", error);
    }
  }
}
