package sessionmesh.tomcat;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;

/**
 * Keeps a thread from waiting for one monitor while it holds another. A synchronizedMap stays
 * locked while its values are written. If a helper waited there for a value that a request has
 * locked, that request would deadlock as soon as it used the map.
 */
final class LockGuard {
  private static final int TRIES = 8;
  private static final List<String> WRITING_METHODS =
      Arrays.asList("writeObject", "writeReplace", "writeExternal");

  private static final ClassValue<Boolean> MAY_LOCK =
      new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return mayLock(type);
        }
      };

  /** The threads that may hold locks of the session's objects; null for all others. */
  private final List<Thread> requests;

  private Object last;
  private boolean isNested;
  private Set<Integer> held;
  private Object locked;
  private volatile boolean isAbandoned;

  LockGuard(List<Thread> requests) {
    this.requests = requests;
  }

  /** For a thread that holds a lock already, and must not wait for another. */
  static LockGuard withoutWaiting() {
    return new LockGuard(null);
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
      if (requests == null) break;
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
    if (requests == null) isNested = true;
    else if (requests.isEmpty()) return;
    if (!isNested && last != null) isNested = Thread.holdsLock(last);
    if (!MAY_LOCK.get(next.getClass())) return;
    last = next;
    if (!isNested || Thread.holdsLock(next)) return;
    // This pauses the JVM briefly, so it is asked only for nested locks, and not for each.
    if (held == null) held = requests == null ? monitorsOfAll() : monitorsOf(requests);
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
    return monitorsOf(threads.stream().mapToLong(Thread::getId).toArray());
  }

  private static Set<Integer> monitorsOfAll() {
    return monitorsOf(ManagementFactory.getThreadMXBean().getAllThreadIds());
  }

  private static Set<Integer> monitorsOf(long[] ids) {
    Set<Integer> hashes = new HashSet<>();
    for (ThreadInfo info : ManagementFactory.getThreadMXBean().getThreadInfo(ids, true, false)) {
      if (info == null) continue;
      for (MonitorInfo each : info.getLockedMonitors()) hashes.add(each.getIdentityHashCode());
    }
    return hashes;
  }

  /** Of the application's classes, only those that write themselves run code that could lock. */
  private static boolean mayLock(Class<?> type) {
    if (type == Vector.class || type == Hashtable.class || type == StringBuffer.class) return true;
    if (type.getName().startsWith("java.util.Collections$Synchronized")) return true;
    if (!type.getName().startsWith("java.") && writesItself(type)) return true;
    return type.getSuperclass() != null && mayLock(type.getSuperclass());
  }

  private static boolean writesItself(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .anyMatch(each -> WRITING_METHODS.contains(each.getName()));
  }
}
