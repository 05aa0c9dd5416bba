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

  /** Whether a Tomcat of 0.19, which takes no turns, has marked the session as held. */
  boolean hasMark();

  /** Waits until that mark is gone, and loads the session. Returns false if it has given up. */
  boolean awaitMark(long waitMs);
}
