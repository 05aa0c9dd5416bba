package sessionmesh.tomcat.internal.drain;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleState;
import org.apache.catalina.connector.Request;
import sessionmesh.tomcat.internal.release.ApplicationReadiness;

/**
 * The time from the stop of an application to the start of the version that replaces it, its
 * successor. Tomcat does not say whether a successor will come, so the window is abandoned once its
 * Host has started and stopped nothing for a while.
 *
 * <p>Threads share a window without a lock: its mutable fields are volatile.
 */
final class RedeployWindow {
  /** How long a Host may be idle between the stop of an application and its successor's start. */
  private static final long SUCCESSOR_TIMEOUT_MS = 5_000;

  /**
   * How long a Host may be idle after a successor has failed to start. Tomcat looks for a corrected
   * WAR every ten seconds.
   */
  private static final long CORRECTED_WAR_TIMEOUT_MS = 25_000;

  private static final Set<LifecycleState> TRANSITIONAL_STATES =
      EnumSet.of(
          LifecycleState.INITIALIZING,
          LifecycleState.STARTING_PREP,
          LifecycleState.STARTING,
          LifecycleState.STOPPING_PREP,
          LifecycleState.STOPPING,
          LifecycleState.DESTROYING);

  final String name;
  final long holdMs;
  private final Context oldContext;
  private final Container host;
  private final String path;
  private volatile Deadline hostBusyAt = Deadline.afterMs(0);
  private volatile boolean hadSuccessor;
  private volatile boolean hasBegunHolding;
  private volatile boolean isAbandoned;

  RedeployWindow(Context oldContext, long holdMs) {
    this.oldContext = oldContext;
    this.holdMs = holdMs;
    host = oldContext.getParent();
    path = oldContext.getPath();
    name = host.getParent().getName() + "/" + host.getName() + path;
    // In a reload, the application is its own successor.
    hadSuccessor = oldContext.getPaused();
  }

  void beginHolding() {
    hasBegunHolding = true;
  }

  void markHostBusy() {
    hostBusyAt = Deadline.afterMs(0);
  }

  /**
   * Whether the request must wait: it is for this application, and Tomcat has not mapped it to a
   * running version.
   */
  boolean shouldHold(Request request) {
    if (!hasBegunHolding || isAbandoned || !host.equals(request.getHost())) return false;
    Context mapped = request.getContext();
    if (oldContext.equals(mapped)) return oldContext.getState() != LifecycleState.STARTED;
    if (mapped != null && mapped.getPath().length() >= path.length()) return false;
    return (request.getDecodedRequestURI() + "/").startsWith(path + "/");
  }

  boolean hasRunningVersion() {
    return versions().anyMatch(each -> each.getState() == LifecycleState.STARTED);
  }

  boolean matches(Container otherHost, String otherPath) {
    return host.equals(otherHost) && path.equals(otherPath);
  }

  /**
   * Whether health checks keep passing during this redeploy, because no other Tomcat is available.
   */
  boolean staysReady() {
    return ApplicationReadiness.staysReady(host, path);
  }

  /**
   * Whether a successor is still expected soon. This ends when the Host goes idle, so that a broken
   * application does not keep failing the health checks for the other applications.
   */
  boolean isInProgress() {
    return !isAbandoned && !hasRunningVersion() && hostBusyAt.elapsedMs() < SUCCESSOR_TIMEOUT_MS;
  }

  /** Whether requests can stop waiting, because a successor has started or none will come. */
  boolean isOver() {
    return isAbandoned
        || (hasRunningVersion() && oldContext.getState() != LifecycleState.STOPPING_PREP);
  }

  /** Notes whether the Host is busy, and abandons the window if it has been idle for too long. */
  void observeHost() {
    if (hasRunningVersion()) return;
    if (isHostBusy()) markHostBusy();
    if (versions().anyMatch(each -> !oldContext.equals(each))) hadSuccessor = true;
    if (hostBusyAt.elapsedMs() > (hadSuccessor ? CORRECTED_WAR_TIMEOUT_MS : SUCCESSOR_TIMEOUT_MS))
      isAbandoned = true;
  }

  private Stream<Container> versions() {
    return Arrays.stream(host.findChildren())
        .filter(each -> path.equals(((Context) each).getPath()));
  }

  /** A Host deploys one application at a time, so the successor may be waiting for any other. */
  private boolean isHostBusy() {
    return Arrays.stream(host.findChildren())
        .anyMatch(each -> TRANSITIONAL_STATES.contains(each.getState()));
  }
}
