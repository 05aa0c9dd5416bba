package probe;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Exchanger;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import javax.management.JMException;
import javax.management.ObjectName;

/** The last part of the path says what to do with the session. It knows nothing of the manager. */
@SuppressWarnings({"serial", "unchecked"})
public final class Probe extends HttpServlet {
  private final Semaphore holding = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private final Exchanger<String> meeting = new Exchanger<>();
  private final Map<String, HttpSession> kept = new ConcurrentHashMap<>();

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    String action = request.getRequestURI().replaceAll(".*/", "");
    try {
      response.getWriter().print(act(action, request, response));
    } catch (InterruptedException | JMException error) {
      throw new ServletException(error);
    }
  }

  private Object act(String action, HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException, InterruptedException, JMException {
    String name = request.getParameter("name");
    String value = request.getParameter("value");
    HttpSession session = request.getSession(false);
    switch (action) {
      case "get":
        return session == null ? "no session" : session.getAttribute(name);
      case "size":
        return ((Map<?, ?>) session.getAttribute(name)).size();
      case "same":
        return session.getAttribute("one") == session.getAttribute("other");
      case "user":
        return request.getUserPrincipal() + " " + request.isUserInRole("user");
      case "form":
        return response.encodeURL("/csrf/user");
      case "heard":
        return Events.heard(value);
      case "pairs":
        return Events.pairs(value);
      case "length":
        return ((byte[]) session.getAttribute(name)).length;
      case "idle-time":
        return session.getMaxInactiveInterval();
      case "version":
        request.getSession();
        return request.getServletContext().getInitParameter("version");
      case "hold-monitor":
        return holdMonitor(session, name);
      case "get-twice":
        Object before = session.getAttribute(name);
        hold(null);
        return before == session.getAttribute(name) ? "same" : "another";
      case "hold-and-set-again":
        Object read = session.getAttribute(name);
        hold(null);
        session.setAttribute(name, read);
        return "ok";
      case "lock-briefly":
        ((Lock) session.getAttribute(name)).lock();
        response.flushBuffer();
        ((Lock) session.getAttribute(name)).unlock();
        return "ok";
      case "hold-lock":
        return holdLock(session, name, response);
      case "lock-and-flush":
        return lockAndFlush(session, name, value, response);
      case "lock-inner":
        return lockInner(session, name, response);
      case "hold-inner":
        return lockInner(session, name, null);
      case "lock-in-background":
        return lockInBackground(session.getAttribute(name));
      case "lock-outer":
        return lockOuter(session, name, response);
      case "flush-while-repriced":
        return flushWhileRepriced(session, name, response);
      case "flush-and-hold":
        return flushAndHold(session, name, response);
      case "poll":
        return poll(session, name);
      case "jmx":
        ObjectName manager = new ObjectName("Catalina:type=Manager,host=main,context=" + value);
        return ManagementFactory.getPlatformMBeanServer().getAttribute(manager, name);
      case "hold":
        return hold(session.getAttribute(name));
      case "until-held":
        holding.acquire();
        return "ok";
      default:
        change(action, request, name, value);
        return "ok";
    }
  }

  private void change(String action, HttpServletRequest request, String name, String value)
      throws ServletException, IOException {
    switch (action) {
      case "set":
        request.getSession().setAttribute(name, Values.of(value));
        return;
      case "set-again":
        request.getSession().setAttribute(name, request.getSession().getAttribute(name));
        return;
      case "remove":
        request.getSession().removeAttribute(name);
        return;
      case "set-twice":
        request.getSession().setAttribute("one", Values.of("list"));
        request.getSession().setAttribute("other", request.getSession().getAttribute("one"));
        return;
      case "buy":
        Map<Object, Integer> cart = (Map<Object, Integer>) request.getSession().getAttribute(name);
        cart.put(new Values.Product(cart.size()), 1);
        request.getSession().setAttribute(name, cart);
        return;
      case "add":
        ((List<String>) request.getSession().getAttribute(name)).add(value);
        return;
      case "write":
        ((Values.Letter) request.getSession().getAttribute(name)).text.append(value);
        return;
      case "idle":
        request.getSession().setMaxInactiveInterval(Integer.parseInt(value));
        return;
      case "login":
        request.getSession();
        request.login(name, "open-sesame");
        return;
      case "logout":
        request.logout();
        return;
      case "rename":
        request.changeSessionId();
        return;
      case "invalidate":
        request.getSession().invalidate();
        return;
      case "keep":
        kept.put(name, request.getSession());
        return;
      case "invalidate-kept":
        kept.remove(name).invalidate();
        return;
      case "release":
        released.release();
        return;
      default:
        throw new ServletException("unknown action " + action);
    }
  }

  /** Changes a list under its monitor, and sets it there once it is released. */
  private String holdMonitor(HttpSession session, String name) throws InterruptedException {
    List<String> list = (List<String>) session.getAttribute(name);
    synchronized (list) {
      list.add("held");
      hold(null);
      session.setAttribute(name, list);
    }
    return "ok";
  }

  /** As Vaadin does, it asks the session for the lock again to release it. */
  private String holdLock(HttpSession session, String name, HttpServletResponse response)
      throws InterruptedException, IOException {
    ((Lock) session.getAttribute(name)).lock();
    response.flushBuffer();
    hold(null);
    ((Lock) session.getAttribute(name)).unlock();
    return "ok";
  }

  /** Two requests meet here. Each has both lists, and flushes under the monitor of one. */
  private String lockAndFlush(
      HttpSession session, String name, String other, HttpServletResponse response)
      throws InterruptedException, IOException {
    List<String> list = (List<String>) session.getAttribute(name);
    session.getAttribute(other);
    synchronized (list) {
      list.add(name);
      session.setAttribute(name, list);
      meeting.exchange(name);
      response.flushBuffer();
      meeting.exchange(name);
    }
    return "ok";
  }

  /** Locks a list in a map, flushes or else waits to be released, and then uses the map. */
  private Object lockInner(HttpSession session, String name, HttpServletResponse response)
      throws IOException, InterruptedException {
    Map<String, List<String>> lists = (Map<String, List<String>>) session.getAttribute(name);
    List<String> inner = lists.get("inner");
    synchronized (inner) {
      inner.add("held");
      if (response == null) hold(null);
      session.setAttribute(name, lists);
      if (response != null) response.flushBuffer();
      return lists.get("inner");
    }
  }

  /**
   * A thread that outlives the request locks the object, or the list in it, until it is released.
   */
  private String lockInBackground(Object attribute) throws InterruptedException {
    Object lock = attribute instanceof Map ? ((Map<?, ?>) attribute).get("inner") : attribute;
    Thread thread =
        new Thread(
            () -> {
              synchronized (lock) {
                holding.release();
                released.acquireUninterruptibly();
              }
            });
    thread.start();
    holding.acquire();
    return "ok";
  }

  /** Changes a map and flushes under its monitor, while another thread holds the list in it. */
  private String lockOuter(HttpSession session, String name, HttpServletResponse response)
      throws IOException, InterruptedException {
    Map<String, Object> lists = (Map<String, Object>) session.getAttribute(name);
    lockInBackground(lists);
    synchronized (lists) {
      lists.put("outer", "held");
      session.setAttribute(name, lists);
      response.flushBuffer();
      released.release();
    }
    return "ok";
  }

  /** Flushes under the monitor of a list, for which a thread waits that has locked the catalog. */
  private String flushWhileRepriced(HttpSession session, String name, HttpServletResponse response)
      throws IOException, InterruptedException {
    List<Object> list = (List<Object>) session.getAttribute(name);
    Runnable reprice =
        () -> {
          synchronized (Values.Priced.CATALOG) {
            holding.release();
            synchronized (list) {
              list.size();
            }
          }
        };
    synchronized (list) {
      list.add(new Values.Priced());
      session.setAttribute(name, list);
      new Thread(reprice).start();
      holding.acquire();
      response.flushBuffer();
    }
    return "ok";
  }

  /**
   * Changes a list, or the list in a map, and flushes. It keeps both locked until it is released.
   */
  private String flushAndHold(HttpSession session, String name, HttpServletResponse response)
      throws IOException, InterruptedException {
    Object outer = session.getAttribute(name);
    List<String> list =
        (List<String>) (outer instanceof Map ? ((Map<?, ?>) outer).get("inner") : outer);
    synchronized (outer) {
      synchronized (list) {
        for (String item : List.of("a", "b")) {
          list.add(item);
          session.setAttribute(name, outer);
          response.flushBuffer();
        }
        hold(null);
      }
    }
    return "ok";
  }

  /** A long poll, which ends when the attribute appears. */
  private Object poll(HttpSession session, String name) throws InterruptedException {
    hold(null);
    for (int tries = 0; tries < 300 && session.getAttribute(name) == null; tries++) {
      Thread.sleep(100);
    }
    return session.getAttribute(name);
  }

  /** Uses an attribute without changing it, until it is released. */
  private String hold(Object attribute) throws InterruptedException {
    Object text = attribute instanceof Values.Letter ? ((Values.Letter) attribute).text : null;
    holding.release();
    released.acquire();
    return text == null || text == ((Values.Letter) attribute).text ? "undisturbed" : "disturbed";
  }
}
