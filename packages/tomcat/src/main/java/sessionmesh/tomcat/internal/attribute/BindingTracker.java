package sessionmesh.tomcat.internal.attribute;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import sessionmesh.tomcat.internal.container.Activation;

/**
 * Keeps the calls of {@code valueBound} and {@code valueUnbound} paired on this Tomcat when other
 * Tomcats set or remove a session's binding listeners. If a newer version of a bound object is
 * loaded, neither is called, because the object may only have been changed in place.
 *
 * <p>It takes no lock: its state is a concurrent map and volatile flags.
 */
public final class BindingTracker {

  /** By name, the values that this Tomcat has bound and not unbound. */
  private final Map<String, Object> bound = new ConcurrentHashMap<>(2);

  private final SessionContent content;
  private final BooleanSupplier isAnnounced;
  private final BooleanSupplier isLive;
  private final BiConsumer<String, Object> fireBound;
  private final BiConsumer<String, Object> fireUnbound;

  /** Whether another copy of the session is now responsible for unbinding this copy's values. */
  private volatile boolean isDelegated;

  private volatile boolean hasHadListener;

  /**
   * Creates the tracker of one session.
   *
   * @param isAnnounced whether {@code sessionCreated} has been called on this Tomcat
   */
  public BindingTracker(
      SessionContent content,
      BooleanSupplier isAnnounced,
      BooleanSupplier isLive,
      BiConsumer<String, Object> fireBound,
      BiConsumer<String, Object> fireUnbound) {
    this.content = content;
    this.isAnnounced = isAnnounced;
    this.isLive = isLive;
    this.fireBound = fireBound;
    this.fireUnbound = fireUnbound;
  }

  /**
   * Records a set or removal for which Tomcat itself calls the listeners. Returns the value that
   * was bound before, or null.
   */
  public Object onSet(String name, Object value) {
    if (!Activation.isBindingListener(value)) return bound.remove(name);
    hasHadListener = true;
    return bound.put(name, value);
  }

  /**
   * Records a set or removal, and returns the old value for Tomcat to unbind. Returns null if the
   * old value is a listener that is no longer bound here: a request still held it after another
   * Tomcat removed it, or after another copy of the session took it over.
   */
  Object onReplaced(String name, Object before, Object value, boolean wasRemoved) {
    Object previouslyBound = onSet(name, value);
    // If another Tomcat has removed the attribute, `before` is null. Another request may still have
    // bound a value here that is not saved yet, and then that value must be unbound.
    if (previouslyBound != null) return before == null ? previouslyBound : before;
    return (isDelegated || wasRemoved) && Activation.isBindingListener(before) ? null : before;
  }

  /**
   * Records a value that a listener set in an overlay, so that it was bound but not stored. It
   * counts as the binding of the stored value. If a value is bound already, or a request has
   * removed the stored one, this one is unbound.
   */
  public void onSetInOverlay(String name, Object value) {
    if (content.isRemoved(name) || bound.putIfAbsent(name, value) != null)
      fireUnbound.accept(name, value);
  }

  /**
   * Records a value that was deserialized or restored. Binds it if it is a listener and nothing is
   * bound under its name. Unbinds the previous value if the new one is no listener.
   */
  void onDecoded(String name, Object value) {
    if (isDelegated || !isAnnounced.getAsBoolean()) return;
    Object before = onSet(name, value);
    if (Activation.isBindingListener(value) && before == null) fireBound.accept(name, value);
    if (!Activation.isBindingListener(value) && before != null) fireUnbound.accept(name, before);
  }

  /** Unbinds the values that the session no longer has, and binds those that a save restored. */
  public void reconcile() {
    content.drainToUnbind().forEach(this::dropLocal);
    for (Attribute each : content.drainToRebind()) onDecoded(each.name, each.value);
    bound.forEach(
        (name, value) -> {
          // Check for an unsaved value first: in the other order, a save between the two checks
          // would hide the value from both.
          boolean isStillInSession =
              (isLive.getAsBoolean() && content.hasUnsavedValue(name)) || content.has(name);
          if (!isStillInSession && bound.remove(name, value)) fireUnbound.accept(name, value);
        });
  }

  /** Whether the session has ever had a binding listener here. Another copy may still have it. */
  public boolean hasHadListener() {
    return hasHadListener || !bound.isEmpty();
  }

  /** Removes and unbinds the values that only this Tomcat has. */
  public void unbindLocal() {
    content.removeLocal().forEach(this::dropLocal);
  }

  private void dropLocal(Attribute local) {
    bound.remove(local.name, local.value);
    fireUnbound.accept(local.name, local.value);
  }

  /** Takes over the bound and the local-only values from another copy of the session. */
  public void takeOver(BindingTracker former) {
    bound.putAll(former.bound);
    former.bound.clear();
    former.isDelegated = true;
    for (Attribute each : former.content.removeLocal()) {
      // A different marker means that the value has since been replaced, or was set under the old
      // id after the id changed.
      if (content.hasSameLocalMarker(former.content, each.name))
        content.addLocal(each.name, each.value);
    }
  }

  /** Records that another copy of the session binds and unbinds the stored values. */
  public void markDelegated() {
    isDelegated = true;
  }

  /** If another copy has taken over, unbinds the values that requests have set here since. */
  public void unbindIfDelegated() {
    if (isDelegated) unbindAll();
  }

  /** Unbinds all values, for a copy that is discarded without {@code sessionDestroyed}. */
  public void unbindAll() {
    bound.forEach(
        (name, value) -> {
          if (bound.remove(name, value)) fireUnbound.accept(name, value);
        });
  }

  /** Binds all objects, because this copy has become an independent session. */
  public void bindAll() {
    isDelegated = false;
    for (Attribute each : content.liveAttributes()) onDecoded(each.name, each.value);
    reconcile();
  }
}
