package sessionmesh.tomcat;

/**
 * Thrown when a session attribute cannot be replicated: it is not serializable, its class is not
 * allowed, or it makes the session too large. The message gives the reason and the remedy.
 *
 * <p>It is not thrown for an unreadable value from another server. Such a value is kept as bytes,
 * and is hidden from the application.
 */
public final class AttributeException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public AttributeException(String message, Throwable cause) {
    super(message, cause);
  }
}
