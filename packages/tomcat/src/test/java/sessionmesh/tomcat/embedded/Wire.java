package sessionmesh.tomcat.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Patience;

/** One connection to Tomcat, as a proxy keeps it. */
final class Wire {
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");

  final DataInputStream in;
  private final Socket socket;

  Wire(int port) throws IOException {
    socket = Cleanup.whenOver(new Socket(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout(Patience.MS);
    in = new DataInputStream(socket.getInputStream());
  }

  Wire send(String path) throws IOException {
    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    return this;
  }

  /** The status line and the headers of the next response. */
  String head() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) head.append((char) in.readUnsignedByte());
    return head.toString();
  }

  /** The head and the body of a response that has a Content-Length. */
  String get(String path) throws IOException {
    String head = send(path).head();
    Matcher length = LENGTH.matcher(head);
    if (!length.find()) throw new EOFException(head);
    return head + new String(in.readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
  }

  /**
   * Asks for / over AJP, and returns the status and whether the connection may be used again. The
   * format is in https://tomcat.apache.org/connectors-doc/ajp/ajpv13a.html.
   */
  String getByAjp() throws IOException {
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    DataOutputStream fields = new DataOutputStream(packet);
    // FORWARD_REQUEST and GET; the protocol, the path, the client and the server.
    fields.write(new byte[] {2, 2});
    for (String each : List.of("HTTP/1.1", "/", "client", "client", "localhost")) {
      fields.writeUTF(each);
      fields.write(0);
    }
    // Port 80, no TLS, no headers, and the end.
    fields.write(new byte[] {0, 80, 0, 0, 0, -1});
    socket.getOutputStream().write(new byte[] {0x12, 0x34, 0, (byte) packet.size()});
    packet.writeTo(socket.getOutputStream());
    int status = 0;
    while (true) {
      in.skipNBytes(2);
      byte[] reply = in.readNBytes(in.readUnsignedShort());
      // SEND_HEADERS and END_RESPONSE.
      if (reply[0] == 4) status = reply[1] << 8 | reply[2] & 0xff;
      if (reply[0] == 5) return status + (reply[1] == 1 ? " reuse" : " close");
    }
  }
}
