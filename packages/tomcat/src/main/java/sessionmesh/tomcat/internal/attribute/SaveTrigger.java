package sessionmesh.tomcat.internal.attribute;

/** When a save happens. */
public enum SaveTrigger {
  /** The application goes on using its objects. */
  FLUSH,
  /** The response is complete, although filters may still change the session. */
  COMPLETE,
  /** The application has returned. */
  END,
  /** The watcher tries again what was left for later, and waits for no lock. */
  RETRY
}
