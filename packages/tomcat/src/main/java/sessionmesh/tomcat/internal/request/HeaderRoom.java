package sessionmesh.tomcat.internal.request;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import org.apache.juli.logging.LogFactory;
import org.apache.tomcat.util.http.MimeHeaders;
import sessionmesh.tomcat.internal.report.Problem;

/** Keeps our own headers from failing a response whose headers fit without them. */
final class HeaderRoom {
  /** Around each name and value: two lengths and two zeros in AJP, and less in HTTP. */
  private static final int FRAME_BYTES = 6;

  /** The status, and what Tomcat adds later, such as the date, the length and Keep-Alive. */
  private static final int RESERVED_BYTES = 200;

  /** Asking the Connector takes reflection, and no working one allows less than this. */
  private static final int ALWAYS_FREE_BYTES = 2_048;

  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private HeaderRoom() {}

  static void addIfItFits(Request request, String name, String value) {
    Response response = request.getResponse().getCoyoteResponse();
    int bytes = bytesOf(response) + name.length() + value.length() + FRAME_BYTES;
    // HTTP/2 divides large headers among frames.
    boolean fits =
        bytes <= ALWAYS_FREE_BYTES
            || request.getProtocol().startsWith("HTTP/2") && !isAjp(request.getConnector())
            || bytes <= limitOf(request.getConnector());
    if (fits) response.addHeader(name, value);
    else if (!HAS_WARNED.getAndSet(true)) {
      LogFactory.getLog(HeaderRoom.class).warn(Problem.SM_TOMCAT_HEADERS_FULL.message());
    }
  }

  private static int bytesOf(Response response) {
    int bytes = RESERVED_BYTES + String.valueOf(response.getContentType()).length();
    MimeHeaders headers = response.getMimeHeaders();
    for (int at = 0; at < headers.size(); at++) {
      bytes += headers.getName(at).getLength() + headers.getValue(at).getLength() + FRAME_BYTES;
    }
    return bytes;
  }

  private static boolean isAjp(Connector connector) {
    return connector.getProtocolHandler() instanceof AbstractAjpProtocol;
  }

  private static int limitOf(Connector connector) {
    Object limit =
        connector.getProperty(isAjp(connector) ? "packetSize" : "maxHttpResponseHeaderSize");
    // Early releases of Tomcat 9 have one limit for both directions.
    if (limit == null) limit = connector.getProperty("maxHttpHeaderSize");
    return limit instanceof Integer ? (Integer) limit : Integer.MAX_VALUE;
  }
}
