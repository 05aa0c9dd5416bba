package sessionmesh.kit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/** A port that forwards to another on loopback. Without a target, it closes every connection. */
public final class Link {
  /** Hears of the bytes in both directions, as text. They wait until it returns. */
  public interface Hook {
    void accept(String chunk) throws Exception;
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new ArrayList<>();
  private int target;
  private volatile Hook beforeChunk = chunk -> {};

  public Link() throws IOException {
    Cleanup.whenOver(this::cut);
    Cleanup.whenOver(listener);
    inBackground(
        () -> {
          while (true) forward(listener.accept());
        });
  }

  public static Link to(int port) throws IOException {
    Link link = new Link();
    link.leadTo(port);
    return link;
  }

  public int port() {
    return listener.getLocalPort();
  }

  public synchronized void leadTo(int port) {
    target = port;
  }

  public void beforeChunk(Hook hook) {
    beforeChunk = hook;
  }

  /** What contains this text waits at the gate. */
  public void holdAt(String text, Gate gate) {
    beforeChunk =
        chunk -> {
          if (chunk.contains(text)) gate.pass();
        };
  }

  public synchronized void cut() throws IOException {
    target = 0;
    for (Socket each : sockets) each.close();
    sockets.clear();
  }

  private synchronized void forward(Socket client) throws IOException {
    try {
      if (target == 0) throw new IOException("The link is cut");
      Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
      sockets.addAll(List.of(client, server));
      inBackground(() -> copy(client, server));
      inBackground(() -> copy(server, client));
    } catch (IOException refused) {
      client.close();
    }
  }

  private void copy(Socket from, Socket to) throws Exception {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] chunk = new byte[8192];
      for (int length; (length = from.getInputStream().read(chunk)) >= 0; ) {
        beforeChunk.accept(new String(chunk, 0, length, StandardCharsets.ISO_8859_1));
        to.getOutputStream().write(chunk, 0, length);
      }
    }
  }

  /** The work ends with an exception when its socket is closed. */
  private static void inBackground(Task.Action work) {
    Thread thread =
        new Thread(
            new FutureTask<Void>(
                () -> {
                  work.run();
                  return null;
                }),
            "link");
    thread.setDaemon(true);
    thread.start();
  }
}
