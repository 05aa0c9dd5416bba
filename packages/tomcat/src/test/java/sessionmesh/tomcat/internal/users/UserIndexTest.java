package sessionmesh.tomcat.internal.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.internal.sidecar.ScriptedSidecar;
import sessionmesh.tomcat.internal.sidecar.Sidecar;

@ExtendWith(Cleanup.class)
class UserIndexTest {
  private boolean isConfirmed;
  private final Sidecar sidecar = new ScriptedSidecar(words -> List.of(0, isConfirmed)).open(false);
  private final UserIndex index = new UserIndex(sidecar.client, "shop", "");

  @AfterEach
  void close() {
    sidecar.close();
  }

  @Test
  void warnsOfUnconfirmedLogoutsOncePerPartition() {
    Logs logs = new Logs();
    for (boolean each : List.of(false, false, true, false)) {
      isConfirmed = each;
      index.logOut("ann");
    }
    assertEquals(2, logs.with("SM_TOMCAT_USER_LOGOUT").size());
  }

  @Test
  void logOutThrowsForAnEmptyOrNullUserName() {
    assertThrows(IllegalArgumentException.class, () -> index.logOut(""));
    assertThrows(IllegalArgumentException.class, () -> index.logOut(null));
  }

  @Test
  void warnsOfAnIncompleteListAndOfAnUnconfirmedSignOn() {
    Logs logs = new Logs();
    try (Sidecar cut = new ScriptedSidecar(words -> List.of(List.of(), false)).open(false)) {
      assertFalse(new UserIndex(cut.client, "shop", "").sessionsOf("ann").isComplete);
    }
    index.onUnconfirmed();
    assertEquals(1, logs.with("SM_TOMCAT_USER_LIST").size());
    assertEquals(1, logs.with("SM_TOMCAT_USER_LOGOUT").size());
  }

  @Test
  void userHasAPerApplicationAndAGlobalIndexName() {
    List<String> here = index.hashesOf(Logins.identityOf("ann")).user;
    List<String> there =
        new UserIndex(sidecar.client, "blog", "").hashesOf(Logins.identityOf("ann")).user;
    assertNotEquals(here.get(0), there.get(0));
    assertEquals(here.get(1), there.get(1));
  }
}
