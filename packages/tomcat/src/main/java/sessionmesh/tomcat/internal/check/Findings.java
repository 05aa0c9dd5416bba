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
  private static final int PRINTED_MAX = 100;

  private final Map<List<String>, Integer> counts = new HashMap<>();

  void add(String attribute, ReadFailure failure) {
    List<String> finding = Arrays.asList(attribute, failure.reason, failure.remedy);
    if (counts.size() < COUNTED_MAX || counts.containsKey(finding)) {
      counts.merge(finding, 1, Integer::sum);
    }
  }

  /** Prints the most frequent findings, in descending order. */
  void print(CheckOutput output, String kind) {
    counts.keySet().stream()
        .sorted(
            Comparator.comparing((List<String> each) -> -counts.get(each))
                .thenComparing(List::toString))
        .limit(PRINTED_MAX)
        .forEach(
            each ->
                output.printLine(kind, counts.get(each), each.get(0), each.get(1), each.get(2)));
  }
}
