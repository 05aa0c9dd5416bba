package shop;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** An open stream, which uses neither the session nor a bean. */
@WebServlet(urlPatterns = "/poll", asyncSupported = true)
public class Poll extends HttpServlet {
  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    request.startAsync().setTimeout(0);
    response.flushBuffer();
  }
}
