package sessionmesh.tomcat.internal.attribute;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import sessionmesh.tomcat.internal.container.Activation;

/**
 * Pairs valueBound and valueUnbound on this Tomcat, for the binding listeners of one session that
 * other Tomcats set or remove. A newer copy takes an object's place without a call, because it may
 * only have been changed in place.
 */
public final class BindingTracker {

  /** By name, the values that this Tomcat has bound and not unbound. */
  private final Map<String, Object> bound = new ConcurrentHashMap<>(2);

  private final SessionContent content;
  private final BooleanSupplier isAnnounced;
  private final BooleanSupplier isLive;
  private final BiConsumer<String, Object> tellBound;
  private final BiConsumer<String, Object> tellUnbound;

  /** Whether another copy answers for the values that this one had bound. */
  private volatile boolean isHandedOver;

  /** `isAnnounced`: whether this Tomcat's listeners have heard the session begin. */
  public BindingTracker(
      SessionContent content,
      BooleanSupplier isAnnounced,
      BooleanSupplier isLive,
      BiConsumer<String, Object> tellBound,
      BiConsumer<String, Object> tellUnbound) {
    this.content = content;
    this.isAnnounced = isAnnounced;
    this.isLive = isLive;
    this.tellBound = tellBound;
    this.tellUnbound = tellUnbound;
  }

  /** Tomcat has told the old and the new value. Returns the old one if it was bound. */
  public Object onSet(String name, Object value) {
    return Activation.binds(value) ? bound.put(name, value) : bound.remove(name);
  }

  /**
   * Returns the old value for Tomcat to unbind. Null if a request has only kept it beyond its
   * removal elsewhere, or beyond a hand-over, so that it is not bound here.
   */
  Object onReplaced(String name, Object before, Object value, boolean wasRemoved) {
    Object wasBound = onSet(name, value);
    // The caller does not see an unsaved value of another request after a removal elsewhere.
    if (wasBound != null) return before == null ? wasBound : before;
    return (isHandedOver || wasRemoved) && Activation.binds(before) ? null : before;
  }

  /** A discarded value was bound. It stands for the real one, unless that is bound too. */
  public void onSetAside(String name, Object value) {
    if (bound.putIfAbsent(name, value) != null) tellUnbound.accept(name, value);
  }

  /** Another Tomcat's value has become an object here. */
  void onDecoded(String name, Object value) {
    if (isHandedOver || !isAnnounced.getAsBoolean()) return;
    Object before = onSet(name, value);
    if (Activation.binds(value) && before == null) tellBound.accept(name, value);
    if (!Activation.binds(value) && before != null) tellUnbound.accept(name, before);
  }

  /** Unbinds what the session no longer has, and binds what a save has brought back. */
  public void settle() {
    content.takeDropped().forEach(this::dropLocal);
    for (Attribute each : content.takeRestored()) onDecoded(each.name, each.value);
    bound.forEach(
        (name, value) -> {
          // In this order, a save between the two questions cannot hide the value from both.
          boolean stays = (isLive.getAsBoolean() && content.awaits(name)) || content.has(name);
          if (!stays && bound.remove(name, value)) tellUnbound.accept(name, value);
        });
  }

  /** Removes and unbinds the values that only this Tomcat has. */
  public void unbindLocal() {
    content.takeLocal().forEach(this::dropLocal);
  }

  private void dropLocal(Attribute local) {
    bound.remove(local.name, local.value);
    tellUnbound.accept(local.name, local.value);
  }

  /** Takes the bound and the local values of another copy of the session. */
  public void takeOver(BindingTracker former) {
    bound.putAll(former.bound);
    former.bound.clear();
    former.isHandedOver = true;
    for (Attribute each : former.content.takeLocal()) {
      // With another mark, the value was replaced since, or was set under the old id too late.
      if (content.hasMarkOf(former.content, each.name)) content.addLocal(each.name, each.value);
    }
  }

  /** Another copy answers for the stored values. */
  public void leaveToOther() {
    isHandedOver = true;
  }

  /** Unbinds what requests have set since another copy took over. */
  public void release() {
    if (isHandedOver) unbindAll();
  }

  /** For a copy that is dropped without having been a session. */
  public void unbindAll() {
    bound.forEach(
        (name, value) -> {
          if (bound.remove(name, value)) tellUnbound.accept(name, value);
        });
  }

  /** This copy has become a session of its own, and answers for all its objects. */
  public void bindAll() {
    isHandedOver = false;
    for (Attribute each : content.attributes()) onDecoded(each.name, each.value);
    settle();
  }
}
