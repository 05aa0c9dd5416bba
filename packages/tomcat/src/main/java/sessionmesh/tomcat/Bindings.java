package sessionmesh.tomcat;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pairs valueBound and valueUnbound on this Tomcat, for the binding listeners of one session that
 * other Tomcats set or remove. A newer copy takes an object's place without a call, because it may
 * only have been changed in place.
 */
final class Bindings {
  private final MeshSession session;

  /** By name, the values that this Tomcat has bound and not unbound. */
  private final Map<String, Object> bound = new ConcurrentHashMap<>(2);

  Bindings(MeshSession session) {
    this.session = session;
  }

  /** Tomcat has told the old and the new value. Returns the old one if it was bound. */
  Object onSet(String name, Object value) {
    return Activation.binds(value) ? bound.put(name, value) : bound.remove(name);
  }

  /** Another Tomcat's value has become an object here. */
  void onDecoded(String name, Object value) {
    if (!session.isAnnounced()) return;
    Object before = onSet(name, value);
    if (Activation.binds(value) && before == null) session.tellBound(name, value);
    if (!Activation.binds(value) && before != null) session.tellUnbound(name, before);
  }

  /** Unbinds what the session no longer has. */
  void settle() {
    bound.forEach(
        (name, value) -> {
          if (!session.content.has(name) && bound.remove(name, value)) {
            session.tellUnbound(name, value);
          }
        });
  }

  /** Unbinds a value that only this Tomcat had. */
  void dropLocal(Attribute local) {
    bound.remove(local.name, local.value);
    session.tellUnbound(local.name, local.value);
  }

  void takeOver(Bindings former) {
    bound.putAll(former.bound);
    former.bound.clear();
  }
}
