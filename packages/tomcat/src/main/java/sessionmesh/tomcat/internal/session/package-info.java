/**
 * The sessions of one application on this Tomcat.
 *
 * <p>Each lock is a monitor that only one class takes. A thread takes them in this order:
 *
 * <ol>
 *   <li>The application's own locks, and the session's monitor, which Tomcat holds while it tells
 *       listeners of the end.
 *   <li>{@code SessionCache}, while a session is between two ids.
 *   <li>{@code SessionSync}, of one session at a time, while the sidecar is asked about it.
 *   <li>{@code Authentication}.
 *   <li>{@code SessionContent}, {@code Exchange}, {@code Leases}, {@code Login}, {@code
 *       SessionUsage} or {@code HelperExecutor}. No other is taken under these.
 * </ol>
 *
 * <p>The application's code (listeners, serialization, principals) runs only under the first. A
 * save needs the application's locks to encode its objects, so it leaves that to {@code
 * HelperExecutor}, for which it can stop waiting.
 *
 * <p>None of them may become a ReentrantLock. On Java 21, a virtual thread gives up its carrier
 * while it holds or awaits one. If requests in `synchronized (session)` then take all carriers and
 * need that lock, nothing ever runs again.
 */
package sessionmesh.tomcat.internal.session;
