package sessionmesh.tomcat.embedded;

import javax.servlet.AsyncContext;

/** The ways in which an application makes a response leave. */
enum Way {
  SMALL_BODY(200, (request, response) -> "page"),
  LARGE_BODY(200, (request, response) -> "page".repeat(5_000)),
  FLUSH(
      200,
      (request, response) -> {
        response.getWriter().print("page");
        response.flushBuffer();
        return null;
      }),
  REDIRECT(
      302,
      (request, response) -> {
        response.sendRedirect("/");
        return null;
      }),
  EXCEPTION(
      500,
      (request, response) -> {
        throw new IllegalStateException("as the test asks");
      }),
  ASYNC(
      200,
      (request, response) -> {
        response.getWriter().print("page");
        AsyncContext async = request.startAsync();
        async.setTimeout(0);
        async.start(async::complete);
        return null;
      });

  final int status;
  private final Server.Code code;

  Way(int status, Server.Code code) {
    this.status = status;
    this.code = code;
  }

  Server.Code after(Server.Use use) {
    return (request, response) -> {
      use.of(request.getSession());
      return code.serve(request, response);
    };
  }
}
