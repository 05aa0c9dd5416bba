package sessionmesh.tomcat.internal.release;

import org.apache.catalina.Context;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleEvent;
import org.apache.catalina.LifecycleListener;

/** Begins and ends the reports of an application whose Manager changes while it runs. */
public final class LateReports {
  private static final String[] START_EVENTS = {
    Lifecycle.BEFORE_START_EVENT, Lifecycle.CONFIGURE_START_EVENT, Lifecycle.AFTER_START_EVENT
  };

  private LateReports() {}

  /** Repeats the events of the start for our listeners, which have missed it. */
  public static void begin(Context context) {
    StartResultListener start = StartResultListener.of(context);
    for (String type : START_EVENTS) start.lifecycleEvent(new LifecycleEvent(context, type, null));
    start.startDurationMs = StartResultListener.UNKNOWN_MS;
    for (LifecycleListener each : context.findLifecycleListeners()) {
      if (each instanceof Reporter)
        each.lifecycleEvent(new LifecycleEvent(context, Lifecycle.BEFORE_START_EVENT, null));
    }
  }

  /** Reports the application as removed, so that the cluster does not miss it. */
  public static void end(Context context) {
    for (LifecycleListener each : context.findLifecycleListeners()) {
      if (each instanceof Reporter)
        each.lifecycleEvent(new LifecycleEvent(context, Lifecycle.BEFORE_DESTROY_EVENT, null));
    }
    forget(context);
  }

  /** Removes the reporters of a Manager that has never been the application's. */
  public static void forget(Context context) {
    for (LifecycleListener each : context.findLifecycleListeners()) {
      if (each instanceof Reporter) context.removeLifecycleListener(each);
    }
  }
}
