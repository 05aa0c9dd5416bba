package sessionmesh.tomcat.internal.session;

import java.security.Principal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.catalina.SessionListener;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.container.Activation;
import sessionmesh.tomcat.internal.live.PrivateField;

/**
 * Carries a live session from one Manager to another. The application keeps the same HttpSession
 * and the same attribute objects, and no listener is called.
 *
 * <p>This object's monitor guards what it remembers of the source.
 */
final class SessionTransfer {
  final StandardSession source;
  final StandardSession target;

  private final Object facade;

  // What the source held at the last look.
  private Map<String, Object> attributes = new HashMap<>();
  private Map<String, Object> notes = new HashMap<>();
  private Principal principal;
  private int idleSeconds;

  /** Copies the source into the target, which must be valid, and is not in use yet. */
  SessionTransfer(StandardSession source, StandardSession target) {
    this.source = source;
    this.target = target;
    facade = new Activation(source, null).facade();
    PrivateField.FACADE.set(target, facade);
    target.setCreationTime(source.getCreationTimeInternal());
    PrivateField.THIS_ACCESSED_TIME.set(target, source.getThisAccessedTimeInternal());
    PrivateField.LAST_ACCESSED_TIME.set(target, source.getLastAccessedTimeInternal());
    PrivateField.LISTENERS.<List<SessionListener>>of(source).forEach(target::addSessionListener);
    idleSeconds = source.getMaxInactiveInterval();
    target.setMaxInactiveInterval(idleSeconds);
    catchUp();
  }

  /** Returns the session to which this one's HttpSession leads now. */
  static StandardSession successorOf(StandardSession session) {
    return PrivateField.FACADE_TARGET.of(new Activation(session, null).facade());
  }

  /** Applications see only the facade, so each HttpSession that they have kept follows. */
  void redirect() {
    PrivateField.FACADE_TARGET.set(facade, target);
  }

  /** Keeps a request that still holds the source from expiring it, and with it the attributes. */
  synchronized void freezeSource() {
    catchUp();
    idleSeconds = -1;
    source.setMaxInactiveInterval(idleSeconds);
  }

  /**
   * Repeats on the target what has happened to the source since the last look. A call may have
   * passed the facade before the redirect, and Tomcat's authenticators use no facade at all.
   */
  synchronized void catchUp() {
    if (!PrivateField.IS_VALID.<Boolean>of(target)) return;
    if (!PrivateField.IS_VALID.<Boolean>of(source)) {
      target.expire(false);
      return;
    }
    if (source.getPrincipal() != principal) {
      principal = source.getPrincipal();
      target.setAuthType(source.getAuthType());
      target.setPrincipal(principal);
    }
    if (source.getMaxInactiveInterval() != idleSeconds) {
      idleSeconds = source.getMaxInactiveInterval();
      target.setMaxInactiveInterval(idleSeconds);
    }
    Map<String, Object> formerNotes = notes;
    notes = new HashMap<>();
    source.getNoteNames().forEachRemaining(name -> notes.put(name, source.getNote(name)));
    forEachChange(formerNotes, notes, this::setNote);
    Map<String, Object> former = attributes;
    attributes = new HashMap<>(PrivateField.ATTRIBUTES.<Map<String, Object>>of(source));
    forEachChange(former, attributes, (name, value) -> setAttribute(name, former.get(name), value));
  }

  private void setNote(String name, Object value) {
    if (value == null) target.removeNote(name);
    else target.setNote(name, value);
  }

  /** A value that the target has got meanwhile is the newer one. */
  private void setAttribute(String name, Object former, Object value) {
    Map<String, Object> current = PrivateField.ATTRIBUTES.of(target);
    if (current.get(name) != former) return;
    // Tomcat's own session would refuse a local value of a distributable application.
    if (value != null && !(target instanceof MeshSession)) current.put(name, value);
    else if (value != null) target.setAttribute(name, value, false);
    else target.removeAttribute(name, false);
  }

  /** Compares by identity, because {@code equals} is application code. */
  private static void forEachChange(
      Map<String, Object> before, Map<String, Object> now, BiConsumer<String, Object> action) {
    Set<String> names = new HashSet<>(before.keySet());
    names.addAll(now.keySet());
    for (String name : names) {
      if (before.get(name) != now.get(name)) action.accept(name, now.get(name));
    }
  }
}
