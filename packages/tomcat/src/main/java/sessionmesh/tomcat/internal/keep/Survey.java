package sessionmesh.tomcat.internal.keep;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardSession;
import sessionmesh.tomcat.internal.attribute.SerializationProbe;
import sessionmesh.tomcat.internal.attribute.SerializationProbe.Reason;
import sessionmesh.tomcat.internal.attribute.SharedValues;
import sessionmesh.tomcat.internal.container.Activation;
import sessionmesh.tomcat.internal.login.LoginCodec;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.LostFields;

/**
 * Finds the session values that could not be replicated, by trying to serialize the sessions of one
 * of Tomcat's own Managers while it serves users. Only the calling thread uses the mutable fields.
 */
public final class Survey {
  private static final int SECONDS_MAX = 10;
  private static final int VALUE_SECONDS_MAX = 2;
  private static final int SESSIONS_MAX = 100_000;
  private static final int TIMEOUTS_MAX = 3;

  /**
   * The limit on findings for each reason, so that inconclusive ones cannot crowd out real faults.
   */
  private static final int FINDINGS_MAX = 50;

  /** The serialized size in bytes of each fully surveyed session, in ascending order. */
  public final List<Long> sizes = new ArrayList<>();

  /**
   * The number of sessions with each finding. A key lists the reason, the attribute's name, its
   * class, the class at fault, and the field at fault. For a shared value, the attribute that
   * refers to it takes the place of the class at fault.
   */
  public final Map<List<String>, Integer> findings = new LinkedHashMap<>();

  /** Whether findings were left out. */
  public boolean isTruncated;

  private final LiveSessionReader reader;
  private final Constants constants;
  private final ExecutorService workers;
  private final BooleanSupplier isCancelled;
  private final long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);

  /** The attribute name and the class of each value whose serialization has timed out. */
  private final List<String> timedOut = new ArrayList<>();

  public Survey(Manager manager, ClassLoader loader, BooleanSupplier isCancelled) {
    this.isCancelled = isCancelled;
    reader = new LiveSessionReader(manager);
    constants = new Constants(reader.sessions.subList(0, Math.min(sessionCount(), SESSIONS_MAX)));
    workers = Executors.newCachedThreadPool(work -> newWorkerThread(work, loader));
  }

  /**
   * Whether a survey is safe in this JVM. With {@code extendedDebugInfo}, serialization calls each
   * object's {@code toString}, which can take nested locks and so block requests.
   */
  public static boolean isSafe() {
    return !Boolean.getBoolean("sun.io.serialization.extendedDebugInfo");
  }

  public int sessionCount() {
    return reader.sessions.size();
  }

  public void run() {
    try {
      for (StandardSession session : reader.sessions) {
        if (shouldStop()) break;
        Set<List<String>> found = new HashSet<>();
        surveySession(session, found);
        found.forEach(this::count);
      }
    } finally {
      // Not shutdownNow: an interrupt would close a channel that the application's writeObject
      // uses.
      workers.shutdown();
    }
    Collections.sort(sizes);
  }

  private boolean shouldStop() {
    return timedOut.size() >= TIMEOUTS_MAX
        || sizes.size() >= SESSIONS_MAX
        || System.nanoTime() - endNanos > 0
        || isCancelled.getAsBoolean();
  }

  private void surveySession(StandardSession session, Set<List<String>> found) {
    Map<String, Object> values = LiveSessionReader.attributesOf(session);
    if (values == null) return;
    Map<String, Object> changeable = changeableAmong(values);
    values.computeIfAbsent(LoginCodec.DISPLAY_NAME, name -> session.getPrincipal());
    long bytes = 0;
    long shareable = 0;
    long largestBytes = 0;
    String largest = null;
    for (Map.Entry<String, Object> each : values.entrySet()) {
      if (shouldStop()) return;
      String name = each.getKey();
      Object value = each.getValue();
      if (Activation.isActivationListener(value) && value instanceof Serializable)
        found.add(finding(Reason.ACTIVATION, name, value, value.getClass().getName(), ""));
      Map<String, Object> others = new LinkedHashMap<>(changeable);
      others.keySet().removeIf(other -> other.equals(name) || !SharedValues.mayHold(name));
      SerializationProbe probe = tryProbe(name, value, others.values());
      // Try once more, because a request may have been changing the value.
      if (probe != null && (probe.reason == Reason.BUSY || probe.reason == Reason.THROWS))
        probe = tryProbe(name, value, others.values());
      if (probe == null) {
        found.add(finding(Reason.BUSY, name, value, value.getClass().getName(), ""));
        continue;
      }
      for (Class<?> type : probe.classesWithLostFields)
        found.add(finding(Reason.INHERITED, name, value, type.getName(), LostFields.of(type)));
      Set<Object> heldValues = probe.heldValues;
      others.values().removeIf(held -> !heldValues.contains(held));
      others.forEach(
          (other, held) ->
              found.add(finding(Reason.SHARED, other, held, reader.displayName(name), "")));
      if (probe.reason == null) {
        shareable += probe.byteCount;
        if (probe.byteCount > largestBytes) largest = name;
        largestBytes = Math.max(largestBytes, probe.byteCount);
      } else {
        found.add(finding(probe.reason, name, value, probe.offendingClass, probe.field));
        // Do not count the bytes of a failed write, because they include the serialized exception.
        if (probe.reason != Reason.UNSERIALIZABLE && probe.reason != Reason.THROWS)
          bytes += probe.byteCount;
      }
    }
    sizes.add(bytes + shareable);
    if (shareable <= SerializationProbe.BYTES_MAX) return;
    Object value = values.get(largest);
    found.add(finding(Reason.LARGE, largest, value, value.getClass().getName(), ""));
  }

  /** Returns the attributes for whose values it matters that another attribute refers to them. */
  private Map<String, Object> changeableAmong(Map<String, Object> values) {
    Map<String, Object> found = new LinkedHashMap<>();
    for (Map.Entry<String, Object> each : values.entrySet()) {
      if (found.size() == SharedValues.CANDIDATES_MAX) break;
      Object value = each.getValue();
      if (SharedValues.mayBeHeld(each.getKey(), value) && !constants.contains(value))
        found.put(each.getKey(), value);
    }
    return found;
  }

  /**
   * Tries to serialize a value. Returns null if that times out, or has repeatedly done so before.
   */
  private SerializationProbe tryProbe(String name, Object value, Collection<Object> otherValues) {
    boolean isImmutable = AttributeCodec.isImmutable(value);
    SerializationProbe probe =
        new SerializationProbe(
            value, isImmutable ? Collections.emptyList() : new ArrayList<>(otherValues));
    if (isImmutable) {
      probe.run();
      return probe;
    }
    String valueKey = name + " " + value.getClass().getName();
    // Skip an attribute that keeps hanging, so that it alone cannot reach TIMEOUTS_MAX and end the
    // survey.
    if (Collections.frequency(timedOut, valueKey) >= TIMEOUTS_MAX - 1) return null;
    try {
      return workers.submit(probe::run, probe).get(VALUE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (TimeoutException | InterruptedException | ExecutionException unfinished) {
      probe.abandon();
      timedOut.add(valueKey);
      return null;
    }
  }

  private List<String> finding(
      Reason reason, String name, Object value, String culprit, String field) {
    boolean mayChangeOnPassivation =
        reason.compareTo(Reason.BUSY) < 0
            && Activation.isActivationListener(value)
            && value instanceof Serializable;
    return Arrays.asList(
        (mayChangeOnPassivation ? Reason.LISTENER : reason).name(),
        reader.displayName(name),
        value.getClass().getName(),
        culprit,
        field);
  }

  private void count(List<String> finding) {
    boolean fits =
        findings.containsKey(finding)
            || findings.keySet().stream().filter(each -> each.get(0).equals(finding.get(0))).count()
                < FINDINGS_MAX;
    if (fits) findings.merge(finding, 1, Integer::sum);
    else isTruncated |= !finding.get(0).equals(Reason.ACTIVATION.name());
  }

  private static Thread newWorkerThread(Runnable work, ClassLoader loader) {
    Thread thread = new Thread(work, "session-mesh-survey");
    thread.setContextClassLoader(loader);
    thread.setDaemon(true);
    return thread;
  }
}
