package probe;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** Uses a session on an interrupted thread, and answers with the thread's interrupt status. */
@SuppressWarnings("serial")
public final class Cancelled extends HttpServlet {
  private static final int INTERRUPTS = 20;

  private final Map<String, HttpSession> kept = new ConcurrentHashMap<>();
  private final Set<Thread> working = ConcurrentHashMap.newKeySet();
  private final Semaphore holding = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private final Semaphore resumed = new Semaphore(0);

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    String action = request.getPathInfo().substring(1);
    String name = request.getParameter("name");
    try {
      switch (action) {
        case "keep" -> kept.put(name, request.getSession());
        case "until-held" -> holding.acquire(Integer.parseInt(request.getParameter("count")));
        case "release-and-interrupt" -> releaseAndInterrupt();
        default -> response.getWriter().print(work(action, request, kept.get(name)));
      }
    } catch (InterruptedException error) {
      throw new ServletException(error);
    }
  }

  private String work(String action, HttpServletRequest request, HttpSession session) {
    Thread thread = Thread.currentThread();
    if (request.getParameter("held") == null) {
      thread.interrupt();
    } else {
      working.add(thread);
      holding.release();
      released.acquireUninterruptibly();
      resumed.release();
    }
    Object result = "ok";
    try {
      switch (action) {
        case "get" -> result = session.getAttribute("x");
        case "set" -> session.setAttribute("x", new ArrayList<>(List.of("new")));
        case "remove" -> session.removeAttribute("x");
        case "invalidate" -> session.invalidate();
        case "rename" -> request.changeSessionId();
        default -> throw new IllegalArgumentException(action);
      }
    } catch (RuntimeException error) {
      result = error;
    }
    // Tomcat cannot send the response of an interrupted thread.
    return result + (Thread.interrupted() ? ", interrupted" : ", not interrupted");
  }

  /** Interrupts the held threads again and again, while they wait for a paused sidecar. */
  private void releaseAndInterrupt() throws InterruptedException {
    released.release(working.size());
    resumed.acquire(working.size());
    for (int count = 0; count < INTERRUPTS; count++) {
      Thread.sleep(25);
      working.forEach(Thread::interrupt);
    }
    working.clear();
  }
}
