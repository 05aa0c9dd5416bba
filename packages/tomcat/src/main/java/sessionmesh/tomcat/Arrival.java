package sessionmesh.tomcat;

import java.io.IOException;
import java.util.Arrays;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Manager;
import org.apache.catalina.session.StandardManager;
import sessionmesh.tomcat.internal.drain.ServerReadiness;
import sessionmesh.tomcat.internal.jvm.ContextClassLoaders;
import sessionmesh.tomcat.internal.live.ContextXml;
import sessionmesh.tomcat.internal.live.RunningTomcat;
import sessionmesh.tomcat.internal.release.LateReports;

/**
 * Our Manager for one running application. It starts beside Tomcat's own, and then either takes its
 * place or is discarded. During a removal, it is the one that still runs, with all its sessions.
 */
final class Arrival {
  private final Context context;
  private final MeshManager mesh;
  private final Manager old;

  /** Whether running requests have passed none of our valves. */
  final boolean hasNewValves;

  /** A reload replaces it. */
  private final ClassLoader loader;

  private Arrival(Context context, MeshManager mesh) {
    this.context = context;
    this.mesh = mesh;
    old = context.getManager();
    hasNewValves = !hasValve(context);
    loader = context.getLoader().getClassLoader();
  }

  /** Returns null if the application does not run, or has another Manager than Tomcat's own. */
  static Arrival start(Context context, ContextXml xml) throws IOException, LifecycleException {
    // Tomcat's start, stop and reload take this monitor. Requests do not.
    synchronized (context) {
      if (!context.getState().isAvailable() || !isPlain(context)) return null;
      Departure departure = Departure.of(context);
      if (departure != null) return new Arrival(context, departure.mesh);
      Arrival arrival = new Arrival(context, (MeshManager) xml.newManager(context));
      ClassLoader previousLoader = ContextClassLoaders.swap(arrival.loader);
      boolean hasStarted = false;
      try {
        addValve(context);
        arrival.mesh.setContext(context);
        arrival.mesh.start();
        hasStarted = true;
        return arrival;
      } finally {
        ContextClassLoaders.swap(previousLoader);
        if (!hasStarted) arrival.discard();
      }
    }
  }

  /** Tomcat reads context.xml only at an application's first start. */
  static void configureIfStopped(Context context, ContextXml xml)
      throws IOException, LifecycleException {
    synchronized (context) {
      if (context.getState().isAvailable() || !isPlain(context)) return;
      addValve(context);
      context.setManager(xml.newManager(context));
    }
  }

  private static boolean isPlain(Context context) {
    return context.getManager() != null && context.getManager().getClass() == StandardManager.class;
  }

  private static boolean hasValve(Context context) {
    return Arrays.stream(context.getPipeline().getValves()).anyMatch(MeshValve.class::isInstance);
  }

  private static void addValve(Context context) throws LifecycleException {
    if (!hasValve(context)) RunningTomcat.addFirst(context, new MeshValve());
  }

  /** Switches to our Manager, unless the application has stopped or was reloaded meanwhile. */
  void commit() throws LifecycleException {
    synchronized (context) {
      if (!context.getState().isAvailable() || context.getLoader().getClassLoader() != loader) {
        discard();
        return;
      }
      Departure departure = Departure.of(context);
      if (departure != null) departure.cancel();
      mesh.takeOverFrom((StandardManager) old);
      RunningTomcat.assignManager(context, mesh);
      LateReports.begin(context);
    }
  }

  /** Our valves stay, and pass every request on. */
  void discard() throws LifecycleException {
    synchronized (context) {
      if (Departure.of(context) != null) return;
      LateReports.forget(context);
      mesh.stop();
      if (!context.getState().isAvailable()) return;
      mesh.giveJmxNameTo(old);
      ServerReadiness.of(context).watch(context, mesh.drainTimeouts(), () -> true);
    }
  }
}
