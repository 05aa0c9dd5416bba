package sessionmesh.tomcat.internal.keep;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardSession;

/** A session from a file, which no Manager holds, and the values that it has lost on its way. */
public final class SavedSession extends StandardSession {
  private static final long serialVersionUID = 1L;

  /** What to call each value that is left out. */
  public final transient Set<String> leftOut = new HashSet<>();

  private final transient Map<String, String> labels = new HashMap<>();

  SavedSession(Manager manager) {
    super(manager);
  }

  /** `setId` would add it to the Manager. */
  void begin(String savedId, long createdMs, long usedMs) {
    id = savedId;
    creationTime = createdMs;
    lastAccessedTime = usedMs;
    thisAccessedTime = usedMs;
    isValid = true;
  }

  /** `value` is null if it could not be written or read. */
  void put(String name, String label, Object value) {
    labels.put(name, label);
    if (value == null || exclude(name, value)) leaveOut(name);
    else attributes.put(name, value);
  }

  /** No listener hears of it. */
  public void leaveOut(String name) {
    Object value = attributes.remove(name);
    leftOut.add(
        labels.computeIfAbsent(name, key -> SessionValuesFile.labelOf("\"" + key + "\"", value)));
  }
}
