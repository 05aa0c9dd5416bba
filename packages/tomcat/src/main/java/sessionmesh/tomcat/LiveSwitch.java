package sessionmesh.tomcat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.session.StandardManager;
import sessionmesh.tomcat.internal.container.Application;
import sessionmesh.tomcat.internal.jvm.ContextClassLoaders;
import sessionmesh.tomcat.internal.jvm.Uninterruptibly;
import sessionmesh.tomcat.internal.keep.LiveSessionReader;
import sessionmesh.tomcat.internal.live.ContextXml;
import sessionmesh.tomcat.internal.release.LateReports;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.sidecar.LoadResult;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.sidecar.Sidecar;
import sessionmesh.tomcat.internal.sidecar.Timeouts;
import sessionmesh.tomcat.internal.value.Sealer;

/**
 * Changes the Managers of running applications, without a pause. Public only for {@code
 * session-mesh setup} and {@code remove}, which call it from another class loader. Each method can
 * be repeated, and {@code xml} is the text that the global {@code context.xml} will have.
 */
public final class LiveSwitch {
  /** Requests that began before our valves were there get this long to fetch their session. */
  private static final long VALVES_SETTLE_MS = 1_000;

  private static final long PROBE_IDLE_MS = 60_000;
  private static final int PROBE_READS_MAX = 4;
  private static final long PROBE_PAUSE_MS = 1_000;

  private LiveSwitch() {}

  /**
   * Throws unless the Manager can read its secrets and use its sidecar. It changes nothing in
   * Tomcat. A Manager's start would prove nothing, because it also succeeds without a sidecar.
   *
   * @param applications those that will get the Manager
   * @param xml the file's text
   * @throws IOException if the text is not valid
   * @throws LifecycleException if the proof fails
   */
  public static void prove(List<Context> applications, byte[] xml)
      throws IOException, LifecycleException {
    if (applications.isEmpty()) return;
    MeshManager mesh = (MeshManager) new ContextXml(xml).newManager(applications.get(0));
    mesh.setContextWithoutEffect(applications.get(0));
    mesh.checkOptions();
    try (Sidecar sidecar =
        new Sidecar(
            new InetSocketAddress(mesh.host, mesh.port),
            mesh.readPassword(),
            new Timeouts(mesh.connectTimeoutMs, mesh.timeoutMs, mesh.reconnectMs),
            "probe-" + mesh.keyPrefixOf(""),
            new Sealer(mesh.readKeys(), () -> false),
            false)) {
      prove(sidecar.client, applications.stream().anyMatch(LiveSwitch::hasUsers));
    }
  }

  private static boolean hasUsers(Context context) {
    return context.getManager() instanceof StandardManager
        && new LiveSessionReader(context.getManager()).hasUserData();
  }

  private static void prove(MeshClient client, boolean needsPeers) throws LifecycleException {
    client.ping();
    if (!client.isReady()) throw unproven("it is not ready");
    String id = UUID.randomUUID().toString();
    for (int reads = 1; needsPeers; reads++) {
      if (client.read(id, false).status == LoadResult.Status.ABSENT) break;
      if (reads == PROBE_READS_MAX) throw unproven("it does not reach all other sidecars");
      Uninterruptibly.sleep(PROBE_PAUSE_MS);
    }
    MeshClient.SaveOptions probe = new MeshClient.SaveOptions();
    probe.idleMs = PROBE_IDLE_MS;
    probe.versionCookies = null;
    probe.change.put("probe", id.getBytes(StandardCharsets.UTF_8));
    client.save(id, MeshClient.Mode.CREATE, probe);
    boolean isStored = client.read(id, false).status == LoadResult.Status.FOUND;
    client.destroy(id, false);
    if (!isStored) throw unproven("it does not return what it was given");
  }

  private static LifecycleException unproven(String reason) {
    return new LifecycleException(Problem.SM_TOMCAT_UNPROVEN.message(reason));
  }

  /**
   * Starts our Manager beside each of Tomcat's own, and switches to all of them, or to none. The
   * sessions then move in the background.
   *
   * @param applications those that take their Manager from the file
   * @param xml the file's text
   * @param isCommitted is called once all Managers have started, and decides
   * @return the result of {@code isCommitted}
   * @throws Exception if a Manager does not start, or {@code isCommitted} throws
   */
  @SuppressWarnings("PMD.SignatureDeclareThrowsException") // reason: a Callable throws it
  public static synchronized boolean connect(
      Supplier<List<Context>> applications, byte[] xml, Callable<Boolean> isCommitted)
      throws Exception {
    ContextXml text = new ContextXml(xml);
    List<Arrival> arrivals = new ArrayList<>();
    try {
      for (Context each : applications.get()) {
        Arrival arrival = Arrival.start(each, text);
        if (arrival != null) arrivals.add(arrival);
      }
      if (arrivals.stream().anyMatch(each -> each.hasNewValves))
        Uninterruptibly.sleep(VALVES_SETTLE_MS);
      if (!isCommitted.call()) return false;
      while (!arrivals.isEmpty()) arrivals.remove(0).commit();
    } finally {
      for (Arrival each : arrivals) each.discard();
    }
    // An application may have been deployed, reloaded or stopped before the file was written.
    for (Context each : applications.get()) {
      Arrival late = Arrival.start(each, text);
      if (late == null) Arrival.configureIfStopped(each, text);
      else late.commit();
    }
    return true;
  }

  /**
   * Tells how far the sessions have moved.
   *
   * @param applications those to look at
   * @return for each that has been switched: its name, the counts of moved, waiting and unmovable
   *     sessions, and the last error
   */
  public static List<List<Object>> progress(List<Context> applications) {
    List<List<Object>> rows = new ArrayList<>();
    for (Context each : applications) {
      MeshManager mesh = MeshManager.of(each);
      List<Object> progress = mesh == null ? null : mesh.progressOfMove();
      if (progress != null) rows.add(rowOf(each, progress));
    }
    return rows;
  }

  /**
   * Gives each application Tomcat's own Manager again, which takes the sessions as their users
   * come.
   *
   * @param applications those that take their Manager from the file
   * @param xml the file's text
   * @return for each that is leaving: its name, its sessions in the mesh, and their longest idle
   *     timeout in seconds
   * @throws IOException if the text is not valid
   * @throws LifecycleException if Tomcat's Manager does not start
   */
  public static synchronized List<List<Object>> disconnect(List<Context> applications, byte[] xml)
      throws IOException, LifecycleException {
    List<List<Object>> rows = new ArrayList<>();
    for (Context each : applications) {
      synchronized (each) {
        if (each.getManager() instanceof MeshManager)
          disconnect(each, (StandardManager) new ContextXml(xml).newManager(each));
      }
    }
    for (Context each : applications) {
      Departure departure = Departure.of(each);
      if (departure != null) rows.add(rowOf(each, departure.progress()));
    }
    return rows;
  }

  private static void disconnect(Context context, StandardManager plain) throws LifecycleException {
    if (!context.getState().isAvailable()) {
      LateReports.end(context);
      context.setManager(plain);
      return;
    }
    ClassLoader previousLoader = ContextClassLoaders.swap(context.getLoader().getClassLoader());
    try {
      Departure.begin(context, plain);
    } finally {
      ContextClassLoaders.swap(previousLoader);
    }
  }

  /**
   * Ends our Managers after {@link #disconnect}. The sidecar is not needed afterwards.
   *
   * @param applications those to look at
   * @throws LifecycleException if a Manager does not stop
   */
  public static synchronized void finish(List<Context> applications) throws LifecycleException {
    for (Context each : applications) {
      synchronized (each) {
        Departure departure = Departure.of(each);
        if (departure == null) continue;
        departure.takeServed();
        departure.finish();
      }
    }
  }

  private static List<Object> rowOf(Context context, List<Object> values) {
    List<Object> row = new ArrayList<>(values);
    row.add(0, Application.labelOf(context));
    return row;
  }
}
