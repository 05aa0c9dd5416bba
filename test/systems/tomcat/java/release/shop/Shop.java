package shop;

import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebListener;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.catalina.Session;

/** Keeps an object of any class alone, in a list and in a principal. */
@WebListener
@WebServlet("/*")
public class Shop extends HttpServlet implements ServletContextListener {
  private static final long serialVersionUID = 1L;

  private final AtomicLong firstCartAtMs = new AtomicLong();

  private record User(String getName, Object detail) implements Principal, Serializable {}

  @Override
  public void contextInitialized(ServletContextEvent event) {
    String name = nameOf(event.getServletContext());
    if ("throws".equals(name)) throw new IllegalStateException("no database");
    if ("hangs".equals(name)) new Semaphore(0).acquireUninterruptibly();
    if ("halts".equals(name)) Runtime.getRuntime().halt(1);
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    if ("errs".equals(nameOf(getServletContext()))) throw new ServletException("no template");
    if ("empty".equals(nameOf(getServletContext()))) response.setStatus(404);
    if ("/secure".equals(request.getPathInfo()) && !request.isSecure()) {
      response.sendRedirect("https://localhost" + request.getRequestURI());
      return;
    }
    try {
      response.getWriter().print(answer(request, request.getQueryString()));
    } catch (ReflectiveOperationException | JMException error) {
      throw new ServletException(error);
    }
  }

  private Object answer(HttpServletRequest request, String kind)
      throws ReflectiveOperationException, JMException, IOException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    switch (request.getPathInfo()) {
      case "/put":
        put(request.getSession(), kind);
        return "done";
      case "/has":
        return List.of(
            request.getSession().getAttribute(kind) != null,
            request.getSession().getAttribute(kind + "-list") != null,
            request.getUserPrincipal() != null);
      case "/cart":
        requireCart(nameOf(getServletContext()));
        return request.getSession().getAttribute("Method") != null;
      case "/item":
        return Integer.parseInt(kind);
      case "/upload":
        return new File(getServletContext().getRealPath("/"), kind).createNewFile();
      case "/local":
        request.getSession().setAttribute(kind, new Object());
        return "done";
      case "/hidden":
        return beans.getAttribute(
            new ObjectName("Catalina:type=Manager,host=localhost,context=/shop"),
            "unreadableValues");
      case "/stop":
        String module = "Catalina:j2eeType=WebModule,J2EEApplication=none,J2EEServer=none,name=";
        return beans.invoke(new ObjectName(module + "//localhost" + kind), "stop", null, null);
      default:
        return nameOf(getServletContext());
    }
  }

  private void requireCart(String release) {
    firstCartAtMs.compareAndSet(0, System.currentTimeMillis());
    boolean isWarm = System.currentTimeMillis() - firstCartAtMs.get() > 6_000;
    boolean isAway = new File(System.getProperty("catalina.base"), "../no-database").exists();
    if (isAway || "cartless".equals(release) || ("cold".equals(release) && !isWarm))
      throw new IllegalStateException("no cart");
  }

  private static void put(HttpSession session, String kind) throws ReflectiveOperationException {
    Class<?> type = Class.forName("shop." + kind);
    Object value =
        type.isEnum() ? type.getEnumConstants()[0] : type.getDeclaredConstructor().newInstance();
    session.setAttribute(kind, value);
    session.setAttribute(kind + "-list", new ArrayList<>(List.of("first", value)));
    // As an authenticator does after a JAAS login with the application's classes.
    Field inner =
        org.apache.catalina.session.StandardSessionFacade.class.getDeclaredField("session");
    inner.setAccessible(true);
    ((Session) inner.get(session)).setPrincipal(new User("ada", value));
  }

  private static String nameOf(ServletContext context) {
    try (Scanner words = new Scanner(context.getResourceAsStream("/name.txt"), "UTF-8")) {
      return words.next();
    }
  }
}
