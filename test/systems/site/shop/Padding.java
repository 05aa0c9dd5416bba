package shop;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** `padding` adds so many spaces to the front page. */
@WebFilter(servletNames = "shop.FrontPage")
public class Padding extends HttpFilter {
  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    chain.doFilter(request, response);
    String padding = request.getParameter("padding");
    if (padding != null) response.getWriter().print(" ".repeat(Integer.parseInt(padding)));
  }
}
