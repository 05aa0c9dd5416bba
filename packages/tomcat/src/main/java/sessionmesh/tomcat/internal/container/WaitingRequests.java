package sessionmesh.tomcat.internal.container;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.AbstractProtocol;
import org.apache.coyote.ProtocolHandler;
import org.apache.tomcat.util.threads.ResizableExecutor;

/**
 * Limits the requests of a Tomcat that block their threads, whether they wait for a new WAR or for
 * a hand-over. Thread-safe.
 */
public final class WaitingRequests {
  /** The limit if the executor has no maximum size, as with virtual threads. */
  private static final int DEFAULT_WAITING_MAX = 100;

  private final AtomicInteger count = new AtomicInteger();

  /** Returns whether another request may wait. If so, the caller must call {@link #release}. */
  public boolean tryAcquire(int max) {
    return count.getAndUpdate(now -> now < max ? now + 1 : now) < max;
  }

  public void release() {
    count.decrementAndGet();
  }

  /**
   * Returns how many requests may wait at once: half of the Connector's threads. The rest stay free
   * for other requests and for health checks.
   */
  public static int maxOf(Connector connector) {
    ProtocolHandler protocol = connector.getProtocolHandler();
    Executor shared = protocol.getExecutor();
    if (shared instanceof ResizableExecutor)
      return ((ResizableExecutor) shared).getMaxThreads() / 2;
    int maxThreads =
        protocol instanceof AbstractProtocol ? ((AbstractProtocol<?>) protocol).getMaxThreads() : 0;
    return maxThreads > 0 ? maxThreads / 2 : DEFAULT_WAITING_MAX;
  }
}
