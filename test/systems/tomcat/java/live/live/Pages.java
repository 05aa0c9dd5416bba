package live;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.management.JMException;
import javax.management.ObjectName;

/** A shop that keeps its users' sessions in a registry. */
public class Pages extends HttpServlet {
  private static final Map<String, HttpSession> REGISTRY = new ConcurrentHashMap<>();

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    try {
      response.getWriter().print(answer(request));
    } catch (JMException error) {
      throw new ServletException(error);
    }
  }

  @SuppressWarnings("unchecked")
  private static Object answer(HttpServletRequest request) throws JMException {
    HttpSession session = request.getSession(false);
    switch (request.getPathInfo()) {
      case "/login":
        return logIn(request);
      case "/cart":
        if (session == null) return "nobody";
        List<String> cart = (List<String>) session.getAttribute("cart");
        cart.add("tea");
        return cart.size();
      case "/connection":
        return session.getAttribute("connection") != null;
      case "/kick":
        REGISTRY.remove(request.getParameter("name")).invalidate();
        return "ok";
      case "/fill":
        request
            .getSession()
            .setAttribute("bulk", new byte[Integer.parseInt(request.getParameter("bytes"))]);
        return "ok";
      case "/manager":
        String name =
            "Catalina:type=Manager,host=localhost,context=" + request.getContextPath() + "*";
        return managerOf(new ObjectName(name));
      default:
        return Events.START + " " + Events.CREATED + " " + Events.DESTROYED;
    }
  }

  private static Object managerOf(ObjectName pattern) throws JMException {
    ObjectName name =
        ManagementFactory.getPlatformMBeanServer().queryNames(pattern, null).iterator().next();
    return ManagementFactory.getPlatformMBeanServer().getAttribute(name, "name");
  }

  private static String logIn(HttpServletRequest request) {
    HttpSession session = request.getSession();
    request.changeSessionId();
    session.setAttribute("cart", new ArrayList<String>());
    session.setAttribute("messages", 0);
    if (request.getParameter("connection") != null)
      session.setAttribute("connection", new Object());
    if (request.getParameter("name") != null) REGISTRY.put(request.getParameter("name"), session);
    return "ok";
  }
}
