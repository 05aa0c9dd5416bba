package sessionmesh.tomcat;

/**
 * Thrown when the sidecar cannot be reached, is not ready, or refuses a command. The message says
 * what to check.
 *
 * <p>The session is not lost, and the same request may succeed a moment later. If the option {@code
 * onError} is "fail", {@link MeshValve} answers the request with 503.
 */
public final class MeshUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MeshUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
