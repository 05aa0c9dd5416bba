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
class IdChangeLinksTest {
  @Test
  void idListHasNoDuplicatesAndPutsTheNewestFirst() {
    assertEquals(
        List.of("b", "a"),
        IdChangeLinks.parseIds(IdChangeLinks.withId("a b".getBytes(UTF_8), "b")));
  }

  @Test
  void twoSessionsRenamedFromTheSameIdReferenceEachOther() throws Exception {
    MeshClient client = Clients.at(sessionmesh.kit.Sidecar.shared(0).port, UUID.randomUUID() + ":");
    for (String id : List.of("a", "b")) {
      Clients.create(client, id, Map.of());
      IdChangeLinks.recordIdChange(client, "old", id);
    }
    IdChangeLinks.linkConcurrentSiblings(client, "old", "b");
    assertEquals(
        List.of("b"), IdChangeLinks.parseIds(client.readField("a", IdChangeLinks.SIBLINGS)));
    assertEquals(
        List.of("a"), IdChangeLinks.parseIds(client.readField("b", IdChangeLinks.SIBLINGS)));
    assertEquals(Set.of("a", "b"), IdChangeLinks.withSiblings(client, List.of("old")));
  }
}
