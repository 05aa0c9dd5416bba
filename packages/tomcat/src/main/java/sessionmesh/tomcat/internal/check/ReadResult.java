package sessionmesh.tomcat.internal.check;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.internal.evolution.ReadFailure;

/** What one release makes of one session, by the name of the attribute. */
final class ReadResult {
  final Map<String, ReadFailure> hidden = new HashMap<>();

  /** Values that the application gets although their elements do not fit a generic type. */
  final Map<String, List<ReadFailure>> misfits = new HashMap<>();

  /**
   * A value that needs its container, as a CDI bean does, fails in both releases here. That does
   * not excuse a changed class. Applications can live with a misfit, so only one that `before`
   * lacks counts.
   */
  Map<String, ReadFailure> worseThan(ReadResult before) {
    Map<String, ReadFailure> worse = new HashMap<>(hidden);
    before.hidden.forEach(
        (name, was) -> {
          if (was.isOfClass || (worse.containsKey(name) && !worse.get(name).isOfClass))
            worse.remove(name);
        });
    misfits.forEach(
        (name, all) -> {
          for (ReadFailure each : all) {
            if (!before.hasMisfit(name, each)) worse.putIfAbsent(name, each);
          }
        });
    return worse;
  }

  private boolean hasMisfit(String name, ReadFailure misfit) {
    return misfits.getOrDefault(name, Collections.emptyList()).stream()
        .anyMatch(each -> each.reason.equals(misfit.reason));
  }
}
