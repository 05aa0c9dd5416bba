package sessionmesh.tomcat.internal.keep;

import java.security.Principal;
import java.util.Map;
import org.apache.catalina.session.StandardSession;

/**
 * A snapshot of a passivated session. It is taken before Tomcat writes the session, because writing
 * removes the attributes that cannot be serialized.
 */
final class PassivatedSession {
  final String id;
  final long createdMs;
  final long lastAccessedMs;
  final int maxInactiveSeconds;
  final String authType;
  final Principal principal;
  final Map<String, Object> values;

  PassivatedSession(StandardSession session) {
    id = session.getIdInternal();
    createdMs = session.getCreationTimeInternal();
    lastAccessedMs = System.currentTimeMillis() - session.getIdleTimeInternal();
    maxInactiveSeconds = session.getMaxInactiveInterval();
    authType = session.getAuthType();
    principal = session.getPrincipal();
    values = LiveSessionReader.attributesOf(session);
  }

  boolean hasEnded() {
    return values == null || id == null;
  }
}
