package sessionmesh.tomcat.internal.release;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleEvent;
import org.apache.catalina.LifecycleListener;

/**
 * Remembers how an application's last start went. Tomcat does not: it stops an application whose
 * listener has thrown, which then looks like one that an administrator has stopped.
 */
public final class StartResultListener implements LifecycleListener {
  private volatile int mark = ThreadLocalRandom.current().nextInt();
  private volatile boolean hasSucceeded;
  private volatile long beganAtNanos = System.nanoTime();

  /** How long the last successful start took. */
  volatile long tookMs;

  /** Null until Tomcat has unpacked the WAR. */
  volatile LoadedFiles origin;

  /** A state, and the start that led to it. */
  static final class Status {
    final ApplicationState state;
    final String mark;

    private Status(ApplicationState state, int mark) {
      this.state = state;
      this.mark = Integer.toHexString(mark);
    }
  }

  private StartResultListener() {}

  /** Call it before the start: an application's listeners run before its Manager starts. */
  public static void watch(Context context) {
    if (of(context) == null) context.addLifecycleListener(new StartResultListener());
  }

  /** `context` may be null. */
  static Status statusOf(Context context) {
    if (context == null) return new Status(ApplicationState.MISSING, 0);
    StartResultListener last = of(context);
    // The mark is read first, so that a new one never comes with the state of the start before.
    int mark = last == null ? System.identityHashCode(context) : last.mark;
    return new Status(stateOf(context, last == null || last.hasSucceeded), mark);
  }

  private static ApplicationState stateOf(Context context, boolean hasSucceeded) {
    switch (context.getState()) {
      case NEW:
      case INITIALIZING:
      case INITIALIZED:
      case STARTING_PREP:
      case STARTING:
        return ApplicationState.STARTING;
      case STARTED:
        return ApplicationState.SERVING;
      case FAILED:
        return ApplicationState.FAILED;
      default:
        return hasSucceeded ? ApplicationState.STOPPED : ApplicationState.FAILED;
    }
  }

  static StartResultListener of(Context context) {
    for (LifecycleListener each : context.findLifecycleListeners()) {
      if (each instanceof StartResultListener) return (StartResultListener) each;
    }
    return null;
  }

  @Override
  public void lifecycleEvent(LifecycleEvent event) {
    Context context = (Context) event.getLifecycle();
    switch (event.getType()) {
      case Lifecycle.BEFORE_START_EVENT:
        hasSucceeded = false;
        origin = null;
        mark = ThreadLocalRandom.current().nextInt();
        deployFileOf(context).pause(context.getName(), "start");
        beganAtNanos = System.nanoTime();
        break;
      case Lifecycle.CONFIGURE_START_EVENT:
        origin = LoadedFiles.of(context);
        break;
      case Lifecycle.AFTER_START_EVENT:
        tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganAtNanos);
        hasSucceeded = true;
        break;
      case Lifecycle.CONFIGURE_STOP_EVENT:
        onLastWrite(context);
        break;
      default:
        break;
    }
  }

  /** The application's requests and listeners have ended, and Tomcat has deleted nothing yet. */
  private void onLastWrite(Context context) {
    if (origin == null || !origin.base.isDirectory()) return;
    DeployFile deploy = deployFileOf(context);
    deploy.pause(context.getName(), "stop");
    deploy.detachLinksIfAbandoned(Integer.toHexString(mark), origin.base);
  }

  private static DeployFile deployFileOf(Context context) {
    return new DeployFile(((Host) context.getParent()).getAppBaseFile());
  }

  /** Null if it is not known. */
  static LoadedFiles originOf(Context context) {
    StartResultListener last = of(context);
    return last == null ? null : last.origin;
  }
}
