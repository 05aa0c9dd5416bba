package sessionmesh.tomcat.internal.request;

import org.apache.tomcat.util.http.MimeHeaders;

/**
 * A session cookie that the application sends itself, for example to renew its age. The application
 * knows only the session's id, which names the old route after a failover.
 */
final class OwnCookie {
  private final String withId;
  private final String withRoute;

  OwnCookie(String name, String id, String value) {
    withId = name + "=" + id;
    withRoute = name + "=" + value;
  }

  /** Replaces only the value, so that the cookie keeps the application's attributes. */
  void rewriteIn(MimeHeaders headers) {
    for (int at = headers.findHeader("Set-Cookie", 0);
        at >= 0;
        at = headers.findHeader("Set-Cookie", at + 1)) {
      String line = headers.getValue(at).toString();
      if ((line + ";").startsWith(withId + ";"))
        headers.getValue(at).setString(withRoute + line.substring(withId.length()));
    }
  }
}
