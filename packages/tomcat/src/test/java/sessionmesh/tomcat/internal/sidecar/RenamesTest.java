package sessionmesh.tomcat.internal.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;

/** The links between a session's ids, in a real sidecar. */
@ExtendWith(Cleanup.class)
class RenamesTest {
  @Test
  void idListHasNoDuplicatesAndPutsTheNewestFirst() {
    assertEquals(List.of("b", "a"), Renames.idsIn(Renames.withId("a b".getBytes(UTF_8), "b")));
  }

  @Test
  void twoSessionsRenamedFromTheSameIdReferenceEachOther() throws Exception {
    MeshClient client = Clients.at(sessionmesh.kit.Sidecar.shared(0).port, UUID.randomUUID() + ":");
    for (String id : List.of("a", "b")) {
      Clients.create(client, id, Map.of());
      Renames.record(client, "old", id);
    }
    Renames.joinSimultaneous(client, "old", "b");
    assertEquals(List.of("b"), Renames.idsIn(client.field("a", Renames.SIBLINGS)));
    assertEquals(List.of("a"), Renames.idsIn(client.field("b", Renames.SIBLINGS)));
    assertEquals(Set.of("a", "b"), Renames.withSiblings(client, List.of("old")));
  }
}
