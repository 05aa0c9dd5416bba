package sessionmesh.tomcat.embedded;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.servlet.AsyncContext;
import javax.servlet.DispatcherType;
import javax.servlet.ServletOutputStream;
import javax.servlet.WriteListener;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import sessionmesh.kit.Task;

/**
 * The ways in which a response can begin and end. Each page changes its session before its first
 * byte, and again as late as it can.
 */
enum Ending {
  SMALL(200, page -> page.change().write(10).change()),
  OVERFLOW_BY_BYTES(200, page -> page.change().overflow().change().write(10)),
  OVERFLOW_BY_TEXT(200, page -> page.change().overflowByText().change()),
  FLUSH(200, page -> page.change().write(10).flush().change()),
  SMALL_DECLARED_LENGTH(200, page -> page.declare(10).change().change().write(10)),
  LARGE_DECLARED_LENGTH(
      200, page -> page.declare(Page.LARGE + 10).change().overflow().change().write(10)),
  REDIRECT(302, page -> page.change().change().response.sendRedirect("/")),
  ERROR_PAGE(404, Ending::showError),
  ASYNC_DISPATCH(200, Ending::dispatch),
  ASYNC_COMPLETE(200, page -> page.completeAfter(() -> page.change().write(10).change())),
  ASYNC_OVERFLOW(200, page -> page.completeAfter(() -> page.change().overflow().change())),
  ASYNC_FLUSH(200, page -> page.completeAfter(() -> page.change().flush().change())),
  NON_BLOCKING(200, Ending::writeWhenPossible);

  private interface Steps {
    void take(Page page) throws Exception;
  }

  /** What a test does within a page. */
  interface Probe {
    void change(HttpServletRequest request) throws Exception;

    /** The first bytes have left, and the page goes on when this returns. */
    void onBegun();
  }

  final int status;
  private final Steps steps;

  Ending(int status, Steps steps) {
    this.status = status;
    this.steps = steps;
  }

  Server.Code with(Probe probe) {
    return (request, response) -> {
      steps.take(new Page(request, response, probe));
      return null;
    };
  }

  private static void showError(Page page) throws Exception {
    if (page.request.getDispatcherType() == DispatcherType.ERROR) page.overflow().change();
    else page.change().response.sendError(404);
  }

  private static void dispatch(Page page) throws Exception {
    if (page.request.getDispatcherType() == DispatcherType.ASYNC) {
      page.overflow().change();
      return;
    }
    AsyncContext async = page.startAsync();
    Task.run(
        () -> {
          page.change();
          async.dispatch();
        });
  }

  private static void writeWhenPossible(Page page) throws IOException {
    AsyncContext async = page.startAsync();
    ServletOutputStream out = page.response.getOutputStream();
    AtomicBoolean hasWritten = new AtomicBoolean();
    out.setWriteListener(
        new WriteListener() {
          @Override
          public void onWritePossible() throws IOException {
            if (!hasWritten.getAndSet(true)) page.change().overflow();
            if (!out.isReady()) return;
            page.change();
            async.complete();
          }

          @Override
          public void onError(Throwable error) {
            async.complete();
          }
        });
  }

  private record Page(HttpServletRequest request, HttpServletResponse response, Probe probe) {
    /** More than all of Tomcat's buffers together. */
    static final int LARGE = 40_000;

    Page change() throws IOException {
      try {
        probe.change(request);
      } catch (RuntimeException error) {
        throw error;
      } catch (Exception error) {
        throw new IOException(error);
      }
      return this;
    }

    Page declare(int length) {
      response.setContentLength(length);
      return this;
    }

    Page write(int length) throws IOException {
      response.getOutputStream().write(new byte[length]);
      return this;
    }

    Page overflow() throws IOException {
      return write(LARGE).begun();
    }

    Page overflowByText() throws IOException {
      response.getWriter().print("x".repeat(LARGE));
      return begun();
    }

    Page flush() throws IOException {
      response.flushBuffer();
      return begun();
    }

    private Page begun() {
      probe.onBegun();
      return this;
    }

    AsyncContext startAsync() {
      AsyncContext async = request.startAsync();
      async.setTimeout(0);
      return async;
    }

    void completeAfter(Task.Action work) {
      AsyncContext async = startAsync();
      Task.run(
          () -> {
            try {
              work.run();
            } finally {
              async.complete();
            }
          });
    }
  }
}
