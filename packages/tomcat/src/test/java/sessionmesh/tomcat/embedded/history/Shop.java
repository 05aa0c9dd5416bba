package sessionmesh.tomcat.embedded.history;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.servlet.AsyncContext;
import javax.servlet.DispatcherType;
import javax.servlet.ServletException;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpSession;
import javax.servlet.http.HttpSessionBindingEvent;
import javax.servlet.http.HttpSessionBindingListener;
import sessionmesh.tomcat.embedded.Server;

/** The application of the histories. It does one action at a time, as its request is told. */
final class Shop extends HttpServlet {
  private record Seat(int number) implements HttpSessionBindingListener, Serializable {
    @Override
    public void valueBound(HttpSessionBindingEvent event) {
      Machine.of(event).bound.incrementAndGet();
    }

    @Override
    public void valueUnbound(HttpSessionBindingEvent event) {
      Machine.of(event).bound.decrementAndGet();
    }
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    Click click = Click.from(request.getRemotePort());
    String action = click.report(Map.of("page", request.getPathInfo()));
    while (!"end".equals(action)) {
      if (handsOn(action, request, response)) return;
      action = click.report(attempt(action, click, request, response));
    }
  }

  private boolean handsOn(String action, HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    boolean isFirst = request.getDispatcherType() == DispatcherType.REQUEST;
    if (!isFirst || response.isCommitted() || request.isAsyncStarted()) return false;
    switch (action) {
      case "forward" -> request.getRequestDispatcher("/next").forward(request, response);
      case "error" -> response.sendError(Machine.ERROR_STATUS);
      case "dispatch" -> request.startAsync().dispatch("/next");
      case "async" -> {
        AsyncContext async = request.startAsync();
        Machine.afterThisThread(
            () -> {
              service(request, response);
              async.complete();
              return null;
            });
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private static Map<String, String> attempt(
      String action, Click click, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    try {
      if ("peek".equals(action) && request.getSession(false) == null) return Map.of();
      if (click.session == null) click.session = request.getSession();
      if (action.matches("look|peek")) return look(click, request);
      if (action.contains(".")) write(action.split("\\."), click.session, click.place);
      else if (!response.isCommitted()) act(action, click, request);
      return Map.of();
    } catch (IllegalStateException | ServletException error) {
      return Map.of("thrown", error.getClass().getSimpleName());
    } finally {
      if ("flush".equals(action)) response.flushBuffer();
    }
  }

  @SuppressWarnings("unchecked")
  private static void write(String[] action, HttpSession session, int value) {
    String name = action[1];
    switch (action[0]) {
      case "set" -> session.setAttribute(name, value);
      case "bind" -> session.setAttribute(name, new Seat(value));
      case "remove" -> session.removeAttribute(name);
      default -> {
        if (session.getAttribute(name) == null) session.setAttribute(name, new ArrayList<>());
        ((List<Integer>) session.getAttribute(name)).add(value);
      }
    }
  }

  private static void act(String action, Click click, HttpServletRequest request)
      throws ServletException {
    if ("idle".equals(action)) click.session.setMaxInactiveInterval(2_000 + click.place);
    if ("logout".equals(action)) request.logout();
    if ("login".equals(action) && request.getRemoteUser() == null) {
      request.login("ada", Server.PASSWORD);
      click.changes.add(click.place);
    }
    if (action.matches("changeId|signIn")) {
      request.changeSessionId();
      click.changes.add(click.place);
    }
    if (action.matches("invalidate|signInAnew")) {
      HttpSession ending = click.session;
      click.session = null;
      boolean isMarked = ending.getAttribute(History.MARK) != null;
      ending.invalidate();
      click.logouts.put(click.place, isMarked);
    }
    if ("signInAnew".equals(action)) click.session = request.getSession();
    if (action.startsWith("signIn")) click.session.setAttribute("user", "ada");
  }

  private static Map<String, String> look(Click click, HttpServletRequest request) {
    Map<String, String> seen = new TreeMap<>();
    for (String name : Collections.list(click.session.getAttributeNames())) {
      seen.put(name, String.valueOf(click.session.getAttribute(name)));
    }
    int idle = click.session.getMaxInactiveInterval();
    if (idle >= 2_000) seen.put("idle", Integer.toString(idle));
    if (request.getRemoteUser() != null) seen.put("principal", request.getRemoteUser());
    return seen;
  }
}
