/**
 * The sessions of one application on this Tomcat.
 *
 * <p>Each lock is a monitor that only one class takes. A thread takes the locks in this order:
 *
 * <ol>
 *   <li>The application's own locks, and the session's monitor, which Tomcat holds while it
 *       notifies listeners of the session's end.
 *   <li>{@code SessionCache}, while a session moves to a new id.
 *   <li>{@code SessionSync}, of one session at a time, during calls to the sidecar.
 *   <li>{@code Authentication}.
 *   <li>{@code SessionContent}, {@code Exchange}, {@code Leases}, {@code Login}, {@code
 *       SessionUsage}, {@code Turns} or {@code HelperExecutor}. No other lock is taken under these.
 * </ol>
 *
 * <p>A {@code Turn} is locked only under the first level, and only {@code TurnConnection} under it.
 *
 * <p>The application's code (listeners, serialization, principals) runs only under the locks of the
 * first level. Serializing an object may need the application's locks, so a save does that on a
 * helper thread of {@code HelperExecutor}, and can stop waiting for the thread.
 *
 * <p>None of these locks may become a {@code ReentrantLock}. On Java 21, a virtual thread can give
 * up its carrier thread while it holds or awaits such a lock. If requests in {@code synchronized
 * (session)} then pin all carriers and need that lock, the server deadlocks.
 *
 * <p>Labels such as P3 and M13 refer to the rules in docs/reference/PROMISES.md.
 */
package sessionmesh.tomcat.internal.session;
