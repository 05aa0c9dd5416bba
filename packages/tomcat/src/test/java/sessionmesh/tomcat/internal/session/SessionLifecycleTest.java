package sessionmesh.tomcat.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Event;
import sessionmesh.tomcat.internal.session.SessionLifecycle.Stage;

class SessionLifecycleTest {
  @Test
  void emptySessionFromAnOutageBecomesSavableOnlyAfterAnIdChange() {
    SessionLifecycle life = after(SessionLifecycle.forOutage("cookie"), Event.USE, Event.SAVE);
    assertTrue(life.isEmpty());
    assertEquals(Stage.NEW, after(life, Event.RENAME, Event.USE).stage());
  }

  @Test
  void provisionalSessionReplacesTheUnreachableOneOnlyAfterAnIdChange() {
    assertEquals(
        Stage.NEW, after(SessionLifecycle.forProvisionalSession("cookie"), Event.USE).stage());
    assertEquals(
        Stage.REPLACING,
        after(SessionLifecycle.forProvisionalSession("cookie"), Event.RENAME, Event.USE).stage());
  }

  @Test
  void remoteIdChangeIsNotTreatedAsALogoutInEitherEventOrder() {
    assertEquals(
        Stage.MOVED,
        after(SessionLifecycle.forSharedSession(), Event.SUPERSEDE, Event.DESTROY).stage());
    SessionLifecycle life =
        after(SessionLifecycle.forSharedSession(), Event.DESTROY, Event.SUPERSEDE);
    assertEquals(Stage.MOVED, life.stage());
    assertEquals(Stage.SHARED, after(life, Event.FOLLOW).stage());
  }

  @Test
  void expiryAfterALogoutLeavesTheSessionDestroyed() {
    assertEquals(
        Stage.DESTROYED,
        after(SessionLifecycle.forSharedSession(), Event.DESTROY, Event.EXPIRE).stage());
  }

  @Test
  void randomEventsNeverReviveASessionOrLeaveAnInconsistentState() {
    Set<Stage> reached = EnumSet.noneOf(Stage.class);
    Random random = new Random(1);
    for (int run = 0; run < 1_000; run++) {
      for (SessionLifecycle life :
          Arrays.asList(
              SessionLifecycle.forNewSession(),
              SessionLifecycle.forSharedSession(),
              SessionLifecycle.forOutage("a"),
              SessionLifecycle.forProvisionalSession("a"))) {
        for (int step = 0; step < 8; step++) {
          check(life, Event.values()[random.nextInt(Event.values().length)]);
          reached.add(life.stage());
        }
      }
    }
    assertEquals(EnumSet.allOf(Stage.class), reached);
  }

  private static void check(SessionLifecycle life, Event event) {
    String step = event + " in " + life.stage();
    boolean wasEnded = life.isEnded();
    boolean wasGone = life.isGone();
    life.apply(event);
    assertEquals(wasEnded || event == Event.END, life.isEnded(), step);
    if (wasGone && event != Event.FOLLOW) assertTrue(life.isGone() || life.isEnded(), step);
    List<Boolean> kinds =
        Arrays.asList(
            life.isEmpty(), life.isUnsaved(), life.isShared(), life.isGone(), life.isEnded());
    assertEquals(1, Collections.frequency(kinds, true), step);
  }

  private static SessionLifecycle after(SessionLifecycle life, Event... events) {
    for (Event each : events) life.apply(each);
    return life;
  }
}
