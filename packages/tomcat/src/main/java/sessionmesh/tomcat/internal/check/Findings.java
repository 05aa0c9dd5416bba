package sessionmesh.tomcat.internal.check;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sessionmesh.tomcat.internal.evolution.ReadFailure;

/**
 * Counts unreadable sessions by attribute and reason. The number of counters is limited, because
 * attribute names can differ in every session.
 */
final class Findings {
  private static final int COUNTED_MAX = 10_000;
  private static final int TOLD_MAX = 100;

  private final Map<List<String>, Integer> counts = new HashMap<>();

  void add(String attribute, ReadFailure why) {
    List<String> finding = Arrays.asList(attribute, why.reason, why.remedy);
    if (counts.size() < COUNTED_MAX || counts.containsKey(finding)) {
      counts.merge(finding, 1, Integer::sum);
    }
  }

  /** Prints the most frequent findings, in descending order. */
  void tell(CheckOutput answer, String kind) {
    counts.keySet().stream()
        .sorted(
            Comparator.comparing((List<String> each) -> -counts.get(each))
                .thenComparing(List::toString))
        .limit(TOLD_MAX)
        .forEach(
            each -> answer.line(kind, counts.get(each), each.get(0), each.get(1), each.get(2)));
  }
}
