package sessionmesh.tomcat.internal.session;

import java.util.EnumSet;
import java.util.Set;

/**
 * Where this Tomcat's copy of a session is in its life. Only {@link #on} changes the stage.
 *
 * <pre>
 *            EMPTY ──rename──▶ RENAMED ──use of a stand-in──┐
 *              │ use of a         │ use of                  │
 *              │ stand-in         ▼ any other               ▼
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
 * The last row has lost its id. From there, `follow` leads back to SHARED under another id. `end`
 * leads from every stage to ENDED, and nothing leads away.
 *
 * <p>`supersede` also leads from NEW to SUPERSEDED, but only for a stand-in.
 *
 * <p>{@link SessionSync} makes all changes, under its lock. Any thread may read.
 */
final class SessionLifecycle {
  /** Why the copy was made. All but the first begin empty, and belong to one request. */
  private enum Origin {
    USUAL,
    /** The sidecar is down, so nothing can be kept under the request's id. */
    OUTAGE,
    /** The session may live on an unreachable machine. Under one id, the two will merge (P9). */
    STAND_IN
  }

  enum Stage {
    /** It only fills in for another session, and is not saved. */
    EMPTY,
    /** The same, but a login has given it an id under which it can be kept. */
    RENAMED,
    /** Made or used here, and not saved yet. */
    NEW,
    /** A stand-in after a login. Its first save ends the unreachable session. */
    REPLACING,
    /** The mesh has it under this id. */
    SHARED,
    /** Another Tomcat has changed its id. Requests under way keep this copy, but cannot save it. */
    SUPERSEDED,
    /** The same, but this copy is no longer valid. */
    MOVED,
    /** Or the mesh has lost it. */
    EXPIRED,
    /** By a logout elsewhere. */
    DESTROYED,
    /** This Tomcat's listeners hear of its end, or have heard. */
    ENDED;

    private static final Set<Stage> UNUSED = EnumSet.of(EMPTY, RENAMED);
    private static final Set<Stage> UNSAVED = EnumSet.of(NEW, REPLACING);
    private static final Set<Stage> IN_MESH = EnumSet.of(SHARED, SUPERSEDED);
    private static final Set<Stage> GONE = EnumSet.of(MOVED, EXPIRED, DESTROYED);

    /**
     * Requests and the watcher overtake each other, so an event that comes too late does nothing.
     */
    private Stage after(Event event, boolean isStandIn) {
      if (this == ENDED) return ENDED;
      switch (event) {
        case RENAME:
          return this == EMPTY ? RENAMED : this;
        case USE:
          if (this == RENAMED) return isStandIn ? REPLACING : NEW;
          return this == EMPTY && isStandIn ? NEW : this;
        case SAVE:
          return UNSAVED.contains(this) ? SHARED : this;
        case SUPERSEDE:
          if (GONE.contains(this)) return MOVED;
          // A stand-in has the id of a session in the mesh, even before its first save.
          return IN_MESH.contains(this) || (this == NEW && isStandIn) ? SUPERSEDED : this;
        case EXPIRE:
          return lost(EXPIRED);
        case DESTROY:
          return lost(DESTROYED);
        case FOLLOW:
          return SHARED;
        case END:
          return ENDED;
        default:
          throw new AssertionError(event);
      }
    }

    private Stage lost(Stage how) {
      if (this == SUPERSEDED) return MOVED;
      return IN_MESH.contains(this) || UNSAVED.contains(this) ? how : this;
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
    FOLLOW,
    END
  }

  /** If it began empty, the id that its request came with; else null. */
  final String cameAs;

  private final Origin origin;
  private volatile Stage stage;

  private SessionLifecycle(Origin origin, Stage stage, String cameAs) {
    this.origin = origin;
    this.stage = stage;
    this.cameAs = cameAs;
  }

  static SessionLifecycle created() {
    return new SessionLifecycle(Origin.USUAL, Stage.NEW, null);
  }

  static SessionLifecycle shared() {
    return new SessionLifecycle(Origin.USUAL, Stage.SHARED, null);
  }

  static SessionLifecycle inOutage(String cameAs) {
    return new SessionLifecycle(Origin.OUTAGE, Stage.EMPTY, cameAs);
  }

  static SessionLifecycle standIn(String cameAs) {
    return new SessionLifecycle(Origin.STAND_IN, Stage.EMPTY, cameAs);
  }

  /** Returns whether the stage has changed. */
  boolean on(Event event) {
    Stage next = stage.after(event, origin == Origin.STAND_IN);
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

  /** Whether it only fills in for another session, and is not saved. */
  boolean isEmpty() {
    return Stage.UNUSED.contains(stage);
  }

  /** Whether its next save is the first under this id. */
  boolean isUnsaved() {
    return Stage.UNSAVED.contains(stage);
  }

  boolean isShared() {
    return Stage.IN_MESH.contains(stage);
  }

  /** Whether it is invalid, although this Tomcat's listeners have not heard of an end. */
  boolean isGone() {
    return Stage.GONE.contains(stage);
  }

  boolean isEnded() {
    return stage == Stage.ENDED;
  }

  boolean isStandIn() {
    return origin == Origin.STAND_IN && (isEmpty() || isUnsaved());
  }
}
