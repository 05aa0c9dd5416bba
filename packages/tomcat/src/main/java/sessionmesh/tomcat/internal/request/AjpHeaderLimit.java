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
 * Leaves out a header of ours that would overflow an AJP packet. A missing version cookie can lose
 * a write, so the count has no margin. Over HTTP, Tomcat adds headers later that cannot be
 * foreseen, so ours are always sent.
 */
final class AjpHeaderLimit {
  /** The packet's prefix and type, the status as a number and as text, and the headers' count. */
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

  static void addIfItFits(Request request, String name, String value) {
    if (fits(request, name, value))
      request.getResponse().getCoyoteResponse().addHeader(name, value);
    else if (!HAS_WARNED.getAndSet(true)) {
      LogFactory.getLog("sessionmesh.tomcat.internal.request.HeaderRoom")
          .warn(Problem.SM_TOMCAT_HEADERS_FULL.message());
    }
  }

  private static int bytesOf(Response response) {
    // Tomcat keeps these three apart, and a language replaces a header of that name.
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

  /** A text has two bytes for its length and a closing zero. A usual name has a code instead. */
  private static int bytesOf(String name, int valueLength) {
    return (Constants.getResponseAjpIndex(name) > 0 ? 2 : name.length() + 3) + valueLength + 3;
  }
}
