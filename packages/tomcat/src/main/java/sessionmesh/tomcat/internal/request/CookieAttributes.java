package sessionmesh.tomcat.internal.request;

import java.util.regex.Pattern;
import org.apache.catalina.Context;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.ApplicationSessionCookieConfig;
import sessionmesh.tomcat.internal.report.Problem;

/** Gives version cookies the scope of the session cookie, so that browsers send them together. */
final class CookieAttributes {
  private static final Pattern EXCLUDED_PARTS =
      Pattern.compile("^[^;]*|; *(?:Max-Age=|Expires=|HttpOnly)[^;]*", Pattern.CASE_INSENSITIVE);

  private CookieAttributes() {}

  /** Returns the session cookie's attributes, such as "; Domain=example.com; Path=/; Secure". */
  static String of(Context context, Request request, Response response) {
    try {
      // Uses reflection, because Cookie is in javax.* in Tomcat 9 and in jakarta.* later.
      Object cookie =
          ApplicationSessionCookieConfig.class
              .getMethod("createSessionCookie", Context.class, String.class, boolean.class)
              .invoke(null, context, "id", request.isSecure());
      Object header =
          Response.class
              .getMethod("generateCookieString", cookie.getClass())
              .invoke(response, cookie);
      return EXCLUDED_PARTS.matcher((String) header).replaceAll("");
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
    }
  }
}
