package probe;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Adds an item to a collection of the session, with the locks that applications use. The name of a
 * collection is its kind and a digit. An exception is answered as `threw CLASS`.
 */
@SuppressWarnings({"serial", "unchecked"})
public final class Stress extends HttpServlet {
  /** What the parameters of one request ask for. */
  private static final class Order {
    final String action;
    final String name;
    final String item;
    final String alsoGets;
    final String options;
    final HttpSession session;
    final HttpServletResponse response;

    Order(HttpServletRequest request, HttpServletResponse response) {
      action = request.getPathInfo();
      name = request.getParameter("name");
      item = request.getParameter("item");
      alsoGets = request.getParameter("also");
      options = String.valueOf(request.getParameter("options"));
      session = request.getSession(action.equals("/begin"));
      this.response = response;
    }
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response) {
    Order order = new Order(request, response);
    if (!order.options.contains("async")) {
      answer(order);
      return;
    }
    AsyncContext async = request.startAsync();
    async.setTimeout(0);
    async.start(
        () -> {
          answer(order);
          async.complete();
        });
  }

  private static void answer(Order order) {
    try {
      String text;
      try {
        text = order.session == null ? "no session" : act(order);
      } catch (RuntimeException error) {
        text = "threw " + error.getClass().getName();
      }
      order.response.getWriter().print(text);
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }

  private static String act(Order order) throws IOException {
    HttpSession session = order.session;
    if (order.action.equals("/begin")) {
      begin(session);
      return "ok";
    }
    if (order.action.equals("/logout")) {
      session.invalidate();
      return "ok";
    }
    if (order.alsoGets != null) session.getAttribute(order.alsoGets);
    if (order.name.startsWith("guarded")) {
      Lock lock = (Lock) session.getAttribute("lock");
      lock.lock();
      try {
        String answer = use(order, (Collection<String>) session.getAttribute(order.name));
        return lock == session.getAttribute("lock") ? answer : "the lock was swapped";
      } finally {
        lock.unlock();
      }
    }
    if (order.name.startsWith("plain") || order.name.startsWith("copied")) {
      synchronized (session) {
        return use(order, (Collection<String>) session.getAttribute(order.name));
      }
    }
    if (order.name.startsWith("nested")) return useNested(order);
    Collection<String> items = (Collection<String>) session.getAttribute(order.name);
    if (order.name.startsWith("concurrent")) return use(order, items);
    synchronized (items) {
      return use(order, items);
    }
  }

  /** Takes the lock of a list, and then the lock of the map that contains it. */
  private static String useNested(Order order) throws IOException {
    Map<String, List<String>> lists =
        (Map<String, List<String>>) order.session.getAttribute(order.name);
    List<String> items = lists.get("inner");
    synchronized (items) {
      String answer = use(order, items);
      lists.put("inner", items);
      return answer;
    }
  }

  private static String use(Order order, Collection<String> items) throws IOException {
    if (order.action.equals("/read")) return "has " + String.join(" ", items);
    boolean isCopied = order.name.startsWith("copied");
    Collection<String> changed = isCopied ? new ArrayList<>(items) : items;
    changed.add(order.item);
    if (order.options.contains("slow")) LockSupport.parkNanos(20_000_000L);
    // DeltaManager would deadlock if the map around a list were set.
    boolean isSet = order.options.contains("set") && !order.name.startsWith("nested");
    if (isCopied || isSet) order.session.setAttribute(order.name, changed);
    if (order.options.contains("flush")) order.response.flushBuffer();
    return "ok";
  }

  private static void begin(HttpSession session) {
    session.setAttribute("lock", new ReentrantLock());
    for (String digit : List.of("0", "1")) {
      session.setAttribute("vector" + digit, new Vector<>());
      session.setAttribute("synchronized" + digit, Collections.synchronizedSet(new HashSet<>()));
      session.setAttribute("concurrent" + digit, ConcurrentHashMap.newKeySet());
      session.setAttribute(
          "nested" + digit,
          Collections.synchronizedMap(new HashMap<>(Map.of("inner", new Vector<>()))));
      session.setAttribute("plain" + digit, new HashSet<>());
      session.setAttribute("guarded" + digit, new ArrayList<>());
      session.setAttribute("copied" + digit, new ArrayList<>());
    }
  }
}
