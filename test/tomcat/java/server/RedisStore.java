package server;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.catalina.Session;
import org.apache.catalina.session.StandardSession;
import org.apache.catalina.session.StoreBase;

/**
 * Sessions whole in a Redis server, for Tomcat's PersistentManager: how Tomcats use Redis where
 * nothing replicates. A peer that benchmarks compare with; no more than that takes.
 */
public final class RedisStore extends StoreBase {
  private static final String IDLE_SECONDS = "1800";

  private final ThreadLocal<Connection> connections = ThreadLocal.withInitial(this::connect);
  private int port;

  public void setPort(int port) {
    this.port = port;
  }

  @Override
  public Session load(String id) throws ClassNotFoundException, IOException {
    byte[] bytes = connections.get().call(text("GET"), text(id));
    if (bytes == null) return null;
    StandardSession session = (StandardSession) getManager().createEmptySession();
    try (ObjectInputStream in = getObjectInputStream(new ByteArrayInputStream(bytes))) {
      session.readObjectData(in);
    }
    session.setManager(getManager());
    return session;
  }

  @Override
  public void save(Session session) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      ((StandardSession) session).writeObjectData(out);
    }
    byte[] id = text(session.getIdInternal());
    connections.get().call(text("SETEX"), id, text(IDLE_SECONDS), bytes.toByteArray());
  }

  @Override
  public void remove(String id) throws IOException {
    connections.get().call(text("DEL"), text(id));
  }

  @Override
  public int getSize() {
    return 0;
  }

  /** Redis lets them expire: nobody goes through them. */
  @Override
  public String[] keys() {
    return new String[0];
  }

  @Override
  public void clear() {}

  private Connection connect() {
    try {
      return new Connection(new Socket(InetAddress.getLoopbackAddress(), port));
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Asks, and waits for the answer. */
  private static final class Connection {
    private final Socket socket;
    private final DataInputStream in;

    Connection(Socket socket) throws IOException {
      this.socket = socket;
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      socket.setTcpNoDelay(true);
    }

    /** The bytes of a bulk string, else null. */
    byte[] call(byte[]... command) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(text("*" + command.length + "\r\n"));
      for (byte[] each : command) {
        out.write(text("$" + each.length + "\r\n"));
        out.write(each);
        out.write(text("\r\n"));
      }
      socket.getOutputStream().write(out.toByteArray());
      String line = line();
      if (line.startsWith("-")) throw new IOException(line);
      if (!line.startsWith("$") || line.equals("$-1")) return null;
      byte[] bytes = new byte[Integer.parseInt(line.substring(1))];
      in.readFully(bytes);
      line();
      return bytes;
    }

    private String line() throws IOException {
      StringBuilder line = new StringBuilder();
      for (int next = in.readByte(); next != '\r'; next = in.readByte()) line.append((char) next);
      in.readByte();
      return line.toString();
    }
  }
}
