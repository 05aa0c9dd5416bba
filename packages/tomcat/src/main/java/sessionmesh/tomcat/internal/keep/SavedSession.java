package sessionmesh.tomcat.internal.keep;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.report.CollectionNames;

/**
 * A session that was read from a file, with a list of the values that could not be restored. It is
 * not added to any Manager.
 */
public final class SavedSession extends StandardSession {
  private static final long serialVersionUID = 1L;

  /** A label for each value that could not be restored, for use in messages. */
  public final transient Set<String> leftOut = new HashSet<>();

  private final transient Map<String, String> labels = new HashMap<>();

  SavedSession(Manager manager) {
    super(manager);
  }

  /**
   * Sets the id and the times directly, because {@code setId} would add the session to the Manager.
   */
  void initialize(String savedId, long createdMs, long lastAccessedMs) {
    id = savedId;
    creationTime = createdMs;
    lastAccessedTime = lastAccessedMs;
    thisAccessedTime = lastAccessedMs;
    isValid = true;
  }

  /**
   * Adds an attribute, or records it as left out.
   *
   * @param value null if the value could not be written or read
   */
  void put(String name, String label, Object value) {
    labels.put(name, label);
    if (value == null || exclude(name, value)) leaveOut(name);
    else attributes.put(name, value);
  }

  /** Removes an attribute without notifying listeners, and records it as left out. */
  public void leaveOut(String name) {
    Object value = attributes.remove(name);
    String quoted = "\"" + CollectionNames.forReport(name) + "\"";
    leftOut.add(labels.computeIfAbsent(name, key -> SessionValuesFile.labelOf(quoted, value)));
  }
}
