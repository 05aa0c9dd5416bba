package sessionmesh.tomcat.internal.users;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class IndexEntryTest {
  @Test
  void entryListsEveryNameOfTheLoginWithTheCurrentUserLast() {
    UserHashes ann = new UserHashes(List.of("ann"), List.of("sid1"));
    UserHashes bob = new UserHashes(List.of("bob"), List.of("sid2"));
    UserHashes cid = new UserHashes(List.of("cid"), List.of("sid3"));
    assertEquals(
        List.of("ann", "sid1", "bob", "sid2", "cid", "sid3"), IndexEntry.namesOf(ann, bob, cid));
    assertEquals(List.of("bob", "sid2", "ann", "sid1"), IndexEntry.namesOf(ann, bob, ann));
  }
}
