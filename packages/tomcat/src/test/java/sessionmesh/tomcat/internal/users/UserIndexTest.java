package sessionmesh.tomcat.internal.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
  void warnsOfUnconfirmedLogoutsOnceInEachCut() {
    Logs logs = new Logs();
    for (boolean each : List.of(false, false, true, false)) {
      isConfirmed = each;
      index.logOut("ann");
    }
    assertEquals(2, logs.with("SM_TOMCAT_USER_LOGOUT").size());
  }

  @Test
  void refusesALogoutWithoutAName() {
    assertThrows(IllegalArgumentException.class, () -> index.logOut(""));
    assertThrows(IllegalArgumentException.class, () -> index.logOut(null));
  }
}
