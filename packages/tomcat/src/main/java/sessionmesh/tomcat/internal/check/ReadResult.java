package sessionmesh.tomcat.internal.check;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.internal.evolution.ReadFailure;

/** The failures that one release has when it reads one session, by attribute name. */
final class ReadResult {
  /** Values that cannot be deserialized, and that the application would not see. */
  final Map<String, ReadFailure> unreadable = new HashMap<>();

  /** Values that the application gets although their elements do not match a generic type. */
  final Map<String, List<ReadFailure>> typeMismatches = new HashMap<>();

  /**
   * Returns the failures that are new compared with {@code before}, the result of the old release.
   *
   * <p>A value that both releases fail to read does not count: it may only need a running
   * container, as a CDI bean does. It does count if only the new release fails because of a changed
   * or missing class. A type mismatch counts only if the old release does not have it too.
   */
  Map<String, ReadFailure> regressionsSince(ReadResult before) {
    Map<String, ReadFailure> regressions = new HashMap<>(unreadable);
    before.unreadable.forEach(
        (name, oldFailure) -> {
          if (oldFailure.isCausedByClassChange
              || (regressions.containsKey(name) && !regressions.get(name).isCausedByClassChange))
            regressions.remove(name);
        });
    typeMismatches.forEach(
        (name, all) -> {
          for (ReadFailure each : all) {
            if (!before.hasTypeMismatch(name, each)) regressions.putIfAbsent(name, each);
          }
        });
    return regressions;
  }

  private boolean hasTypeMismatch(String name, ReadFailure mismatch) {
    return typeMismatches.getOrDefault(name, Collections.emptyList()).stream()
        .anyMatch(each -> each.reason.equals(mismatch.reason));
  }
}
