package shop;

import jakarta.enterprise.inject.spi.CDI;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionIdListener;
import jakarta.servlet.http.HttpSessionListener;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Shows the request-scoped bean. Fails if the listener has not run for this session here. */
@WebServlet("/welcome")
public class Welcome extends HttpServlet {
  private static final Set<String> REGISTERED = ConcurrentHashMap.newKeySet();

  /** Uses a bean of each scope, so it needs a request. */
  public static class Listener implements HttpSessionListener, HttpSessionIdListener {
    @Override
    public void sessionCreated(HttpSessionEvent event) {
      greeting().items().addAll(CDI.current().select(Cart.class).get().items());
      Wizard.steps().add(0);
      REGISTERED.add(event.getSession().getId());
    }

    @Override
    public void sessionIdChanged(HttpSessionEvent event, String oldId) {
      sessionCreated(event);
    }
  }

  private static Greeting greeting() {
    return CDI.current().select(Greeting.class).get();
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (!REGISTERED.contains(request.getSession().getId())) throw new IllegalStateException();
    response.getWriter().print("welcome " + greeting().items());
  }
}
