package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** {@link LeaseSignals} over a non-blocking socket. Guarded by the monitor of {@link Leases}. */
final class SignalSocket implements LeaseSignals {
  private final InetSocketAddress address;
  private final String password;
  private SocketChannel channel;

  SignalSocket(InetSocketAddress address, String password) {
    this.address = address;
    this.password = password;
  }

  @Override
  public boolean connect() throws IOException {
    if (isConnected()) return true;
    if (channel == null) {
      channel = SocketChannel.open();
      channel.configureBlocking(false);
      channel.socket().setTcpNoDelay(true);
      channel.connect(address);
    }
    if (!channel.finishConnect()) return false;
    if (password != null && !password.isEmpty()) send("AUTH", password);
    return true;
  }

  @Override
  public int port() {
    return channel.socket().getLocalPort();
  }

  @Override
  public void send(String... words) throws IOException {
    List<byte[]> command = new ArrayList<>();
    for (String word : words) command.add(word.getBytes(StandardCharsets.UTF_8));
    ByteBuffer bytes = ByteBuffer.wrap(RespConnection.encode(command));
    channel.write(bytes);
    if (bytes.hasRemaining()) throw new IOException("the sidecar does not read");
  }

  @Override
  public int read(byte[] into) throws IOException {
    return isConnected() ? channel.read(ByteBuffer.wrap(into)) : 0;
  }

  @Override
  public void disconnect() {
    try {
      if (channel != null) channel.close();
    } catch (IOException ignored) {
      // The connection is being discarded anyway.
    }
    channel = null;
  }

  private boolean isConnected() {
    return channel != null && channel.isConnected();
  }
}
