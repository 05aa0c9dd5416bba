package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import javax.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;

/** Under AJP, HTTP/2 and Content-Length, a response that has begun cannot be aborted at its end. */
@ExtendWith(Cleanup.class)
class LateLossTest {
  private final Browser user = new Browser();
  private Link link;
  private Server server;

  @BeforeEach
  void start() throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    server = new Site().start(Site.behind(link, "fail"));
    server.set(user, "x", 1);
  }

  @Test
  void changeLostAfterASuccessfulResponseIsCountedOnce() throws Exception {
    assertEquals("ok", changeInOutage(true));
    Patience.untilEquals(1L, server.manager()::getLostChanges);
  }

  @Test
  void changeWhoseRequestFailsWith503IsNotCountedAsLost() throws Exception {
    assertEquals("503", changeInOutage(false).substring(0, 3));
    assertEquals(0, server.manager().getLostChanges());
  }

  private String changeInOutage(boolean isBegun) throws Exception {
    Server.Code code =
        (request, response) -> {
          if (isBegun) begin(response);
          link.cut();
          request.getSession().setAttribute("x", 2);
          return "k";
        };
    return server.serve(user, code).toString();
  }

  private static void begin(HttpServletResponse response) throws IOException {
    response.setContentLength(2);
    response.getWriter().print("o");
    response.flushBuffer();
  }
}
