package sessionmesh.tomcat;

import java.util.Arrays;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleEvent;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.LifecycleListener;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardManager;
import sessionmesh.tomcat.internal.drain.ServerReadiness;
import sessionmesh.tomcat.internal.live.RunningTomcat;
import sessionmesh.tomcat.internal.release.LateReports;
import sessionmesh.tomcat.internal.session.SessionTaker;

/**
 * The time in which an application has Tomcat's own Manager again, and ours still runs for the
 * sessions whose users have not come yet. It listens to Tomcat's Manager, and ends with it.
 */
final class Departure implements LifecycleListener {
  final MeshManager mesh;
  private final StandardManager plain;
  private final SessionTaker taker;

  private Departure(MeshManager mesh, StandardManager plain) {
    this.mesh = mesh;
    this.plain = plain;
    taker = mesh.handOverTo(plain);
  }

  /** Returns null unless the application is leaving the mesh. */
  static Departure of(Context context) {
    Manager manager = context.getManager();
    if (!(manager instanceof StandardManager)) return null;
    for (LifecycleListener each : ((Lifecycle) manager).findLifecycleListeners()) {
      if (each instanceof Departure) return (Departure) each;
    }
    return null;
  }

  /** The caller holds the monitor of the running application. */
  static void begin(Context context, StandardManager plain) throws LifecycleException {
    MeshManager mesh = (MeshManager) context.getManager();
    plain.setContext(context);
    plain.start();
    LateReports.end(context);
    plain.addLifecycleListener(new Departure(mesh, plain));
    // The load balancer still checks the route, and must not drop this Tomcat with its sidecar.
    ServerReadiness.of(context).watch(context, mesh.drainTimeouts(), () -> true);
    RunningTomcat.assignManager(context, plain);
  }

  /** Returns how many sessions the mesh still has, and their longest idle timeout in seconds. */
  List<Object> progress() {
    return Arrays.asList(mesh.getActiveSessions(), taker.longestIdleSeconds());
  }

  /** Takes the sessions that this Tomcat has served, without waiting for their users. */
  void takeServed() throws LifecycleException {
    mesh.finishMove();
    taker.takeServed();
  }

  /** Prepares our Manager to be the application's again. The caller holds its monitor. */
  void cancel() throws LifecycleException {
    taker.stopTaking();
    plain.removeLifecycleListener(this);
    mesh.finishMove();
    mesh.resume();
  }

  /** Ends our Manager. The caller holds the application's monitor. */
  void finish() throws LifecycleException {
    taker.stop();
    plain.removeLifecycleListener(this);
    // It is not destroyed, which would take the plain Manager's name out of JMX.
    mesh.stop();
  }

  @Override
  public void lifecycleEvent(LifecycleEvent event) {
    if (!Lifecycle.BEFORE_STOP_EVENT.equals(event.getType())) return;
    try {
      // Unless Tomcat saves its sessions, they are better left for the other Tomcats.
      if (plain.getPathname() != null && !plain.getPathname().isEmpty()) takeServed();
      finish();
    } catch (LifecycleException error) {
      throw new IllegalStateException(error);
    }
  }
}
