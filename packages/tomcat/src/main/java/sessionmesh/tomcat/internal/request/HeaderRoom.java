package sessionmesh.tomcat.internal.request;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntBiFunction;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import org.apache.coyote.ajp.Constants;
import org.apache.juli.logging.LogFactory;
import org.apache.tomcat.util.http.MimeHeaders;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * Leaves out a header of ours if it would certainly fail the response. A missing version cookie can
 * lose a write, so there is no margin: only what Tomcat is sure to send counts.
 */
final class HeaderRoom {
  /** The packet's prefix and type, the status as a number and as text, and the headers' count. */
  private static final int AJP_FRAME_BYTES = 15;

  private static final int HTTP_FRAME_BYTES = "HTTP/1.1 200 \r\n\r\n".length();
  private static final int DATE_BYTES = "Date: Sun, 06 Nov 1994 08:49:37 GMT\r\n".length();
  private static final int CHUNKED_BYTES = "Transfer-Encoding: chunked\r\n".length();

  /** Asking the Connector takes reflection, and no working one allows less than this. */
  private static final int ALWAYS_FREE_BYTES = 2_048;

  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private HeaderRoom() {}

  static void addIfItFits(Request request, String name, String value) {
    Response response = request.getResponse().getCoyoteResponse();
    Connector connector = request.getConnector();
    int bytes =
        isAjp(connector)
            ? ajpBytes(response) + ajpBytes(name, value.length())
            : httpBytes(request, response) + httpBytes(name, value.length());
    // HTTP/2 divides large headers among frames.
    boolean fits =
        bytes <= ALWAYS_FREE_BYTES
            || request.getProtocol().startsWith("HTTP/2") && !isAjp(connector)
            || bytes <= limitOf(connector);
    if (fits) response.addHeader(name, value);
    else if (!HAS_WARNED.getAndSet(true)) {
      LogFactory.getLog(HeaderRoom.class).warn(Problem.SM_TOMCAT_HEADERS_FULL.message());
    }
  }

  private static int ajpBytes(Response response) {
    return AJP_FRAME_BYTES
        + headerBytes(response, HeaderRoom::ajpBytes)
        + contentBytes(response, HeaderRoom::ajpBytes);
  }

  /** A text has two bytes for its length and a closing zero. A usual name has a code instead. */
  private static int ajpBytes(String name, int valueLength) {
    return (Constants.getResponseAjpIndex(name) > 0 ? 2 : name.length() + 3) + valueLength + 3;
  }

  private static int httpBytes(Request request, Response response) {
    int bytes = HTTP_FRAME_BYTES + headerBytes(response, HeaderRoom::httpBytes);
    if (!response.containsHeader("Date")) bytes += DATE_BYTES;
    int status = response.getStatus();
    if (status < 200 || status == 204 || status == 205 || status == 304) return bytes;
    boolean isChunked =
        response.getContentLengthLong() < 0
            && "HTTP/1.1".equals(request.getProtocol())
            && !"HEAD".equals(request.getMethod())
            && !response.containsHeader("Connection");
    return bytes + contentBytes(response, HeaderRoom::httpBytes) + (isChunked ? CHUNKED_BYTES : 0);
  }

  private static int httpBytes(String name, int valueLength) {
    return name.length() + ": \r\n".length() + valueLength;
  }

  private static int headerBytes(Response response, ToIntBiFunction<String, Integer> bytesOf) {
    int bytes = 0;
    MimeHeaders headers = response.getMimeHeaders();
    for (int at = 0; at < headers.size(); at++) {
      String name = headers.getName(at).toString();
      bytes += bytesOf.applyAsInt(name, headers.getValue(at).getLength());
    }
    return bytes;
  }

  /** Tomcat keeps these apart from the other headers. */
  private static int contentBytes(Response response, ToIntBiFunction<String, Integer> bytesOf) {
    String type = response.getContentType();
    String language = response.getContentLanguage();
    long length = response.getContentLengthLong();
    return (type == null ? 0 : bytesOf.applyAsInt("Content-Type", type.length()))
        + (language == null ? 0 : bytesOf.applyAsInt("Content-Language", language.length()))
        + (length < 0 ? 0 : bytesOf.applyAsInt("Content-Length", Long.toString(length).length()));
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
