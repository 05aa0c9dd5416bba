package sessionmesh.tomcat.internal.request;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.catalina.connector.Request;
import org.apache.tomcat.util.http.MimeHeaders;

/** Reads the version cookies from a request's headers. */
final class RequestCookies {
  private static final String COOKIE_PREFIX = "mesh-token-";

  private RequestCookies() {}

  static Map<String, String> versionCookiesOf(Request request) {
    Map<String, String> cookies = new LinkedHashMap<>();
    MimeHeaders headers = request.getCoyoteRequest().getMimeHeaders();
    for (int at = headers.findHeader("Cookie", 0);
        at >= 0;
        at = headers.findHeader("Cookie", at + 1)) {
      for (String pair : headers.getValue(at).toString().split(";"))
        addIfVersionCookie(cookies, pair.trim());
    }
    return cookies;
  }

  private static void addIfVersionCookie(Map<String, String> cookies, String pair) {
    int equals = pair.indexOf('=');
    if (equals < 0 || !pair.startsWith(COOKIE_PREFIX)) return;
    String name = pair.substring(0, equals).trim();
    cookies.put(name, pair.substring(equals + 1).trim().replace("\"", ""));
  }
}
