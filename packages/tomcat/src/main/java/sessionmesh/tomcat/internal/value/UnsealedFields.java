package sessionmesh.tomcat.internal.value;

import java.util.Arrays;
import java.util.List;

/**
 * The session fields that are never encrypted. They contain no cookie, and let an administrator see
 * which user a session belongs to.
 */
public final class UnsealedFields {
  public static final String PRINCIPAL = "p";
  public static final String FORM_PRINCIPAL = "n:PRINCIPAL";
  public static final String CREATED_AT = "m";

  /** The version of the application that made the session. Absent for the empty version. */
  public static final String APPLICATION_VERSION = "v";

  /** The login by which the sidecar indexes the session. */
  public static final String USER = "mesh:user";

  static final List<String> ALL =
      Arrays.asList(PRINCIPAL, FORM_PRINCIPAL, CREATED_AT, APPLICATION_VERSION, USER);

  private UnsealedFields() {}
}
