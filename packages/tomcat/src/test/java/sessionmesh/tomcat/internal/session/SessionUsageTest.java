package sessionmesh.tomcat.internal.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.handover.TurnHold;

class SessionUsageTest {
  private final SessionUsage usage = new SessionUsage();
  private final AtomicBoolean isOver = new AtomicBoolean();
  private final SessionAccess access = new SessionAccess(isOver::get, new TurnHold());

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sessionIsInUseUntilTheRequestThatLookedItUpEnds(boolean asksForOthers) {
    BooleanSupplier isHeld = asksForOthers ? () -> usage.isInUseByOthers(null) : usage::isInUse;
    usage.addUncountedAccess(access);
    assertTrue(isHeld.getAsBoolean());
    assertFalse(usage.isInUseByOthers(access));
    isOver.set(true);
    assertFalse(isHeld.getAsBoolean());
  }

  @Test
  void sessionIsHeldOnlyOnceByARequestThatIsAddedAndThenCounted() {
    usage.addUncountedAccess(access);
    usage.countRequest(access);
    assertTrue(usage.isInUse());
    assertFalse(usage.isInUseByOthers(null));
  }
}
