package slow;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Works for `ms`, and says whether Tomcat has destroyed the servlet meanwhile. */
public class Work extends HttpServlet {
  private volatile boolean isDestroyed;

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response) {
    long ms = Long.parseLong(request.getParameter("ms"));
    request.getSession().setAttribute("ms", ms);
    System.err.println("working");
    if (request.getParameter("async") == null) {
      work(ms, response);
      return;
    }
    AsyncContext async = request.startAsync();
    new Thread(
            () -> {
              work(ms, response);
              async.complete();
            })
        .start();
  }

  private void work(long ms, HttpServletResponse response) {
    try {
      Thread.sleep(ms);
      response.getWriter().print(isDestroyed ? "destroyed" : "done");
    } catch (InterruptedException | IOException error) {
      throw new IllegalStateException(error);
    }
  }

  @Override
  public void destroy() {
    isDestroyed = true;
  }
}
