package sessionmesh.tomcat.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerCounterTest {
  private final AnswerCounter counter = new AnswerCounter();

  private String factWithoutTimes() {
    return counter.facts().get(1).toString().replaceAll(":\\d+", "");
  }

  @Test
  void recentFailuresAreThoseAmongTheLastThousandAnswers() {
    for (int count = 0; count < 1_500; count++) counter.add("a", count < 600);
    assertEquals("1500 600 1000 100 97", factWithoutTimes());
  }

  @Test
  void onlyTheLastThreeFailedSessionsAreKeptAndEachOnlyOnce() {
    for (String id : List.of("a", "b", "c", "a", "d", "d")) counter.add(id, true);
    assertEquals("6 6 6 6 99 97 100", factWithoutTimes());
  }
}
