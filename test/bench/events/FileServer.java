package bench;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Imitates a dead file server behind a hard NFS mount. While the marker file exists, each request
 * that would load a session waits. It gets no error, and no file is lost.
 */
public final class FileServer extends ValveBase {
  private static final long POLL_NS = 100_000_000;

  private Path marker;

  public void setMarker(String path) {
    marker = Path.of(path);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    while (request.getRequestedSessionId() != null && Files.exists(marker)) {
      LockSupport.parkNanos(POLL_NS);
    }
    getNext().invoke(request, response);
  }
}
