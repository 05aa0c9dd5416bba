package sessionmesh.tomcat.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Patience;

/** One connection to Tomcat, as a proxy keeps it. */
final class Wire {
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");
  private static final int PACKET_PREFIX_BYTES = 4;
  private static final int SEND_HEADERS = 4;
  private static final int END_RESPONSE = 5;
  private static final int FIRST_CODE = 0xA000;
  private static final int CONTENT_LENGTH = 0xA003;
  private static final int SET_COOKIE = 0xA007;
  private static final int COOKIE = 0xA009;

  final DataInputStream in;
  private final Socket socket;

  Wire(int port) throws IOException {
    socket = Cleanup.whenOver(new Socket(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout(Patience.MS);
    in = new DataInputStream(socket.getInputStream());
  }

  Wire send(String path, String... headers) throws IOException {
    StringBuilder lines = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n");
    for (String each : headers) lines.append(each).append("\r\n");
    String request = lines + "\r\n";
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

  /** Asks for / over AJP, and returns the status and whether the connection may be used again. */
  String getByAjp() throws IOException {
    int status = askByAjp("?", "").status();
    while (true) {
      DataInputStream packet = nextPacket();
      if (packet.read() == END_RESPONSE) return status + (packet.read() == 1 ? " reuse" : " close");
    }
  }

  /** The format is in https://tomcat.apache.org/connectors-doc/ajp/ajpv13a.html. */
  Protocol.Head askByAjp(String query, String cookies) throws IOException {
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    DataOutputStream fields = new DataOutputStream(packet);
    // FORWARD_REQUEST and GET; the protocol, the path, the client and the server.
    fields.write(new byte[] {2, 2});
    for (String each : List.of("HTTP/1.1", "/", "client", "client", "localhost")) {
      writeText(fields, each);
    }
    // Port 80, no TLS, and one header. The query and the end follow it.
    fields.write(new byte[] {0, 80, 0, 0, 1});
    fields.writeShort(COOKIE);
    writeText(fields, cookies);
    fields.write(5);
    writeText(fields, query.substring(1));
    fields.write(-1);
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(0x1234 << 16 | packet.size());
    packet.writeTo(out);
    return readAjpHead();
  }

  private Protocol.Head readAjpHead() throws IOException {
    DataInputStream packet = nextPacket();
    int bytes = PACKET_PREFIX_BYTES + packet.available();
    if (packet.read() != SEND_HEADERS) throw new EOFException("The response has no headers");
    int status = packet.readUnsignedShort();
    readText(packet);
    List<String> cookies = new ArrayList<>();
    int length = Integer.MAX_VALUE;
    for (int left = packet.readUnsignedShort(); left > 0; left--) {
      // A usual name has a code in the place of its length.
      int name = packet.readUnsignedShort();
      if (name < FIRST_CODE) packet.skipNBytes(name + 1);
      String value = readText(packet);
      if (name == SET_COOKIE) cookies.add(value);
      if (name == CONTENT_LENGTH) length = Integer.parseInt(value);
    }
    int declared = length;
    return new Protocol.Head(status, cookies, bytes, () -> readAjpBody(declared));
  }

  /** A browser has a page when it has its declared length. */
  private int readAjpBody(int declared) throws IOException {
    int length = 0;
    while (length < declared) {
      DataInputStream packet = nextPacket();
      if (packet.read() == END_RESPONSE) break;
      length += packet.readUnsignedShort();
    }
    return length;
  }

  private DataInputStream nextPacket() throws IOException {
    in.skipNBytes(2);
    return new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readUnsignedShort())));
  }

  private static void writeText(DataOutputStream out, String text) throws IOException {
    out.writeUTF(text);
    out.write(0);
  }

  private static String readText(DataInputStream packet) throws IOException {
    String text = packet.readUTF();
    packet.skipNBytes(1);
    return text;
  }
}
