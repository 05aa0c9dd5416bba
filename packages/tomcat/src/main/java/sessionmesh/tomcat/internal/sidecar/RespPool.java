package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * The connections to the sidecar: one for each request that is talking to it now, idle ones kept.
 *
 * <p>The sidecar may be restarted at any time. A connection that it closed is found out when it is
 * used: the command goes once more over a new one (all of ours may be repeated). While nothing
 * listens, or an older sidecar says NOTREADY, connecting is tried again until `reconnectMs` are
 * over. A sidecar that has just started holds commands while it looks for its peers, so replies may
 * be late for `reconnectMs` after it was last found gone. A call while it is known to be down gets
 * neither allowance.
 *
 * <p>Throws {@link AttributeException} for a session that is too large, {@link
 * MeshUnavailableException} for all else.
 */
final class RespPool implements Commands {
  private static final int IDLE_MAX = 64;
  private static final int PAUSE_MS = 25;
  private static final String TOO_LARGE = "TOOLARGE";

  private final InetSocketAddress address;
  private final ConcurrentLinkedDeque<RespConnection> idle = new ConcurrentLinkedDeque<>();
  private final AtomicInteger idleCount = new AtomicInteger();
  private final Timeouts timeouts;
  private final String password;
  private volatile boolean isDown;
  private volatile boolean isClosed;

  /** When the sidecar last closed or refused a connection. A frozen one does neither. */
  private volatile long goneAtNanos = System.nanoTime();

  RespPool(InetSocketAddress address, String password, Timeouts timeouts) {
    this.address = address;
    this.password = password;
    this.timeouts = timeouts;
  }

  @Override
  public InetSocketAddress address() {
    return address;
  }

  @Override
  public Object call(List<byte[]> command) {
    return call(command, false);
  }

  @Override
  public Object write(List<byte[]> command) {
    // Two machines' clocks may differ by more than that.
    return call(command, Sidecar.isLocal(address));
  }

  private Object call(List<byte[]> command, boolean isTimed) {
    long giveUpAt = System.nanoTime() + timeouts.reconnectMs * 1_000_000L;
    boolean hadBroken = false;
    while (true) {
      try {
        Object reply = callOnce(command, isTimed);
        isDown = false;
        return reply;
      } catch (IOException error) {
        if (isPassing(error)) goneAtNanos = System.nanoTime();
        boolean isFirstBreak = !hadBroken && isBroken(error);
        hadBroken = hadBroken || isFirstBreak;
        if (isFirstBreak) continue;
        boolean isPatient = !isDown && isPassing(error) && System.nanoTime() < giveUpAt;
        if (!isPatient || !pause()) throw exceptionFor(error);
      }
    }
  }

  /** Closes what is idle; what is in use is closed when it comes back. */
  @Override
  public void close() {
    isClosed = true;
    closeIdle();
  }

  private void closeIdle() {
    for (RespConnection each = idle.pollFirst(); each != null; each = idle.pollFirst()) {
      idleCount.decrementAndGet();
      each.close();
    }
  }

  private static List<byte[]> timed(List<byte[]> command, int replyMs) {
    List<byte[]> timed = new ArrayList<>(command);
    timed.add(bytes("BEFORE"));
    timed.add(bytes(Long.toString(System.currentTimeMillis() + replyMs)));
    return timed;
  }

  /** 0 is no limit, as for a socket. */
  private int replyMs() {
    long startingMs = timeouts.reconnectMs - (System.nanoTime() - goneAtNanos) / 1_000_000;
    if (isDown || startingMs <= 0 || timeouts.replyMs == 0) return timeouts.replyMs;
    return (int) Math.min(Integer.MAX_VALUE, timeouts.replyMs + startingMs);
  }

  private Object callOnce(List<byte[]> command, boolean isTimed) throws IOException {
    RespConnection connection = borrow();
    int replyMs = replyMs();
    boolean isGood = false;
    try {
      Object reply = connection.call(isTimed ? timed(command, replyMs) : command, replyMs);
      isGood = true;
      return reply;
    } catch (RespConnection.ErrorReply error) {
      isGood = true;
      throw error;
    } finally {
      if (isGood) giveBack(connection);
      else connection.close();
      // What broke one connection broke them all, most likely: the next try shall not meet another.
      if (!isGood) closeIdle();
    }
  }

  private RespConnection borrow() throws IOException {
    for (RespConnection each = idle.pollFirst(); each != null; each = idle.pollFirst()) {
      idleCount.decrementAndGet();
      if (!each.isSpoiled()) return each;
      goneAtNanos = System.nanoTime();
      each.close();
    }
    RespConnection fresh = new RespConnection(address, timeouts.connectMs);
    if (password == null || password.isEmpty()) return fresh;
    try {
      fresh.call(Arrays.asList(bytes("AUTH"), bytes(password)), replyMs());
      return fresh;
    } catch (IOException error) {
      fresh.close();
      throw error;
    }
  }

  private void giveBack(RespConnection connection) {
    if (isClosed || idleCount.get() >= IDLE_MAX) {
      connection.close();
      return;
    }
    idleCount.incrementAndGet();
    idle.addFirst(connection);
  }

  /**
   * A connection that broke under the command; one that was silent for the whole time-out is not.
   */
  private static boolean isBroken(IOException error) {
    return !(error instanceof RespConnection.ErrorReply)
        && !(error instanceof ConnectException)
        && !(error instanceof SocketTimeoutException);
  }

  private static boolean isPassing(IOException error) {
    if (error instanceof RespConnection.ErrorReply) return isNotReady(error);
    return !(error instanceof SocketTimeoutException);
  }

  private static boolean isNotReady(IOException error) {
    return error.getMessage().startsWith("NOTREADY");
  }

  private static boolean pause() {
    try {
      Thread.sleep(PAUSE_MS);
      return true;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private RuntimeException exceptionFor(IOException error) {
    boolean isAnswer = error instanceof RespConnection.ErrorReply && !isNotReady(error);
    // It would say the same again, and serves all others.
    boolean isTooLarge = isAnswer && error.getMessage().startsWith(TOO_LARGE);
    if (isTooLarge) {
      return new AttributeException(
          Problem.SM_TOMCAT_SESSION_FULL.message(error.getMessage()), error);
    }
    if (!isAnswer) isDown = true;
    Problem problem = isAnswer ? Problem.SM_TOMCAT_REFUSED : Problem.SM_TOMCAT_SIDECAR;
    return new MeshUnavailableException(problem.message(address, error.getMessage()), error);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
