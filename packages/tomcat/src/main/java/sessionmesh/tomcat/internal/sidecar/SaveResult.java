package sessionmesh.tomcat.internal.sidecar;

import static sessionmesh.tomcat.internal.sidecar.Replies.number;
import static sessionmesh.tomcat.internal.sidecar.Replies.text;

import java.util.LinkedHashMap;
import java.util.Map;

/** The reply to MESH.SAVE. */
public final class SaveResult {
  public enum Status {
    COMMITTED,
    /** The session had these values already. */
    UNCHANGED,
    /** Nothing was written, because the sidecar does not have the session. */
    ABSENT,
    /** Nothing was written, because the session was destroyed. */
    GONE
  }

  public final Status status;
  public final Version version;

  /** Version cookies to be set, by name. */
  public final Map<String, String> cookies = new LinkedHashMap<>();

  /** Whether fewer nodes than required have acknowledged the write. */
  public final boolean isDegraded;

  SaveResult(Object[] reply) {
    status = statusOf(text(reply[0]));
    if (!text(reply[1]).isEmpty()) cookies.put(text(reply[1]), text(reply[2]));
    isDegraded = number(reply[4]) != 0;
    Object[] extraCookies = Replies.array(reply[5], 0);
    for (int i = 0; i + 1 < extraCookies.length; i += 2) {
      cookies.put(text(extraCookies[i]), text(extraCookies[i + 1]));
    }
    version = new Version(text(reply[6]));
  }

  private static Status statusOf(String statusText) {
    switch (statusText) {
      case "committed":
        return Status.COMMITTED;
      case "absent":
        return Status.ABSENT;
      case "gone":
        return Status.GONE;
      default:
        return Status.UNCHANGED;
    }
  }
}
