package sessionmesh.tomcat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The threads that hold the mutable attributes of one session.
 *
 * <p>A thread that loses its processor while it resizes a HashMap leaves a map that lacks entries
 * and looks the same however often it is encoded. Two equal encodings therefore count only if,
 * between them, every other holder was seen waiting or had the time to go on with its change.
 */
final class Holders {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Stands in for processor time where the JVM does not report it, as for virtual threads. */
  private static final long UNMEASURED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  /** At most one entry for each live thread. */
  private final Map<Thread, Set<String>> names = new HashMap<>();

  /** The current thread holds this attribute. */
  void add(String name) {
    Thread current = Thread.currentThread();
    if (!names.containsKey(current)) names.keySet().removeIf(thread -> !thread.isAlive());
    names.computeIfAbsent(current, thread -> new HashSet<>()).add(name);
  }

  /** The current thread's request has ended. */
  void leave() {
    names.remove(Thread.currentThread());
  }

  List<Thread> othersOf(String name) {
    List<Thread> others = new ArrayList<>();
    names.forEach(
        (thread, held) -> {
          if (thread != Thread.currentThread() && held.contains(name)) others.add(thread);
        });
    return others;
  }

  /** Waits until each thread has waited or worked. False if one stands still until the deadline. */
  static boolean awaitProgress(List<Thread> threads) {
    long startedAt = System.nanoTime();
    long[] before = threads.stream().mapToLong(Holders::processorNanos).toArray();
    for (int at = 0; at < before.length; at++) {
      Thread thread = threads.get(at);
      while (!isWaiting(thread) && !hasWorked(thread, before[at], startedAt)) {
        if (System.nanoTime() - startedAt > DEADLINE_NANOS) return false;
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    return true;
  }

  private static boolean hasWorked(Thread thread, long before, long startedAt) {
    if (before < 0) return System.nanoTime() - startedAt >= UNMEASURED_NANOS;
    return processorNanos(thread) - before >= PROGRESS_NANOS;
  }

  private static long processorNanos(Thread thread) {
    return THREADS.isThreadCpuTimeSupported() ? THREADS.getThreadCpuTime(thread.getId()) : -1;
  }

  /** A thread that waits for a socket or a file counts as runnable, in a native method. */
  private static boolean isWaiting(Thread thread) {
    if (thread.getState() != Thread.State.RUNNABLE) return true;
    ThreadInfo info = THREADS.getThreadInfo(thread.getId());
    if (info == null || !info.isInNative()) return false;
    // Collections call native methods too, such as System.arraycopy.
    StackTraceElement[] stack = thread.getStackTrace();
    return stack.length > 0
        && stack[0].isNativeMethod()
        && !stack[0].getClassName().startsWith("java.lang.");
  }
}
