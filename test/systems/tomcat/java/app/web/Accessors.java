package web;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Uses a kept session on a thread of its own. By reflection: only Tomcat 11 has accessors. */
public final class Accessors extends HttpServlet {
  private static final long serialVersionUID = 1L;

  private transient volatile HttpSession kept;

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response) {
    String action = request.getPathInfo();
    if (action.equals("/keep")) kept = request.getSession();
    else CompletableFuture.runAsync(() -> access(session -> act(action, session))).join();
  }

  private void act(String action, HttpSession session) {
    if (action.equals("/set")) session.setAttribute("x", "new");
    if (action.equals("/clear")) {
      List<?> list = (List<?>) session.getAttribute("list");
      // The end of an inner access is not the end of this one.
      access(HttpSession::getId);
      list.clear();
    }
  }

  private void access(Consumer<HttpSession> use) {
    try {
      Object accessor = HttpSession.class.getMethod("getAccessor").invoke(kept);
      accessor.getClass().getMethod("access", Consumer.class).invoke(accessor, use);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
