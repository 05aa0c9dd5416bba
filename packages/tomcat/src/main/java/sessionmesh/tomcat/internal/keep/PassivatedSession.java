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
  final long usedMs;
  final int idleSeconds;
  final String authType;
  final Principal principal;
  final Map<String, Object> values;

  PassivatedSession(StandardSession session) {
    id = session.getIdInternal();
    createdMs = session.getCreationTimeInternal();
    usedMs = System.currentTimeMillis() - session.getIdleTimeInternal();
    idleSeconds = session.getMaxInactiveInterval();
    authType = session.getAuthType();
    principal = session.getPrincipal();
    values = LiveSessionReader.of(session);
  }

  boolean hasEnded() {
    return values == null || id == null;
  }
}
