package flushes;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Takes the steps that its path names. A changed object is slow to save, so a late save shows. */
public class Flushes extends HttpServlet {
  static final class Counter implements Serializable {
    int count;
    transient boolean isSlow;

    Object writeReplace() {
      long endNanos = System.nanoTime() + (isSlow ? 1_000_000_000L : 0);
      while (System.nanoTime() < endNanos) LockSupport.parkNanos(10_000_000L);
      isSlow = false;
      return this;
    }
  }

  @Override
  @SuppressWarnings("unchecked") // reason: the first request puts the list there
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    HttpSession session = request.getSession();
    if (session.getAttribute("other") == null) {
      session.setAttribute("other", new ArrayList<String>());
      session.setAttribute("counter", new Counter());
    }
    Counter counter = (Counter) session.getAttribute("counter");
    PrintWriter out = response.getWriter();
    for (String step : request.getServletPath().substring(1).split("-")) {
      switch (step) {
        case "change" -> {
          counter.count++;
          counter.isSlow = true;
        }
        case "spoil" -> ((List<Object>) session.getAttribute("other")).add(new Object());
        case "length" -> response.setContentLength(2);
        case "write" -> out.print(counter.count);
        case "big" -> out.print("x".repeat(40_000));
        case "flush" -> out.flush();
        case "close" -> out.close();
        case "thread" -> out.print(Thread.currentThread());
        default -> throw new IllegalArgumentException(step);
      }
    }
  }
}
