package sessionmesh.tomcat.internal.session;

import java.util.EnumSet;
import java.util.Set;

/**
 * The lifecycle stage of this Tomcat's copy of a session. Only {@link #apply} changes the stage.
 *
 * <pre>
 *            EMPTY ──rename──▶ RENAMED ──use (provisional)──┐
 *              │ use              │ use                     │
 *              │ (provisional)    ▼ (others)                ▼
 *              └────────────────▶ NEW                   REPLACING
 *                                 │ save                    │ save
 *                                 ▼                         ▼
 *                            ┌──────────────────────────────────────────────┐
 *                            │                    SHARED                    │
 *                            └──────────────────────────────────────────────┘
 *                      expire │   destroy │    supersede │
 *                             ▼           ▼              ▼
 *                          EXPIRED    DESTROYED       SUPERSEDED ─expire, destroy─▶ MOVED
 * </pre>
 *
 * In the stages of the last row, the session's id is gone from the mesh. From there, {@code FOLLOW}
 * leads back to SHARED under a new id. {@code END} leads from every stage to ENDED, which is final.
 *
 * <p>{@code SUPERSEDE} also leads from NEW to SUPERSEDED, but only for a provisional session.
 *
 * <p>{@link SessionSync} makes all changes, under its lock. Any thread may read the stage.
 */
final class SessionLifecycle {
  /**
   * Why the copy was created. Unless it is {@code NORMAL}, it starts empty and belongs to one
   * request.
   */
  private enum Origin {
    NORMAL,
    /**
     * The sidecar is down or cannot check the id, so nothing may be saved under the requested id.
     */
    OUTAGE,
    /**
     * The real session may be on an unreachable machine. If this provisional session keeps the
     * requested id, the two merge later (P9).
     */
    PROVISIONAL,
    /** The requested id is closed (see {@link ClosingId}). The copy has an id of its own. */
    STAND_IN
  }

  enum Stage {
    /** An empty placeholder for a session that could not be loaded. It is not saved. */
    EMPTY,
    /** An empty placeholder that a login has given a new id, under which it may be saved. */
    RENAMED,
    /** Created on this Tomcat, or a placeholder that is now in use, and not saved yet. */
    NEW,
    /**
     * A provisional session after a login. Its first save ends the unreachable original session.
     */
    REPLACING,
    /** The mesh has the session under this copy's id. */
    SHARED,
    /**
     * Another Tomcat has changed the session's id. Running requests keep this copy, but cannot save
     * it.
     */
    SUPERSEDED,
    /** Another Tomcat has changed the session's id, and this copy is no longer valid. */
    MOVED,
    /** The session has expired, or the mesh has lost it. */
    EXPIRED,
    /** The session was ended by a logout that did not go through this copy. */
    DESTROYED,
    /** This Tomcat's listeners are being notified of the session's end, or have been. */
    ENDED;

    private static final Set<Stage> EMPTY_STAGES = EnumSet.of(EMPTY, RENAMED);
    private static final Set<Stage> UNSAVED_STAGES = EnumSet.of(NEW, REPLACING);
    private static final Set<Stage> SHARED_STAGES = EnumSet.of(SHARED, SUPERSEDED);
    private static final Set<Stage> GONE_STAGES = EnumSet.of(MOVED, EXPIRED, DESTROYED);

    /**
     * Returns the stage after an event. An event that does not apply to this stage changes nothing,
     * because requests and the watcher thread can report events late or out of order.
     */
    private Stage transition(Event event, boolean isProvisional) {
      if (this == ENDED) return ENDED;
      switch (event) {
        case RENAME:
          return this == EMPTY ? RENAMED : this;
        case USE:
          if (this == RENAMED) return isProvisional ? REPLACING : NEW;
          return this == EMPTY && isProvisional ? NEW : this;
        case SAVE:
          return UNSAVED_STAGES.contains(this) ? SHARED : this;
        case SUPERSEDE:
          if (GONE_STAGES.contains(this)) return MOVED;
          // A provisional session can be superseded even before its first save, because it has the
          // id of a session in the mesh.
          return SHARED_STAGES.contains(this) || (this == NEW && isProvisional) ? SUPERSEDED : this;
        case EXPIRE:
          return afterIdLost(EXPIRED);
        case DESTROY:
          return afterIdLost(DESTROYED);
        case FOLLOW:
          return SHARED;
        case END:
          return ENDED;
        default:
          throw new AssertionError(event);
      }
    }

    private Stage afterIdLost(Stage lostStage) {
      if (this == SUPERSEDED) return MOVED;
      return SHARED_STAGES.contains(this) || UNSAVED_STAGES.contains(this) ? lostStage : this;
    }
  }

  enum Event {
    /** The application has changed the id. */
    RENAME,
    /** The application has used an empty session. */
    USE,
    SAVE,
    SUPERSEDE,
    EXPIRE,
    DESTROY,
    /** The copy continues under a new id that the mesh has. */
    FOLLOW,
    END
  }

  /** The session id that the request sent, if its session could not be loaded; else null. */
  final String requestedId;

  private final Origin origin;
  private volatile Stage stage;

  private SessionLifecycle(Origin origin, Stage stage, String requestedId) {
    this.origin = origin;
    this.stage = stage;
    this.requestedId = requestedId;
  }

  static SessionLifecycle forNewSession() {
    return new SessionLifecycle(Origin.NORMAL, Stage.NEW, null);
  }

  static SessionLifecycle forSharedSession() {
    return new SessionLifecycle(Origin.NORMAL, Stage.SHARED, null);
  }

  static SessionLifecycle forOutage(String requestedId) {
    return new SessionLifecycle(Origin.OUTAGE, Stage.EMPTY, requestedId);
  }

  static SessionLifecycle forProvisionalSession(String requestedId) {
    return new SessionLifecycle(Origin.PROVISIONAL, Stage.EMPTY, requestedId);
  }

  static SessionLifecycle forStandIn() {
    return new SessionLifecycle(Origin.STAND_IN, Stage.EMPTY, null);
  }

  /** Applies an event, and returns whether the stage has changed. */
  boolean apply(Event event) {
    Stage next = stage.transition(event, origin == Origin.PROVISIONAL);
    if (next == stage) return false;
    stage = next;
    return true;
  }

  Stage stage() {
    return stage;
  }

  boolean isSuperseded() {
    return stage == Stage.SUPERSEDED;
  }

  /** Whether this copy is an unused placeholder for a session that could not be loaded. */
  boolean isEmpty() {
    return Stage.EMPTY_STAGES.contains(stage);
  }

  /** Whether the session's next save is the first one under its id. */
  boolean isUnsaved() {
    return Stage.UNSAVED_STAGES.contains(stage);
  }

  boolean isShared() {
    return Stage.SHARED_STAGES.contains(stage);
  }

  /**
   * Whether the session has expired, was destroyed or has moved to another id, and this Tomcat's
   * listeners have not been notified of an end.
   */
  boolean isGone() {
    return Stage.GONE_STAGES.contains(stage);
  }

  boolean isEnded() {
    return stage == Stage.ENDED;
  }

  /** A stand-in that is saved after a login of its own is an ordinary session from then on. */
  boolean isStandIn() {
    return origin == Origin.STAND_IN && isEmpty();
  }

  boolean isProvisional() {
    return origin == Origin.PROVISIONAL && (isEmpty() || isUnsaved());
  }
}
