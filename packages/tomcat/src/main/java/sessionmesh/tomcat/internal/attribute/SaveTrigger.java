package sessionmesh.tomcat.internal.attribute;

/** The point at which a save happens. */
public enum SaveTrigger {
  /** The response is being flushed, and the application may still be using its objects. */
  FLUSH,
  /** The response is complete, although filters may still change the session. */
  COMPLETE,
  /** The application has finished with the request. */
  END,
  /** A later attempt to save deferred attributes, mostly by the watcher. It waits for no lock. */
  RETRY
}
