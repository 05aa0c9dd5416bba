package sessionmesh.tomcat;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;

/**
 * Keeps a helper thread from waiting for one monitor while it holds another. A synchronizedMap
 * stays locked while its values are written. If the helper waited there for a value that a request
 * has locked, that request would deadlock as soon as it used the map.
 */
final class LockGuard {
  private static final int TRIES = 8;

  /** The threads that may hold locks of the session's objects. */
  private final List<Thread> requests;

  private Object last;
  private boolean isNested;
  private Set<Integer> held;
  private Object locked;
  private volatile boolean isAbandoned;

  LockGuard(List<Thread> requests) {
    this.requests = requests;
  }

  /** `encode` passes each object to {@link #check}. It starts again once a lock is free. */
  byte[] run(Callable<byte[]> encode) throws Exception {
    for (int tries = 0; tries < TRIES; tries++) {
      try {
        byte[] bytes = encode.call();
        if (locked == null) return bytes;
      } catch (Exception error) {
        // A writeObject may have wrapped what `check` threw.
        if (locked == null) throw error;
      }
      synchronized (locked) {
        last = null;
        isNested = false;
        held = null;
      }
      locked = null;
    }
    throw AttributeCodec.BusyException.locked();
  }

  /** Called before each object is written. Throwing releases the helper's locks. */
  void check(Object next) {
    if (isAbandoned) throw new CancellationException();
    if (requests.isEmpty()) return;
    if (!isNested && last != null) isNested = Thread.holdsLock(last);
    if (!mayLock(next)) return;
    last = next;
    if (!isNested) return;
    // This pauses the JVM briefly, so it is asked only for nested locks, and not for each.
    if (held == null) held = monitorsOf(requests);
    if (!held.contains(System.identityHashCode(next))) return;
    locked = next;
    throw new CancellationException();
  }

  /** Nobody waits for the bytes any more, so the helper takes no further lock. */
  void abandon() {
    isAbandoned = true;
  }

  /** The identity hashes of what these threads have locked. Virtual threads report nothing. */
  static Set<Integer> monitorsOf(List<Thread> threads) {
    long[] ids = threads.stream().mapToLong(Thread::getId).toArray();
    Set<Integer> hashes = new HashSet<>();
    for (ThreadInfo info : ManagementFactory.getThreadMXBean().getThreadInfo(ids, true, false)) {
      if (info == null) continue;
      for (MonitorInfo each : info.getLockedMonitors()) hashes.add(each.getIdentityHashCode());
    }
    return hashes;
  }

  private static boolean mayLock(Object value) {
    if (value instanceof Vector || value instanceof Hashtable) return true;
    if (value instanceof StringBuffer) return true;
    String name = value.getClass().getName();
    if (name.startsWith("java.util.Collections$Synchronized")) return true;
    return !name.startsWith("java.") && !value.getClass().isArray();
  }
}
