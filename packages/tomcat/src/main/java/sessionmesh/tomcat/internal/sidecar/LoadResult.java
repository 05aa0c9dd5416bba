package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.tomcat.internal.sidecar.Replies.number;
import static sessionmesh.tomcat.internal.sidecar.Replies.text;

import java.util.Map;

/** What LOAD said. */
public final class LoadResult {
  /** What the mesh knows of an id. */
  public enum Status {
    FOUND,
    /** It never was, or the mesh has lost it. */
    ABSENT,
    EXPIRED,
    DESTROYED,
    /** The session got another id a moment ago, which its user has by now. */
    REPLACED,
    /** It may be on a machine that cannot be reached. */
    UNKNOWN,
    /** The same, but the cluster did not make the id. */
    FOREIGN,
    /** The same, and the sidecar was not asked who made the id. */
    UNJUDGED;

    /** By a logout, or for another id. */
    public boolean isGivenUp() {
      return this == DESTROYED || this == REPLACED;
    }

    /** Whether the session may live on elsewhere, although the sidecar did not return it. */
    public boolean isInDoubt() {
      return this == REPLACED || this == UNKNOWN || this == FOREIGN || this == UNJUDGED;
    }
  }

  public final Status status;

  /** How long it lives unless it is used; 0 for as long as may be. */
  public final long idleMs;

  /** How long it would have lived without this use. */
  public final long leftMs;

  /** By field; null where nothing has changed since the version that was named. */
  public final Map<String, byte[]> fields;

  public final boolean isStale;
  public final boolean isUnshared;
  public final Version version;

  LoadResult(Object[] reply, boolean isIdJudged) {

    idleMs = number(reply[1]);
    fields = reply[2] == null ? null : Replies.fields(Replies.array(reply[2], 0));
    isStale = number(reply[3]) != 0;
    isUnshared = number(reply[4]) != 0;
    version = new Version(text(reply[5]));
    leftMs = number(reply[6]);
    status = statusOf(text(reply[0]), leftMs, isIdJudged);
  }

  private static Status statusOf(String word, long leftMs, boolean isIdJudged) {
    switch (word) {
      case "found":
        return Status.FOUND;
      case "destroyed":
        return Status.DESTROYED;
      case "foreign":
        return Status.FOREIGN;
      case "unknown":
        if (leftMs > 0) return Status.REPLACED;
        return isIdJudged ? Status.UNKNOWN : Status.UNJUDGED;
      case "absent":
        return Status.ABSENT;
      default:
        return Status.EXPIRED;
    }
  }
}
