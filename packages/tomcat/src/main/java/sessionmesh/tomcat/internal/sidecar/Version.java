package sessionmesh.tomcat.internal.sidecar;

/** The sidecar's identifier for one state of one session, similar to an ETag. */
public final class Version {
  /** A load with this version returns all fields. */
  public static final Version NONE = new Version("");

  /** The name that identifies the session in MESH.CHANGES, or null if this version has none. */
  public final String sessionName;

  final String text;

  Version(String text) {
    this.text = text;
    int colon = text.indexOf(':');
    sessionName = colon < 0 ? null : text.substring(0, colon);
  }

  /** Whether the session id has ended, through a logout or an id change. */
  public boolean hasIdEnded() {
    return text.endsWith(":destroyed") || isReplaced();
  }

  public boolean isReplaced() {
    return text.endsWith(":replaced");
  }

  /** Whether both versions are equal, and are not {@link #NONE}. */
  public boolean matches(Version other) {
    return !text.isEmpty() && text.equals(other.text);
  }
}
