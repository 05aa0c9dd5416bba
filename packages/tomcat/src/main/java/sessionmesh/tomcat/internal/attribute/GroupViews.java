package sessionmesh.tomcat.internal.attribute;

import static sessionmesh.tomcat.internal.attribute.AttributeView.DEFAULT_PREFIX;
import static sessionmesh.tomcat.internal.attribute.AttributeView.LOCAL_PREFIX;
import static sessionmesh.tomcat.internal.attribute.AttributeView.VALUE_PREFIX;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps each attribute group of the option {@code together} consistent within one session, so that
 * a request never sees or saves a mix of two versions of a group.
 *
 * <p>Requests share the session's latest view. When another Tomcat changes a group, the requests
 * that have used the group keep its old fields and objects in an outdated view. Each object records
 * the view in which it was read or set. So whichever request saves a change, the group is written
 * as the request that made the change saw it.
 *
 * <p>For example, a slow request reads {@code org=1}. Another Tomcat writes {@code org=2,
 * role=guest}, which new requests get. The slow request then sets {@code role=admin} in its
 * outdated view. Its save writes {@code org=1, role=admin}, and its view becomes the latest again.
 *
 * <p>The monitor of {@link SessionContent} guards it.
 */
final class GroupViews {
  /** A new value in this field makes the sidecar write a save's unchanged and absent fields too. */
  private static final String GROUP_MARKER_FIELD = "mesh:together";

  private static final String[] PREFIXES = {VALUE_PREFIX, LOCAL_PREFIX, DEFAULT_PREFIX};

  private final AttributeGroups groups;
  private final AttributeView latest;
  private final List<SessionAccess> accesses;
  private final List<Attribute> toUnbind;
  private final List<Attribute> toRebind;

  /** All fields of one group, as one view has them. A null value removes its field. */
  static final class Write {
    final Map<String, byte[]> fields = new LinkedHashMap<>();
    private final List<String> group;
    private final AttributeView view;

    private Write(List<String> group, AttributeView view) {
      this.group = group;
      this.view = view;
    }
  }

  /**
   * Shares the given state with the {@link SessionContent} that owns it.
   *
   * @param accesses the running requests
   * @param toUnbind receives the local-only values that have to be unbound
   * @param toRebind receives the objects that may have to be bound again
   */
  GroupViews(
      AttributeGroups groups,
      AttributeView latest,
      List<SessionAccess> accesses,
      List<Attribute> toUnbind,
      List<Attribute> toRebind) {
    this.groups = groups;
    this.latest = latest;
    this.accesses = accesses;
    this.toUnbind = toUnbind;
    this.toRebind = toRebind;
  }

  /** The view in which a request finds this attribute. Without a request, it is the latest. */
  AttributeView viewOf(String name, SessionAccess access) {
    List<String> group = groups.groupOf(name);
    AttributeView pinned = group == null || access == null ? null : access.viewOf(group);
    return pinned == null ? latest : pinned;
  }

  AttributeView viewOf(Attribute attribute) {
    return attribute.outdatedView == null ? latest : attribute.outdatedView;
  }

  void put(AttributeView view, Attribute attribute) {
    attribute.outdatedView = view == latest ? null : view;
    view.objects.put(attribute.name, attribute);
  }

  /**
   * Pins a request to its current view of the attribute's group. All requests on that view then
   * save the same objects of the group. Otherwise one of them could store half of another's change.
   */
  void onUse(String name, SessionAccess access) {
    List<String> group = groups.groupOf(name);
    if (group == null) return;
    AttributeView view = access.pinView(group, latest);
    List<SessionAccess> accessesOnView = new ArrayList<>(accesses);
    accessesOnView.removeIf(each -> each.isFullySaved() || each.viewOf(group) != view);
    for (String member : group) {
      Attribute attribute = view.objects.get(member);
      if (accessesOnView.stream().noneMatch(each -> each.uses(attribute))) continue;
      for (SessionAccess each : accessesOnView) {
        if (!each.uses(attribute)) each.onUsed(attribute);
      }
    }
  }

  /** Moves each group that differs in the newly loaded fields to an outdated view. */
  void beforeLoad(Map<String, byte[]> loaded) {
    for (List<String> group : groups.all) {
      if (fieldsOf(group).stream()
          .anyMatch(field -> !Arrays.equals(latest.storedFields.get(field), loaded.get(field)))) {
        moveToOutdatedView(group);
      }
    }
  }

  /**
   * Returns a write of the whole group for each group that {@code changes} touches. A change to a
   * default value alone does not count.
   */
  List<Write> writesFor(AttributeView view, Map<String, byte[]> changes) {
    List<Write> writes = new ArrayList<>();
    for (List<String> group : groups.all) {
      if (group.stream().noneMatch(name -> AttributeView.hasNonDefaultValue(name, changes)))
        continue;
      Write write = new Write(group, view);
      for (String name : group) addFieldsOf(name, write, changes);
      write.fields.put(GROUP_MARKER_FIELD, AttributeView.newMarker());
      writes.add(write);
    }
    return writes;
  }

  private void addFieldsOf(String name, Write write, Map<String, byte[]> changes) {
    Map<String, byte[]> stored = write.view.storedFields;
    String valueField = VALUE_PREFIX + name;
    write.fields.put(valueField, changes.getOrDefault(valueField, stored.get(valueField)));

    // If the attribute is local-only on another Tomcat, this request saw it as absent. So the write
    // removes that value's marker.
    Attribute object = write.view.objects.get(name);
    byte[] marker = object != null && object.isLocal ? stored.get(LOCAL_PREFIX + name) : null;
    write.fields.put(LOCAL_PREFIX + name, changes.getOrDefault(LOCAL_PREFIX + name, marker));

    String defaultField = DEFAULT_PREFIX + name;
    if (stored.containsKey(defaultField) || latest.storedFields.containsKey(defaultField)) {
      write.fields.put(defaultField, changes.getOrDefault(defaultField, stored.get(defaultField)));
    }
  }

  /** Makes the written view of a group the latest one. */
  void onSaved(Write write) {
    if (write.view != latest) {
      moveToOutdatedView(write.group);
      for (Attribute each : move(write.group, write.view, latest)) {
        if (each.value != null) toRebind.add(each);
      }
    }
    write.fields.forEach(latest::store);
  }

  /** Copies the fields of a request's outdated views, for another copy of the session. */
  Map<List<String>, AttributeView> copyOutdatedViews(SessionAccess access) {
    Map<List<String>, AttributeView> copies = new HashMap<>(access.views());
    copies.values().removeIf(view -> view == latest);
    copies.replaceAll(GroupViews::copyFields);
    return copies;
  }

  /** Moves a group's objects, and the requests that have used it, to a new outdated view. */
  private void moveToOutdatedView(List<String> group) {
    for (Attribute each : move(group, latest, copyFields(group, latest))) {
      if (each.isLocal) toUnbind.add(each);
    }
  }

  /** Moves a group's objects and requests to another view, and returns the moved objects. */
  private List<Attribute> move(List<String> group, AttributeView from, AttributeView to) {
    List<Attribute> moved = new ArrayList<>();
    for (String name : group) {
      Attribute attribute = from.objects.remove(name);
      if (attribute == null) continue;
      put(to, attribute);
      moved.add(attribute);
    }
    for (SessionAccess each : accesses) each.onViewMoved(group, from, to);
    return moved;
  }

  private static AttributeView copyFields(List<String> group, AttributeView view) {
    AttributeView copy = new AttributeView();
    for (String field : fieldsOf(group)) copy.store(field, view.storedFields.get(field));
    return copy;
  }

  private static List<String> fieldsOf(List<String> group) {
    List<String> fields = new ArrayList<>();
    for (String name : group) {
      for (String prefix : PREFIXES) fields.add(prefix + name);
    }
    return fields;
  }
}
