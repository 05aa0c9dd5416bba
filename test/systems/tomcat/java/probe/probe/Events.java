package probe;

import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Notes what listeners hear, and uses the session around each request as CDI containers do. */
public final class Events
    implements HttpSessionListener,
        HttpSessionIdListener,
        HttpSessionAttributeListener,
        ServletRequestListener {
  private static final Map<String, String> HEARD = new ConcurrentHashMap<>();
  private static final Map<String, String> PAIRS = new ConcurrentHashMap<>();

  static String heard(String id) {
    return HEARD.getOrDefault(id, "");
  }

  static void note(HttpSession session, String what) {
    HEARD.merge(session.getId(), what, (all, last) -> all + " " + last);
  }

  /** How often this Tomcat's listeners heard the session begin and end. */
  static String pairs(String id) {
    return PAIRS.getOrDefault(id, "");
  }

  /** In /greeting, it sets a new session up. */
  @Override
  public void sessionCreated(HttpSessionEvent event) {
    HttpSession session = event.getSession();
    PAIRS.merge(session.getId(), "+", String::concat);
    if (!session.getServletContext().getContextPath().equals("/greeting")) return;
    session.setMaxInactiveInterval(600);
    session.setAttribute("role", "guest");
    session.setAttribute("list", new ArrayList<>());
    ((List<?>) session.getAttribute("list")).clear();
  }

  @Override
  public void sessionDestroyed(HttpSessionEvent event) {
    PAIRS.merge(event.getSession().getId(), "-", String::concat);
    note(event.getSession(), "destroyed:" + event.getSession().getAttribute("last"));
  }

  @Override
  public void sessionIdChanged(HttpSessionEvent event, String oldId) {
    PAIRS.merge(event.getSession().getId(), pairs(oldId), (now, before) -> before + now);
    note(event.getSession(), "renamed");
  }

  @Override
  public void attributeAdded(HttpSessionBindingEvent event) {
    if (event.getName().equals("watched")) note(event.getSession(), "added");
  }

  @Override
  public void requestInitialized(ServletRequestEvent event) {
    HttpServletRequest request = (HttpServletRequest) event.getServletRequest();
    HttpSession session = request.getSession(false);
    if (session == null || request.getParameter("afterwards") == null) return;
    request.setAttribute("list", session.getAttribute("list"));
  }

  @Override
  @SuppressWarnings("unchecked") // reason: the tests put nothing else there
  public void requestDestroyed(ServletRequestEvent event) {
    List<String> list = (List<String>) event.getServletRequest().getAttribute("list");
    if (list != null) list.add(event.getServletRequest().getParameter("afterwards"));
  }
}
