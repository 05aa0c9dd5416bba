package sessionmesh.tomcat.internal.session;

import java.util.EnumSet;
import java.util.Set;

/**
 * Where this Tomcat's copy of a session is in its life. Only {@link #on} changes the stage.
 *
 * <pre>
 *   PLACEHOLDER ─rename─▶ RENAMED_PLACEHOLDER    STAND_IN ─rename─▶ RENAMED_STAND_IN
 *                                │ use              │ use                │ use
 *                                ▼                  ▼                    ▼
 *                               NEW              ADOPTING            REPLACING
 *                                │ save             │ save               │ save
 *                                ▼                  ▼                    ▼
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
 * <p>{@link SessionSync} makes all changes, under its lock. Any thread may read.
 */
final class Life {
  enum Stage {
    /** Empty, for an id under which nothing can be kept now. It belongs to one request. */
    PLACEHOLDER,
    /** A login has given the placeholder an id under which it can be kept. */
    RENAMED_PLACEHOLDER,
    /** Empty, for a session that may live on an unreachable machine (P9). */
    STAND_IN,
    RENAMED_STAND_IN,
    /** Made here, and not saved yet. */
    NEW,
    /** A used stand-in. If it has the unreachable session's id, the two will merge. */
    ADOPTING,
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

    private static final Set<Stage> EMPTY =
        EnumSet.of(PLACEHOLDER, RENAMED_PLACEHOLDER, STAND_IN, RENAMED_STAND_IN);
    private static final Set<Stage> UNSAVED = EnumSet.of(NEW, ADOPTING, REPLACING);
    private static final Set<Stage> IN_MESH = EnumSet.of(SHARED, SUPERSEDED);
    private static final Set<Stage> GONE = EnumSet.of(MOVED, EXPIRED, DESTROYED);
    private static final Set<Stage> STANDING_IN =
        EnumSet.of(STAND_IN, RENAMED_STAND_IN, ADOPTING, REPLACING);

    /**
     * Requests and the watcher overtake each other, so an event that comes too late does nothing.
     */
    private Stage after(Event event) {
      if (this == ENDED) return ENDED;
      switch (event) {
        case RENAME:
          if (this == PLACEHOLDER) return RENAMED_PLACEHOLDER;
          return this == STAND_IN ? RENAMED_STAND_IN : this;
        case USE:
          if (this == RENAMED_PLACEHOLDER) return NEW;
          if (this == STAND_IN) return ADOPTING;
          return this == RENAMED_STAND_IN ? REPLACING : this;
        case SAVE:
          return UNSAVED.contains(this) ? SHARED : this;
        case SUPERSEDE:
          if (GONE.contains(this)) return MOVED;
          return IN_MESH.contains(this) ? SUPERSEDED : this;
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

  private volatile Stage stage;

  private Life(Stage stage, String cameAs) {
    this.stage = stage;
    this.cameAs = cameAs;
  }

  static Life created() {
    return new Life(Stage.NEW, null);
  }

  static Life shared() {
    return new Life(Stage.SHARED, null);
  }

  static Life placeholder(String cameAs) {
    return new Life(Stage.PLACEHOLDER, cameAs);
  }

  static Life standIn(String cameAs) {
    return new Life(Stage.STAND_IN, cameAs);
  }

  /** Returns whether the stage has changed. */
  boolean on(Event event) {
    Stage next = stage.after(event);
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
    return Stage.EMPTY.contains(stage);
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
    return Stage.STANDING_IN.contains(stage);
  }
}
