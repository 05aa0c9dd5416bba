package sessionmesh.tomcat.internal.request;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.coyote.ActionCode;
import org.apache.coyote.OutputBuffer;
import org.apache.coyote.Response;

/**
 * When the response's buffer overflows, Tomcat's AJP processor sends the headers without telling
 * the hook. This tells it first, as the HTTP processors do.
 */
final class AjpCommit implements OutputBuffer {
  private final Response response;
  private final OutputBuffer next;

  private AjpCommit(Response response, OutputBuffer next) {
    this.response = response;
    this.next = next;
  }

  /**
   * It stays for the processor's later requests, because it changes nothing without an exchange.
   */
  static void install(Response response, OutputBuffer buffer) {
    if (!(buffer instanceof AjpCommit)) response.setOutputBuffer(new AjpCommit(response, buffer));
  }

  @Override
  public int doWrite(ByteBuffer chunk) throws IOException {
    if (!response.isCommitted()) response.action(ActionCode.COMMIT, null);
    return next.doWrite(chunk);
  }

  @Override
  public long getBytesWritten() {
    return next.getBytesWritten();
  }
}
