package sessionmesh.tomcat.internal.release;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.catalina.Lifecycle;
import org.apache.catalina.LifecycleEvent;
import org.apache.catalina.LifecycleListener;

/**
 * Records whether an application's last start succeeded. Tomcat does not: an application whose
 * listener has thrown ends up STOPPED, like one that an administrator has stopped.
 *
 * <p>Only lifecycle events write the fields, which are volatile for the threads that read them.
 */
public final class StartResultListener implements LifecycleListener {
  /** The duration of a start that was over before our Manager came. */
  static final long UNKNOWN_MS = -1;

  /** A random number that identifies the last start. */
  private volatile int startId = ThreadLocalRandom.current().nextInt();

  private volatile boolean hasSucceeded;
  private volatile long beganAtNanos = System.nanoTime();

  /** How long the last successful start took. */
  volatile long startDurationMs;

  /** The files of the last start, or null until Tomcat has unpacked the WAR. */
  volatile LoadedFiles loadedFiles;

  /** The answers since the last start. */
  volatile AnswerCounter answers = new AnswerCounter();

  /** Null until Tomcat has unpacked the WAR, and if Tomcat would watch no WAR. */
  private volatile WatchedWar watchedWar;

  /** Whether each {@code load-on-startup} servlet had started when the last start ended. */
  private volatile Map<String, Boolean> servletsAtStart = Collections.emptyMap();

  /** An application's state, and the id of the start that led to it. */
  static final class Status {
    final ApplicationState state;
    final String startId;

    private Status(ApplicationState state, int startId) {
      this.state = state;
      this.startId = Integer.toHexString(startId);
    }
  }

  private StartResultListener() {}

  /**
   * Adds this listener to the application, unless it has one. Call it before the application
   * starts, because a start can fail before it reaches the Manager.
   */
  public static void watch(Context context) {
    if (of(context) == null) context.addLifecycleListener(new StartResultListener());
  }

  /** Returns the application's status, which is MISSING if {@code context} is null. */
  static Status statusOf(Context context) {
    if (context == null) return new Status(ApplicationState.MISSING, 0);
    StartResultListener listener = of(context);
    // Read the id before the state, so that a new id is never paired with the previous start's
    // state.
    int startId = listener == null ? System.identityHashCode(context) : listener.startId;
    return new Status(stateOf(context, listener == null || listener.hasSucceeded), startId);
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
        loadedFiles = null;
        watchedWar = null;
        answers = new AnswerCounter();
        startId = ThreadLocalRandom.current().nextInt();
        deployFileOf(context).pauseIfRequested(context.getName(), "start");
        beganAtNanos = System.nanoTime();
        break;
      case Lifecycle.CONFIGURE_START_EVENT:
        loadedFiles = LoadedFiles.of(context);
        watchedWar = WatchedWar.of(context, loadedFiles);
        break;
      case Lifecycle.AFTER_START_EVENT:
        startDurationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganAtNanos);
        watchedWar = WatchedWar.of(context, loadedFiles);
        servletsAtStart = StartupServlets.of(context);
        JspFailures.watch(context);
        hasSucceeded = true;
        break;
      case Lifecycle.CONFIGURE_STOP_EVENT:
        onConfigureStop(context);
        break;
      default:
        break;
    }
  }

  /**
   * Lets {@code tomcat deploy} back up the application's directory. At this point of a stop,
   * requests and listeners have ended, and Tomcat has deleted nothing yet.
   */
  private void onConfigureStop(Context context) {
    if (loadedFiles == null || !loadedFiles.base.isDirectory()) return;
    DeployFile deploy = deployFileOf(context);
    deploy.pauseIfRequested(context.getName(), "stop");
    deploy.detachLinksIfAbandoned(Integer.toHexString(startId), loadedFiles.base);
  }

  private static DeployFile deployFileOf(Context context) {
    return new DeployFile(((Host) context.getParent()).getAppBaseFile());
  }

  /** Whether Tomcat has yet to notice that the application's WAR or configuration has changed. */
  static boolean awaitsDeploy(Context context) {
    StartResultListener listener = of(context);
    WatchedWar war = listener == null ? null : listener.watchedWar;
    return WatchedFiles.haveChanged(context) || (war != null && war.awaitsDeploy());
  }

  static long failedAnswersOf(Context context) {
    StartResultListener listener = of(context);
    return listener == null ? 0 : listener.answers.failed();
  }

  static Map<String, Boolean> servletsAtStartOf(Context context) {
    StartResultListener listener = of(context);
    return listener == null ? Collections.emptyMap() : listener.servletsAtStart;
  }

  /** Returns the files of the application's last start, or null if they are not known. */
  static LoadedFiles loadedFilesOf(Context context) {
    StartResultListener listener = of(context);
    return listener == null ? null : listener.loadedFiles;
  }
}
