package sessionmesh.tomcat.internal.handover;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Kind;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Recall;
import sessionmesh.tomcat.internal.handover.ThreeTomcats.Request;
import sessionmesh.tomcat.internal.handover.TurnState.Question;
import sessionmesh.tomcat.internal.handover.TurnState.Wait;

/** All short orders of events for three Tomcats (P6, P7), and a canary for each check. */
class TurnSearchTest {
  @Test
  void fourClicksOnASoundNetworkKeepTheRules() {
    TurnSearch.Result result = new TurnSearch(TurnSearch::realRules, 4, 0).run();
    assertTrue(result.kinds().containsAll(List.of(Kind.REQUEST_WAKES, Kind.TIME_PASSES)));
  }

  @Test
  void twoClicksBesideALostLinkARestartOrADeadlineKeepTheRules() {
    TurnSearch.Result result = new TurnSearch(TurnSearch::realRules, 2, 1).run();
    assertEquals(EnumSet.allOf(Kind.class), result.kinds());
  }

  @Test
  void rulesUseNoThreadClockOrSocket() {
    ArchRuleDefinition.classes()
        .should()
        .onlyDependOnClassesThat(
            JavaClass.Predicates.resideInAnyPackage("java.lang", "java.util", "java.util.function")
                .and(DescribedPredicate.not(belongToAnyOf(System.class, Thread.class)))
                .or(HasName.Predicates.nameStartingWith(TurnState.class.getName())))
        .check(new ClassFileImporter().importClasses(TurnState.class, Question.class, Wait.class));
  }

  @Test
  void searchFindsATomcatThatYieldsBesideItsRunningRequest() {
    assertFinds(ThreeTomcats.TWO_HOLDERS, 0, YieldsAtOnce::new);
  }

  @Test
  void searchFindsATurnThatOutlastsItsConnection() {
    assertFinds(ThreeTomcats.TWO_TURNS, 1, IgnoresEpochs::new);
  }

  @Test
  void searchFindsARequestThatReliesOnAFrozenSidecar() {
    assertFinds(ThreeTomcats.LATE_WAIT, 1, NeverGivesUp::new);
  }

  @Test
  void searchFindsTwoQuestionsThatWaitForEachOther() {
    assertFinds(ThreeTomcats.DEADLOCK, 0, () -> new TurnState<>(recall -> "ranks last"));
  }

  @Test
  void searchFindsAnAnswerThatGrantsNoTurn() {
    assertFinds(ThreeTomcats.STICKY_ASKS, 0, KeepsNoTurn::new);
  }

  private static void assertFinds(
      String rule, int faults, Supplier<TurnState<Request, Recall>> canary) {
    TurnSearch search = new TurnSearch(canary, 2, faults);
    String message = assertThrows(AssertionError.class, search::run).getMessage();
    assertTrue(message.startsWith(rule), message);
  }

  /** The real rules, with one defect. */
  private static class Canary extends TurnState<Request, Recall> {
    Canary() {
      super(Recall::note);
    }
  }

  private static final class YieldsAtOnce extends Canary {
    @Override
    boolean onRecall(Recall recall) {
      return super.onRecall(recall) || holderCount() > 0;
    }
  }

  private static final class IgnoresEpochs extends Canary {
    @Override
    boolean isUncontested(long epoch) {
      return super.isUncontested(epoch) || super.isUncontested(0);
    }
  }

  private static final class NeverGivesUp extends Canary {
    @Override
    Step advance(Wait<Request> wait, long epoch, long nowNanos) {
      Step step = super.advance(wait, epoch, nowNanos);
      return step == Step.GIVE_UP ? Step.AWAIT_ANSWER : step;
    }
  }

  private static final class KeepsNoTurn extends Canary {
    @Override
    List<Recall> onAnswer(long epoch, boolean isOverdue) {
      return super.onAnswer(-1, isOverdue);
    }
  }
}
