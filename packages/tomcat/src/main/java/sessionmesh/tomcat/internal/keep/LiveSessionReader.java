package sessionmesh.tomcat.internal.keep;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.catalina.Manager;
import org.apache.catalina.Session;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.report.CollectionNames;

/**
 * Reads the sessions that one of Tomcat's own Managers has in memory, without side effects. It
 * avoids {@code findSession}, which can swap a session in, and {@code isValid}, which can expire
 * one.
 */
public final class LiveSessionReader {
  private static final int NAMES_MAX = 50_000;
  private static final int NAME_LENGTH_MAX = 200;

  /** The names of Tomcat's internal attributes, which no Manager replicates. */
  private static final List<String> INTERNAL_ATTRIBUTES =
      Arrays.asList(
          "javax.security.auth.subject",
          "org.apache.tomcat.websocket.server.WsHttpSessionBindingListener");

  final List<StandardSession> sessions = new ArrayList<>();

  /** For each attribute name, whether several sessions use the same String instance for it. */
  private final Map<String, Boolean> isSharedName = new IdentityHashMap<>();

  /** Each name can be tested only once, because the test interns it. */
  private final Map<String, Boolean> isConstantCollection = new HashMap<>();

  public LiveSessionReader(Manager manager) {
    int nameCount = 0;
    for (Session each : manager.findSessions()) {
      if (!(each instanceof StandardSession)) continue;
      sessions.add((StandardSession) each);
      Map<String, Object> values =
          nameCount < NAMES_MAX ? attributesOf((StandardSession) each) : null;
      if (values == null) continue;
      nameCount += values.size();
      for (String name : values.keySet()) isSharedName.put(name, isSharedName.containsKey(name));
    }
  }

  /** Whether any session has an attribute or a logged-in user. */
  public boolean hasUserData() {
    return !isSharedName.isEmpty()
        || sessions.stream().anyMatch(each -> each.getPrincipal() != null);
  }

  /** The attributes, or null if the session has ended. */
  @SuppressWarnings("PMD.ReturnEmptyCollectionRatherThanNull") // reason: an empty session is live
  static Map<String, Object> attributesOf(StandardSession session) {
    Map<String, Object> values = new TreeMap<>();
    try {
      for (String name : Collections.list(session.getAttributeNames())) {
        Object value = session.getAttribute(name);
        if (value != null && !INTERNAL_ATTRIBUTES.contains(name)) values.put(name, value);
      }
    } catch (IllegalStateException hasEnded) {
      return null;
    }
    return values;
  }

  /**
   * Returns an attribute's name for reports, or an empty string if the name was computed for one
   * session, because it may then contain an address or an id. A name counts as a constant if it is
   * interned, or if several sessions share the same String instance. The elements of a collection
   * get its name, if an equal name is interned.
   */
  @SuppressWarnings({
    "PMD.StringInstantiation",
    "PMD.UseEqualsToCompareStrings"
  }) // reason: only identity shows that a name is interned
  String displayName(String name) {
    String collection = CollectionNames.collectionOf(name);
    boolean isConstant =
        collection == null
            ? isSharedName.getOrDefault(name, false) || new String(name).intern() == name
            : isConstantCollection.computeIfAbsent(collection, copy -> copy.intern() != copy);
    String shown = collection == null ? name : collection;
    return isConstant ? shown.substring(0, Math.min(shown.length(), NAME_LENGTH_MAX)) : "";
  }
}
