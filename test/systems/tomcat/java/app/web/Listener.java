package web;

import jakarta.servlet.http.HttpSessionAttributeListener;
import jakarta.servlet.http.HttpSessionBindingEvent;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Notes what Tomcat tells of each session. */
public final class Listener
    implements HttpSessionListener, HttpSessionAttributeListener, HttpSessionIdListener {
  /** Benchmarks change one session millions of times. */
  private static final int LENGTH_MAX = 200;

  private static final Map<String, String> HEARD = new ConcurrentHashMap<>();

  static String heard(String id) {
    return HEARD.getOrDefault(id, "");
  }

  private static void note(HttpSessionEvent event, String what) {
    String id = event.getSession().getId();
    HEARD.merge(id, what, (all, last) -> all.length() > LENGTH_MAX ? all : all + " " + last);
  }

  @Override
  public void sessionCreated(HttpSessionEvent event) {
    note(event, "created");
  }

  @Override
  public void sessionDestroyed(HttpSessionEvent event) {
    note(event, "destroyed");
  }

  @Override
  public void attributeAdded(HttpSessionBindingEvent event) {
    note(event, "added");
  }

  @Override
  public void attributeReplaced(HttpSessionBindingEvent event) {
    note(event, "replaced");
  }

  @Override
  public void attributeRemoved(HttpSessionBindingEvent event) {
    note(event, "removed");
  }

  @Override
  public void sessionIdChanged(HttpSessionEvent event, String oldId) {
    if (HEARD.containsKey(oldId)) HEARD.put(event.getSession().getId(), heard(oldId));
    note(event, "renamed");
  }
}
