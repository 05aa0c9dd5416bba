package sessionmesh.tomcat;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * What one session holds: the bytes as the mesh has them, the objects made of them so far, and
 * which of these may differ.
 *
 * <p>Invariants: 1. An attribute is in `values` only if it was asked for or set; until then it is
 * bytes. 2. Whatever was handed out or set since the session was last at rest is in `touched`: only
 * there can objects differ from the bytes, and a name in `touched` without a value has been
 * removed. 3. What is in `changing` is being set or removed by a request this moment: others'
 * values do not take its place, and no other request saves it, until that is done. 4. Bytes that
 * cannot be read here (a class of another version) are hidden, and stay as they are until the
 * application sets or removes that name. 5. An object that another request is changing keeps its
 * last whole bytes; that request saves it. 6. An object has changed if it encodes otherwise than it
 * did itself when it was read or saved. The stored bytes cannot tell: another copy of a HashMap may
 * have another order.
 *
 * <p>Its monitor guards it, and is never held while the sidecar is waited for.
 */
final class SessionContent {
  private static final Log LOG = LogFactory.getLog(SessionContent.class);
  private static final String ATTRIBUTE = "a:";

  private final SyncedSession session;
  private final ConcurrentMap<String, Object> values;
  private final AttributeCodec codec;
  private final Map<String, byte[]> stored = new HashMap<>();
  private final Map<String, Baseline> baselines = new HashMap<>();
  private final Set<String> touched = new HashSet<>();
  private final Map<String, Integer> changing = new HashMap<>();
  private final Set<String> unreadable = new HashSet<>();

  /** The attributes whose values stay on this server. */
  private final Set<String> local = new HashSet<>();

  private final List<Detached> detached = new ArrayList<>();
  private final Holders holders = new Holders();
  private long accesses;
  private boolean hasDeferred;

  /** How an object encodes while it is unchanged. The two differ only for activation listeners. */
  private static final class Baseline {
    /** After sessionWillPassivate. */
    byte[] packed;

    /** As the application uses it. */
    byte[] active;

    Baseline(byte[] packed, byte[] active) {
      this.packed = packed;
      this.active = active;
    }
  }

  /** An object that a request still holds, though another server's value has taken its place. */
  private static final class Detached {
    final String name;
    final Object value;
    final Baseline baseline;

    Detached(String name, Object value, Baseline baseline) {
      this.name = name;
      this.value = value;
      this.baseline = baseline;
    }
  }

  /** A change, and what will stand in the mesh when it is made. */
  static final class Draft {
    final MeshClient.Change change = new MeshClient.Change();
    private final Map<String, Baseline> baselines = new HashMap<>();
    private final List<Detached> returned = new ArrayList<>();
  }

  /** `values`: Tomcat's own map of the session's attributes. */
  SessionContent(SyncedSession session, ConcurrentMap<String, Object> values) {
    this.session = session;
    this.values = values;
    codec = session.owner.codec();
  }

  /**
   * Makes the attribute's object, if it is only bytes so far; null: there is none, or unreadable.
   */
  synchronized Object read(String name) {
    Object value = values.get(name);
    if (value != null || touched.contains(name) || unreadable.contains(name)) return value;
    byte[] bytes = stored.get(ATTRIBUTE + name);
    if (bytes == null) return null;
    try {
      value = codec.decode(ATTRIBUTE + name, bytes);
    } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError error) {
      unreadable.add(name);
      LOG.warn(Problem.SM_TOMCAT_UNREADABLE.message(name, error));
      return null;
    }
    if (value == null) return null;
    byte[] packed = AttributeCodec.isImmutable(value) ? bytes : encodingOf(value, bytes);
    Baseline baseline = new Baseline(packed, packed);
    baselines.put(name, baseline);
    values.put(name, value);
    if (!Activation.listens(value)) return value;
    Activation.didActivate(session, value);
    if (session.isInvalidating) return value;
    // It may pack the same state otherwise than the copy that was saved. No request has it yet.
    Activation.willPassivate(session, value);
    baseline.packed = encodingOf(value, packed);
    activate(value, baseline);
    return value;
  }

  /** Like read, for a caller who may change the object in place from now on. */
  synchronized Object handOut(String name) {
    Object value = read(name);
    if (value == null || AttributeCodec.isImmutable(value)) return value;
    accesses++;
    touched.add(name);
    holders.add(name);
    return value;
  }

  /** Whether anything was set, or read so far. */
  synchronized boolean hasAttributes() {
    return !values.isEmpty();
  }

  /** Grows whenever something was handed out that can be changed, or was changed. */
  synchronized long accesses() {
    return accesses;
  }

  /** Something that is not an attribute has changed. */
  synchronized void noteOtherChange() {
    accesses++;
  }

  /** The attribute is being set or removed, listeners and all, until {@link #changed} is called. */
  synchronized void changing(String name) {
    accesses++;
    touched.add(name);
    holders.add(name);
    changing.merge(name, 1, Integer::sum);
    unreadable.remove(name);
  }

  /** It is done, whether it succeeded or not. */
  synchronized void changed(String name) {
    accesses++;
    changing.computeIfPresent(name, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Makes the objects of all attributes that can be read. */
  synchronized void readAll() {
    for (String field : new ArrayList<>(stored.keySet())) {
      if (field.startsWith(ATTRIBUTE)) read(field.substring(ATTRIBUTE.length()));
    }
  }

  synchronized byte[] field(String name) {
    return stored.get(name);
  }

  /**
   * What has changed since the mesh was last told; `own` are fields that are not attributes, null
   * where there is none. `isDone`: the caller's request no longer uses its objects. Throws {@link
   * AttributeException} where an attribute cannot be carried.
   */
  synchronized Draft draft(Map<String, byte[]> own, boolean isWhole, boolean isDone) {
    Draft draft = new Draft();
    boolean hasOthers = session.requests.get() > 1;
    hasDeferred = false;
    if (isWhole) draft.change.set.putAll(stored);
    for (Map.Entry<String, byte[]> each : own.entrySet()) {
      if (!Arrays.equals(each.getValue(), stored.get(each.getKey()))) {
        draft.change.put(each.getKey(), each.getValue());
      }
    }
    for (Detached each : detached) {
      Baseline now = changeOf(each.name, each.value, each.baseline, hasOthers, isDone);
      if (now == null) continue;
      put(draft, each.name, now);
      draft.returned.add(each);
    }
    // A listener may use other attributes while it packs its state.
    Set<String> done = new HashSet<>();
    while (done.size() < touched.size()) {
      for (String name : touched.toArray(new String[0])) {
        if (!done.add(name) || changing.containsKey(name)) continue;
        draftAttribute(draft, name, hasOthers, isDone);
      }
    }
    return draft;
  }

  /** The mesh has what the draft says. */
  synchronized void saved(Draft draft) {
    stored.putAll(draft.change.set);
    for (String field : draft.change.removed) stored.remove(field);
    draft.baselines.forEach(
        (name, baseline) -> {
          if (baseline == null) baselines.remove(name);
          else baselines.put(name, baseline);
        });
    for (Detached each : draft.returned) {
      detached.remove(each);
      values.put(each.name, each.value);
      touched.add(each.name);
    }
  }

  /**
   * Takes in what the mesh has. What was changed here and not saved yet stays, and will be saved as
   * the later write; of what others changed, requests under way keep the objects that they hold.
   */
  synchronized void rebase(Map<String, byte[]> fields, boolean hasOthers) {
    Set<String> names = new HashSet<>(stored.keySet());
    names.addAll(fields.keySet());
    for (String field : names) {
      byte[] before = stored.get(field);
      byte[] now = fields.get(field);
      if (Arrays.equals(before, now)) continue;
      if (field.startsWith(ATTRIBUTE)) {
        rebaseAttribute(field.substring(ATTRIBUTE.length()), before != null, hasOthers);
      }
      if (now == null) stored.remove(field);
      else stored.put(field, now);
    }
  }

  /** Whether an attribute was left for another request to save. */
  synchronized boolean hasDeferred() {
    return hasDeferred;
  }

  /** The current thread's request has ended. */
  synchronized void leave() {
    holders.leave();
  }

  /**
   * Stops tracking the objects that were handed out; false if a new request has begun. `isSpoiled`:
   * they could not be saved, and are read again.
   */
  synchronized boolean rest(boolean isSpoiled) {
    if (session.requests.get() > 0) return false;
    for (String name : touched) {
      if (!isSpoiled || local.contains(name)) continue;
      values.remove(name);
      baselines.remove(name);
    }
    touched.clear();
    detached.clear();
    return true;
  }

  synchronized boolean hasLocal() {
    return !local.isEmpty();
  }

  /** The attributes that exist only on this server. */
  synchronized Map<String, Object> localValues() {
    Map<String, Object> found = new HashMap<>(values);
    found.keySet().retainAll(local);
    return found;
  }

  synchronized void addLocal(String name, Object value) {
    if (values.putIfAbsent(name, value) == null) local.add(name);
  }

  /** Every field that the mesh is known to have, for a session that it has lost. */
  synchronized Map<String, byte[]> all() {
    return new LinkedHashMap<>(stored);
  }

  private void rebaseAttribute(String name, boolean wasStored, boolean hasOthers) {
    Baseline baseline = baselines.remove(name);
    if (changing.containsKey(name)) return;
    unreadable.remove(name);
    Object value = values.get(name);
    if (touched.contains(name)) {
      if (value == null ? wasStored : isChanged(value, baseline)) return;
      if (hasOthers && value != null) detached.add(new Detached(name, value, baseline));
      touched.remove(name);
    }
    values.remove(name);
    local.remove(name);
  }

  /** A value that cannot be encoded now counts as changed. Saving it decides. */
  private boolean isChanged(Object value, Baseline baseline) {
    if (baseline == null) return true;
    try {
      return !AttributeCodec.isSame(baseline.active, codec.encode(value));
    } catch (IOException | RuntimeException | LinkageError error) {
      // A listener may be serializable only when it is packed, and then `active` is null.
      return baseline.active != null;
    }
  }

  private void draftAttribute(Draft draft, String name, boolean hasOthers, boolean isDone) {
    Object value = values.get(name);
    Baseline now = null;
    if (value == null) {
      local.remove(name);
      if (!stored.containsKey(ATTRIBUTE + name)) return;
    } else {
      now = changeOf(name, value, baselines.get(name), hasOthers, isDone);
      if (now == null) return;
    }
    put(draft, name, now);
    draft.returned.removeIf(each -> each.name.equals(name));
  }

  /** Null removes the attribute. */
  private void put(Draft draft, String name, Baseline now) {
    byte[] bytes = now == null ? null : codec.sign(ATTRIBUTE + name, now.packed);
    draft.change.put(ATTRIBUTE + name, bytes);
    draft.baselines.put(name, now);
    if (now == null) return;
    // It shares the stored array, to save memory.
    if (now.active == now.packed) now.active = bytes;
    now.packed = bytes;
  }

  /** Null where the value is unchanged, stays on this server, or is left for a later save. */
  private Baseline changeOf(
      String name, Object value, Baseline before, boolean hasOthers, boolean isDone) {
    if (session.isLocal(name, value)) {
      local.add(name);
      return null;
    }
    List<Thread> others = holders.othersOf(name);
    boolean listens = Activation.listens(value) && value instanceof Serializable;
    // Packing may take the object apart, so no request may be using it.
    boolean mustWait = listens && !(isDone && (!hasOthers || others.isEmpty()));
    hasDeferred |= mustWait;
    try {
      if (!(value instanceof Serializable)) {
        throw new NotSerializableException(value.getClass().getName());
      }
      Baseline now =
          listens && !mustWait
              ? pack(value, before, others)
              : snapshot(value, before, hasOthers, others);
      local.remove(name);
      return now;
    } catch (IOException | RuntimeException | LinkageError error) {
      boolean isBusy = error instanceof AttributeCodec.BusyException;
      if (mustWait || (isBusy && hasOthers)) hasDeferred = true;
      else keepLocal(name, value, error);
      return null;
    }
  }

  private Baseline snapshot(Object value, Baseline before, boolean hasOthers, List<Thread> others)
      throws IOException {
    byte[] known = before == null ? null : before.active;
    byte[] bytes = codec.snapshot(value, known, hasOthers, others);
    return AttributeCodec.isSame(known, bytes) ? null : new Baseline(bytes, bytes);
  }

  /** Encodes a listener between its two calls, as Tomcat does when it stores a session. */
  private Baseline pack(Object value, Baseline before, List<Thread> others) throws IOException {
    byte[] known = before == null ? null : before.packed;
    Baseline now = new Baseline(null, null);
    Activation.willPassivate(session, value);
    try {
      now.packed = codec.snapshot(value, known, false, others);
    } finally {
      activate(value, now);
    }
    if (!AttributeCodec.isSame(known, now.packed)) return now;
    before.active = now.active;
    return null;
  }

  private void activate(Object value, Baseline baseline) {
    Activation.didActivate(session, value);
    baseline.active = encodingOf(value, null);
  }

  /** Returns `known` if that has the same bytes, or if the value cannot be encoded. */
  private byte[] encodingOf(Object value, byte[] known) {
    try {
      byte[] bytes = codec.encode(value);
      return AttributeCodec.isSame(known, bytes) ? known : bytes;
    } catch (IOException | RuntimeException | LinkageError reportedWhenSaved) {
      return known;
    }
  }

  /** Throws unless the application may keep such a value on this server. */
  private void keepLocal(String name, Object value, Throwable error) {
    String type = value.getClass().getName();
    if (!session.owner.keepsLocal(error instanceof AttributeCodec.NotAllowedException)) {
      boolean isBusy = error instanceof AttributeCodec.BusyException;
      Problem problem = isBusy ? Problem.SM_TOMCAT_ATTRIBUTE_BUSY : Problem.SM_TOMCAT_ATTRIBUTE;
      throw new AttributeException(problem.message(name, type, error), error);
    }
    local.add(name);
    session.owner.warnOnce(Problem.SM_TOMCAT_ATTRIBUTE_SKIPPED, name, type, error);
  }
}
