package sessionmesh.tomcat.internal.handover;

import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.sidecar.Version;

/** What the {@link HandOver} needs of this Tomcat's copy of a session. */
public interface SessionCopy {
  String id();

  Turns turns();

  /** Whether no other Tomcat can know the session yet. */
  boolean isPrivate();

  /** Loads the session unless the copy has this version. Returns false if the sidecar is down. */
  boolean load(Version latest);

  /**
   * Keeps the running requests' changes from the session's id, which this request is about to end.
   * Returns whether the waiters would miss no change.
   */
  boolean closeIfChanged(SessionAccess access, boolean isLogout, long askedAtNanos, long forMs);
}
