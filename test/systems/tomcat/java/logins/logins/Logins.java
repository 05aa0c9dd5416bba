package logins;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import jakarta.servlet.http.HttpSessionActivationListener;
import jakarta.servlet.http.HttpSessionEvent;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ThreadLocalRandom;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** Prints the user and the cart, after doing what the path says. */
public class Logins extends HttpServlet {
  static class Unreadable implements Serializable {
    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      throw new IOException("this value cannot be read");
    }
  }

  static class Slow implements Serializable {
    private void readObject(ObjectInputStream in)
        throws IOException, ClassNotFoundException, InterruptedException {
      in.defaultReadObject();
      if (Thread.currentThread().getName().equals("main")) Thread.sleep(400);
    }
  }

  /** Seven seconds for each save, where shutdown.sh waits five. */
  static class SlowToWrite implements Serializable {
    private final transient boolean isOriginal = Boolean.TRUE;

    private void writeObject(ObjectOutputStream out) throws IOException, InterruptedException {
      if (isOriginal) Thread.sleep(7_000);
      out.defaultWriteObject();
    }
  }

  static class Bean {}

  /** It can be written only while it is passivated. */
  static class Packing implements Serializable, HttpSessionActivationListener {
    private Object part = new Bean();

    public void sessionWillPassivate(HttpSessionEvent event) {
      part = null;
    }

    public void sessionDidActivate(HttpSessionEvent event) {
      part = new Bean();
    }

    @Override
    public String toString() {
      return part == null ? "passive" : "active";
    }
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    switch (String.valueOf(request.getPathInfo())) {
      case "/login" -> {
        request.getSession().setAttribute("cart", "book");
        request.login("ada", "open-sesame");
      }
      case "/fill" -> {
        byte[] bytes = new byte[4_096];
        ThreadLocalRandom.current().nextBytes(bytes);
        request.getSession().setAttribute("bytes", bytes);
      }
      case "/unreadable" -> request.getSession().setAttribute("odd", new Unreadable());
      case "/slow" -> request.getSession().setAttribute("odd", new Slow());
      case "/slow-save" -> request.getSession().setAttribute("odd", new SlowToWrite());
      case "/beans" -> request.getSession().setAttribute("cart", new Object[] {new Bean()});
      case "/packing" -> request.getSession().setAttribute("cart", new Packing());
      case "/huge" -> request.getSession().setAttribute("scan", new byte[9 << 20]);
      case "/empty" -> request.getSession();
      case "/settings" -> {
        response.getWriter().print(settingsOf(request.getContextPath()));
        return;
      }
      default -> {}
    }
    HttpSession session = request.getSession(false);
    Object cart = session == null ? null : session.getAttribute("cart");
    response.getWriter().print(request.getRemoteUser() + " " + cart);
  }

  private static String settingsOf(String path) throws ServletException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name = new ObjectName("Catalina:type=Manager,host=localhost,context=" + path);
      return beans.getAttribute(name, "pathname")
          + " "
          + beans.getAttribute(name, "persistAuthentication");
    } catch (JMException error) {
      throw new ServletException(error);
    }
  }
}
