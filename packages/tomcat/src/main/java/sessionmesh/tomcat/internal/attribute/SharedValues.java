package sessionmesh.tomcat.internal.attribute;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sessionmesh.tomcat.internal.report.CollectionNames;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.RecallingOutput;

/**
 * Warns when the value of one attribute is changed in place while another attribute refers to it.
 * Each attribute is serialized by itself, so another Tomcat gets two objects. Other shared objects
 * are ignored, because most are constants, such as a time zone's arrays.
 *
 * <p>Such a reference begins in a request that uses both attributes, and either changes the holder
 * or sets the value. So a save without a change looks for nothing. One instance serves one save.
 */
public final class SharedValues {
  /** How many values are looked for in one attribute. */
  public static final int CANDIDATES_MAX = 64;

  /** Spring keeps a bean with a destroy method here too, which the application cannot avoid. */
  private static final String SPRING_CALLBACK_PREFIX =
      "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

  private final List<Snapshot> snapshots;
  private final SessionContent content;
  private final List<Attribute> newValues = new ArrayList<>(0);

  SharedValues(List<Snapshot> snapshots, SessionContent content) {
    this.snapshots = snapshots;
    this.content = content;
    for (Snapshot each : snapshots) {
      if (isNew(each.attribute) && mayBeHeld(each.attribute)) newValues.add(each.attribute);
    }
  }

  /** Whether an attribute's value is worth looking for in the other attributes. */
  public static boolean mayBeHeld(String name, Object value) {
    return value instanceof Serializable
        && !AttributeCodec.isImmutable(value)
        && CollectionNames.collectionOf(name) == null;
  }

  /** Whether the application can do something about this attribute's references. */
  public static boolean mayHold(String name) {
    return !name.startsWith(SPRING_CALLBACK_PREFIX);
  }

  private static boolean mayBeHeld(Attribute attribute) {
    return mayBeHeld(attribute.name, attribute.value);
  }

  private static boolean isNew(Attribute attribute) {
    return attribute.activeDigest == null;
  }

  /** Notes which values the attribute that was just serialized refers to. Runs on a helper. */
  void onWritten(Attribute holder, RecallingOutput stream, boolean isChanged) {
    if ((!isChanged && newValues.isEmpty()) || !mayHold(holder.name)) return;
    List<Attribute> candidates =
        (isChanged ? usedOrHeldBy(holder) : newValues)
            .stream()
                .filter(each -> !each.name.equals(holder.name))
                .limit(CANDIDATES_MAX)
                .collect(Collectors.toList());
    Set<Object> held =
        stream.writtenAmong(candidates.stream().map(it -> it.value).collect(Collectors.toList()));
    if (!held.isEmpty()) holder.hasHeld = true;
    for (Attribute each : candidates) {
      if (held.contains(each.value)) each.holder = holder;
      else if (each.holder == holder) each.holder = null;
    }
  }

  /** The holder may also have let go of a value that this request has not used. */
  private List<Attribute> usedOrHeldBy(Attribute holder) {
    List<Attribute> found = content.liveAttributes();
    found.removeIf(each -> each.holder != holder);
    for (Snapshot each : snapshots) {
      if (mayBeHeld(each.attribute)) found.add(each.attribute);
    }
    return found;
  }

  /**
   * Call it when the snapshots are filled.
   *
   * @param hasChanged whether a value that this save has not serialized has changed
   */
  void warnOfChanges(Warnings warnings, Predicate<Attribute> hasChanged) {
    for (Snapshot each : snapshots) {
      Attribute changed = each.attribute;
      if (each.kind != Snapshot.Kind.VALUE || (changed.holder == null && !changed.hasHeld))
        continue;
      if (isNew(changed) || !each.isChanged()) continue;
      warn(warnings, changed);
      // The request may have changed the other object through this one.
      for (Attribute held : content.liveAttributes()) {
        if (held.holder == changed && hasChanged.test(held)) warn(warnings, held);
      }
    }
  }

  private void warn(Warnings warnings, Attribute changed) {
    Attribute holder = changed.holder;
    changed.holder = null;
    if (holder == null) return;
    // Two attributes that refer to each other get one warning.
    if (holder.holder == changed) holder.holder = null;
    if (content.liveAttributes().contains(holder))
      warnings.onSharedObject(changed.name, holder.name);
  }
}
