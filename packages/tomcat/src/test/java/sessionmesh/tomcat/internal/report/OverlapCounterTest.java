package sessionmesh.tomcat.internal.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class OverlapCounterTest {
  @Test
  void keepsTheEightMostRecentlyConflictingAttributeNames() {
    OverlapCounter overlaps = new OverlapCounter();
    overlaps.add(List.of("a", "b", "c", "d", "e", "f", "g", "h"));
    overlaps.add(List.of("a", "i"));
    assertEquals(
        "[overlaps, 2, c, d, e, f, g, h, a, i]",
        overlaps.facts().toString().replaceAll("overlapped, \\d+ ", ""));
  }
}
