package sessionmesh.tomcat.internal.session;

import org.apache.catalina.Session;
import org.apache.catalina.connector.Request;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.request.Exchange;

/**
 * Moves a user's cookie to another `jvmRoute`, while the session keeps its id. A proxy takes all
 * after the first dot for the route, so the cookie hides the id's own dots:
 *
 * <pre>
 *   the id  ABC.one     its cookie on the Tomcat "two"  ABC~one~.two
 * </pre>
 */
public final class Routes {
  private Routes() {}

  /** The id that a cookie stands for. `cookie` may be null. */
  public static String idOf(String cookie) {
    int dot = cookie == null ? -1 : cookie.indexOf('.');
    if (dot < 1 || cookie.charAt(dot - 1) != '~') return cookie;
    return cookie.substring(0, dot - 1).replace('~', '.');
  }

  /**
   * Shows the application the id in place of the cookie. With a `route`, it also gives the user a
   * cookie that names it.
   */
  public static void bind(Request request, String route) {
    String cookie = request.getRequestedSessionId();
    // After an asynchronous dispatch, the request is here for the second time.
    if (cookie == null || request.isAsync()) return;
    String id = idOf(cookie);
    if (route != null && !hasRoute(cookie, route) && canMove(request, id)) {
      MeshSession session = (MeshSession) request.getSessionInternal(false);
      String moved = hasRoute(id, route) ? id : id.replace('.', '~') + "~." + route;
      Exchange.begin().offerCookie(session, moved, () -> stillHas(session, id));
    }
    request.setRequestedSessionId(id);
  }

  /** After a login during the request, a cookie with the old id would replace the new one. */
  private static boolean stillHas(MeshSession session, String id) {
    try {
      return session.isLive() && !session.sync.hasLostId() && id.equals(session.getIdInternal());
    } catch (MeshUnavailableException error) {
      session.services.outcomes.onOutage();
      return false;
    }
  }

  private static boolean hasRoute(String cookie, String route) {
    return route.isEmpty() || route.equals(cookie.substring(cookie.indexOf('.') + 1));
  }

  private static boolean canMove(Request request, String id) {
    if (!request.isRequestedSessionIdFromCookie() || id.indexOf('~') >= 0) return false;
    Session session = request.getSessionInternal(false);
    return session instanceof MeshSession
        && ((MeshSession) session).isShared()
        && id.equals(session.getIdInternal());
  }
}
