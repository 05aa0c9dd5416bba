package shop;

import jakarta.enterprise.context.Conversation;
import jakarta.enterprise.context.ConversationScoped;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.Serializable;

/** Counts the steps of the conversation that `cid` names, or begins the conversation "order". */
@WebServlet("/wizard")
public class Wizard extends HttpServlet {
  @ConversationScoped
  public static class Steps implements Serializable {
    private static final long serialVersionUID = 1L;
    private int count;

    public int add(int steps) {
      return count += steps;
    }
  }

  static Steps steps() {
    return CDI.current().select(Steps.class).get();
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    if (request.getParameter("cid") == null)
      CDI.current().select(Conversation.class).get().begin("order");
    response.getWriter().print(steps().add(1));
  }
}
