package sessionmesh.tomcat.internal.attribute;

/** The point at which a save happens. */
public enum SaveTrigger {
  /** The response is being flushed, and the application may still be using its objects. */
  FLUSH,
  /** The response is complete, although filters may still change the session. */
  COMPLETE,
  /** The application has finished with the request. */
  END,
  /**
   * A later attempt to save attributes that an earlier save had to skip, usually on the background
   * thread of {@code SessionWatcher}. It does not wait for a value that is locked.
   */
  RETRY
}
