package sessionmesh.tomcat.internal.keep;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.catalina.Manager;
import org.apache.catalina.Session;
import org.apache.catalina.session.StandardSession;

/**
 * Reads the sessions that a plain Manager has in memory. It avoids `findSession`, which swaps a
 * session in, and `isValid`, which ends one.
 */
public final class LiveSessionReader {
  private static final int NAMES_MAX = 50_000;
  private static final int NAME_LENGTH_MAX = 200;

  /** Tomcat keeps these for itself, and no Manager shares them. */
  private static final List<String> TOMCATS =
      Arrays.asList(
          "javax.security.auth.subject",
          "org.apache.tomcat.websocket.server.WsHttpSessionBindingListener");

  final List<StandardSession> sessions = new ArrayList<>();

  /** Whether several sessions have this very object as a name. */
  private final Map<String, Boolean> isCommon = new IdentityHashMap<>();

  public LiveSessionReader(Manager manager) {
    int names = 0;
    for (Session each : manager.findSessions()) {
      if (!(each instanceof StandardSession)) continue;
      sessions.add((StandardSession) each);
      Map<String, Object> values = names < NAMES_MAX ? of((StandardSession) each) : null;
      if (values == null) continue;
      names += values.size();
      for (String name : values.keySet()) isCommon.put(name, isCommon.containsKey(name));
    }
  }

  /** Whether any user would lose something with these sessions. */
  public boolean hasAny() {
    return !isCommon.isEmpty() || sessions.stream().anyMatch(each -> each.getPrincipal() != null);
  }

  /** The attributes, or null if the session has ended. */
  @SuppressWarnings("PMD.ReturnEmptyCollectionRatherThanNull") // reason: an empty session is live
  static Map<String, Object> of(StandardSession session) {
    Map<String, Object> values = new TreeMap<>();
    try {
      for (String name : Collections.list(session.getAttributeNames())) {
        Object value = session.getAttribute(name);
        if (value != null && !TOMCATS.contains(name)) values.put(name, value);
      }
    } catch (IllegalStateException hasEnded) {
      return null;
    }
    return values;
  }

  /**
   * Empty for a name that was made for one session, because it may contain an address or an id. The
   * code's own names are interned, or are one object in all sessions.
   */
  @SuppressWarnings({
    "PMD.StringInstantiation",
    "PMD.UseEqualsToCompareStrings"
  }) // reason: the identity tells
  String shown(String name) {
    boolean isConstant = isCommon.getOrDefault(name, false) || new String(name).intern() == name;
    return isConstant ? name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)) : "";
  }
}
