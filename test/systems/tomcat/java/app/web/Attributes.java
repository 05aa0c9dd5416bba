package web;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Stores collections that keep changing, and less common types of the JDK. */
public final class Attributes extends HttpServlet {
  private static final long serialVersionUID = 1L;
  private static final int ROWS = 2_000;

  private static volatile boolean isChanging;
  private static volatile boolean isBlocked;

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    HttpSession session = request.getSession();
    String name = request.getParameter("name");
    switch (request.getPathInfo()) {
      case "/change":
        change(session, name, response);
        return;
      case "/finish":
        isChanging = false;
        isBlocked = false;
        return;
      case "/hold":
        hold(session, name, response);
        return;
      case "/holding":
        response.getWriter().print(isBlocked);
        return;
      case "/drop":
        ((List<?>) session.getAttribute(name)).remove(0);
        return;
      case "/size":
        Object rows = session.getAttribute(name);
        if (rows instanceof Map) response.getWriter().print(((Map<?, ?>) rows).size());
        if (rows instanceof List) response.getWriter().print(((List<?>) rows).size());
        return;
      case "/store":
        session.setAttribute(name, sample(name));
        return;
      default:
        response.getWriter().print(session.getAttribute(name).getClass().getSimpleName());
    }
  }

  /** Grows and shrinks between ROWS and twice that until /finish, and ends with thrice that. */
  private void change(HttpSession session, String name, HttpServletResponse response)
      throws IOException {
    Map<Integer, Integer> map = new HashMap<>();
    List<Integer> list = new ArrayList<>();
    resize(map, list, ROWS);
    session.setAttribute(name, name.equals("HashMap") ? map : list);
    isChanging = true;
    response.flushBuffer();
    while (isChanging) {
      resize(map, list, 2 * ROWS);
      resize(map, list, ROWS);
    }
    resize(map, list, 3 * ROWS);
  }

  /** Holds a list of three rows until /finish, in the way that its name says. */
  private static void hold(HttpSession session, String name, HttpServletResponse response)
      throws IOException {
    List<Integer> list = new ArrayList<>(Arrays.asList(1, 2, 3));
    session.setAttribute(name, list);
    isChanging = true;
    response.flushBuffer();
    if (name.equals("stalls")) {
      list.clear();
      isBlocked = true;
      sleepUntilFinish();
      list.addAll(Arrays.asList(1, 2, 3, 4));
      return;
    }
    isBlocked = true;
    if (name.equals("sleeps")) sleepUntilFinish();
    if (name.equals("reads")) readUntilFinish();
    while (isChanging) list.isEmpty();
  }

  private static void readUntilFinish() throws IOException {
    try (Selector selector = Selector.open()) {
      while (isChanging) selector.select(500);
    }
  }

  private static void sleepUntilFinish() {
    while (isChanging) LockSupport.parkNanos(100_000_000L);
  }

  private static void resize(Map<Integer, Integer> map, List<Integer> list, int size) {
    while (list.size() > size) map.remove(list.remove(list.size() - 1));
    for (int row = list.size(); row < size; row++) {
      map.put(row, row);
      list.add(row);
    }
  }

  private static Object sample(String type) throws IOException {
    switch (type) {
      case "RuntimeException":
        Exception error = new RuntimeException("wrong password", new java.sql.SQLException());
        error.addSuppressed(new java.net.SocketTimeoutException());
        return error;
      case "X500Principal":
        return new javax.security.auth.x500.X500Principal("CN=ada");
      case "DecimalFormat":
        return new java.text.DecimalFormat("0.00");
      case "SimpleDateFormat":
        return new java.text.SimpleDateFormat("yyyy");
      case "File":
        return new java.io.File("notes.txt");
      case "SecretKeySpec":
        return new javax.crypto.spec.SecretKeySpec(new byte[16], "AES");
      case "Point":
        return new java.awt.Point(1, 2);
      case "URL":
        return new java.net.URL("http://127.0.0.1/");
      case "Inet4Address":
        return java.net.InetAddress.getLoopbackAddress();
      case "Pattern":
        return java.util.regex.Pattern.compile("a+");
      case "BadAttributeValueExpException":
        return new javax.management.BadAttributeValueExpException("");
      default:
        throw new IllegalArgumentException(type);
    }
  }
}
