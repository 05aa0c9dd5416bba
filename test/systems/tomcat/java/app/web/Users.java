package web;

import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Calls a method of MeshUsers, by reflection because the app is also compiled for older jars. */
@WebServlet("/users/*")
public final class Users extends HttpServlet {
  private static final long serialVersionUID = 1L;
  private static final String API = "sessionmesh.tomcat.MeshUsers";

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException, ServletException {
    String method = request.getPathInfo().substring(1);
    Object users = getServletContext().getAttribute(API);
    try {
      Object result =
          Class.forName(API)
              .getMethod(method, String.class)
              .invoke(users, request.getParameter("value"));
      if (!"end".equals(method)) {
        result =
            result.getClass().getMethod("logOut".equals(method) ? "ended" : "ids").invoke(result);
      }
      response.getWriter().print(result);
    } catch (ReflectiveOperationException error) {
      throw new ServletException(error);
    }
  }
}
