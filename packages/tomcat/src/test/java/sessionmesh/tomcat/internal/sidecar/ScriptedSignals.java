package sessionmesh.tomcat.internal.sidecar;

import java.util.ArrayList;
import java.util.List;

/** The lease connection, on which a test speaks for the sidecar. */
final class ScriptedSignals implements LeaseSignals {
  static final int PORT = 4711;

  /** Lines arrive in pieces, so a reader that stops early misses something. */
  private static final int PIECE_BYTES = 3;

  final List<String> sent = new ArrayList<>();
  boolean isConnected;
  boolean isClosedBySidecar;
  boolean isAccepting = true;

  /** Runs once, just after a read has found nothing. */
  Runnable afterRead = () -> {};

  private final StringBuilder unread = new StringBuilder();

  /** A space ends a line. */
  void say(String lines) {
    unread.append(lines.replace(" ", "\r\n"));
  }

  @Override
  public boolean connect() {
    isConnected = isAccepting;
    return isConnected;
  }

  @Override
  public int port() {
    return PORT;
  }

  @Override
  public void send(String... words) {
    sent.add(String.join(" ", words));
  }

  @Override
  public int read(byte[] into) {
    if (!isConnected) return 0;
    int count = Math.min(PIECE_BYTES, unread.length());
    for (int at = 0; at < count; at++) into[at] = (byte) unread.charAt(at);
    unread.delete(0, count);
    if (count > 0) return count;
    afterRead.run();
    afterRead = () -> {};
    return isClosedBySidecar ? -1 : 0;
  }

  @Override
  public void disconnect() {
    isConnected = false;
    isClosedBySidecar = false;
    unread.setLength(0);
  }
}
