package sessionmesh.tomcat.internal.request;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.connector.Request;
import org.apache.coyote.ProtocolHandler;
import org.apache.coyote.Response;
import org.apache.coyote.ajp.AbstractAjpProtocol;
import org.apache.coyote.ajp.Constants;
import org.apache.juli.logging.LogFactory;
import org.apache.tomcat.util.http.MimeHeaders;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * Omits a header that the Manager adds if it would overflow the AJP packet. The size is computed
 * exactly, with no safety margin, because omitting a version cookie can lose a write. Over HTTP the
 * headers are always added, since the final size cannot be predicted there.
 */
final class AjpHeaderLimit {
  /** The fixed bytes of a header packet: prefix, type, status code, status text, header count. */
  private static final int FRAME_BYTES = 15;

  private static final String LANGUAGE = "Content-Language";
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private AjpHeaderLimit() {}

  static boolean fits(Request request, String name, String value) {
    Response response = request.getResponse().getCoyoteResponse();
    ProtocolHandler protocol = request.getConnector().getProtocolHandler();
    return !(protocol instanceof AbstractAjpProtocol)
        || bytesOf(response) + bytesOf(name, value.length())
            <= ((AbstractAjpProtocol<?>) protocol).getPacketSize();
  }

  /** Returns whether the header was added. */
  static boolean addIfItFits(Request request, String name, String value) {
    boolean fits = fits(request, name, value);
    if (fits) request.getResponse().getCoyoteResponse().addHeader(name, value);
    else if (!HAS_WARNED.getAndSet(true)) {
      LogFactory.getLog("sessionmesh.tomcat.internal.request.HeaderRoom")
          .warn(Problem.SM_TOMCAT_HEADERS_FULL.message());
    }
    return fits;
  }

  private static int bytesOf(Response response) {
    // Tomcat stores these three outside the header list, and adds them when it commits. The
    // language then replaces any Content-Language header in the list.
    String type = response.getContentType();
    String language = response.getContentLanguage();
    long length = response.getContentLengthLong();
    int bytes = FRAME_BYTES;
    if (type != null) bytes += bytesOf("Content-Type", type.length());
    if (language != null) bytes += bytesOf(LANGUAGE, language.length());
    if (length >= 0) bytes += bytesOf("Content-Length", Long.toString(length).length());
    MimeHeaders headers = response.getMimeHeaders();
    for (int at = 0; at < headers.size(); at++) {
      String name = headers.getName(at).toString();
      if (language != null && name.equalsIgnoreCase(LANGUAGE)) continue;
      bytes += bytesOf(name, headers.getValue(at).getLength());
    }
    return bytes;
  }

  /**
   * Returns a header's size in an AJP packet. Each string takes three extra bytes, for its length
   * and a terminating zero. A well-known header name is sent as a two-byte code.
   */
  private static int bytesOf(String name, int valueLength) {
    return (Constants.getResponseAjpIndex(name) > 0 ? 2 : name.length() + 3) + valueLength + 3;
  }
}
