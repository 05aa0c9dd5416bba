package sessionmesh.tomcat.internal.attribute;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.value.Digest;

class SessionContentTest {
  private final SessionContent content = new SessionContent();

  @Test
  void aRequestKeepsItsObjectWhileALaterOneGetsTheRemoteValue() {
    SessionAccess early = enter();
    receive("x", "old");
    assertEquals("old", get("x", early));
    receive("x", "new");
    assertEquals("new", get("x", enter()));
    assertEquals("old", get("x", early));
  }

  @Test
  void unsavedWriteDoesNotHideARemoteValueButWinsOnceSaved() {
    SessionAccess slow = enter();
    content.set("x", "slow", slow);
    receive("x", "remote");
    assertEquals("remote", get("x", enter()));
    assertArrayEquals(bytesOf("slow"), save(look(slow)).set.get("a:x"));
    assertEquals("slow", get("x", enter()));
  }

  @Test
  void localWriteIsVisibleToConcurrentRequestsAndSavedByThem() {
    SessionAccess first = enter();
    content.set("x", "first", first);
    content.set("x", "second", enter());
    assertArrayEquals(bytesOf("second"), save(look(first)).set.get("a:x"));
    assertEquals("second", get("x", first));
  }

  @Test
  void saveSkipsAttributesThatOnlyAnotherRequestUses() {
    content.set("x", "held", enter());
    assertEquals(Collections.emptyList(), look(enter()));
  }

  @Test
  void anOlderSnapshotDoesNotOverwriteANewerOne() {
    SessionAccess visit = enter();
    StringBuilder text = new StringBuilder("a");
    content.set("x", text, visit);
    List<Snapshot> older = look(visit);
    text.append('b');
    save(look(visit));
    assertTrue(save(older).isEmpty());
    assertArrayEquals(bytesOf("ab"), content.field("a:x"));
  }

  @Test
  void deferredSaveRemovesTheReplacedValueAndStaysPending() {
    receive("x", "ada");
    SessionAccess visit = enter();
    content.set("x", "bob", visit);
    List<Snapshot> snapshots = look(visit);
    snapshots.get(0).kind = Snapshot.Kind.LATER;
    assertEquals(Collections.singletonList("a:x"), save(snapshots).removed);
    content.leave(visit);
    assertArrayEquals(bytesOf("bob"), save(look(null)).set.get("a:x"));
    assertFalse(content.hasDue());
  }

  @Test
  void theChangesOfAFailedRequestAreUndone() {
    receive("x", "kept");
    SessionAccess visit = enter();
    content.set("x", "lost", visit);
    visit.hasFailed = true;
    content.leave(visit);
    assertEquals("kept", get("x", enter()));
  }

  @Test
  void removingAnAbsentAttributeDoesNotRemoveALaterRemoteValue() {
    SessionAccess visit = enter();
    content.set("x", null, visit);
    receive("x", "later");
    assertTrue(save(look(visit)).isEmpty());
  }

  @Test
  void objectDeserializedFromOutdatedBytesIsDiscarded() {
    receive("x", "old");
    byte[] old = content.bytesOf("x");
    receive("x", "new");
    assertFalse(content.addDecoded(new Attribute("x", "old"), old, null));
  }

  @Test
  void finishingASaveDoesNotRestoreAValueReplacedMeanwhile() {
    SessionAccess visit = enter();
    content.set("x", "first", visit);
    SessionContent.Draft draft =
        content.draft(look(visit), Map.of(), false, (field, bytes) -> bytes);
    content.set("x", "second", enter());
    content.saved(draft);
    assertEquals("second", get("x", enter()));
  }

  @Test
  void aValueThatIsReplacedOutsideOfRequestsIsNotSavedLater() {
    content.set("x", "first", null);
    save(look(null));
    SessionAccess visit = enter();
    get("x", visit);
    List<Snapshot> slow = look(visit);
    slow.get(0).active = new Digest(bytesOf("changed"));
    slow.get(0).bytes = bytesOf("changed");
    content.leave(visit);
    content.set("x", "second", null);
    assertTrue(save(slow).isEmpty());
  }

  @Test
  void outdatedValueIsVisibleOnlyToItsRequestAfterThatMovesToAnotherSession() {
    SessionAccess visit = enter();
    receive("x", "old");
    get("x", visit);
    receive("x", "new");
    SessionContent other = new SessionContent();
    SessionAccess own = new SessionAccess(() -> false);
    other.enter(own);
    content.handOver(visit, other, own);
    assertEquals("old", other.find("x", own, false).value);
    assertEquals(Set.of("x"), other.names(own));
    assertFalse(other.has("x"));
  }

  @Test
  void defaultValueIsVisibleAsAnAttributeUntilRemoved() {
    content.rebase(Map.of("d:x", bytesOf("default")));
    assertEquals(Set.of("x"), content.names(null));
    content.set("x", null, null);
    assertEquals(Map.of(), content.allButRemoved());
    assertEquals(List.of(), content.attributes());
    assertEquals(List.of("d:x"), save(look(null)).removed);
    assertFalse(content.has("x"));
  }

  @Test
  void deferredSaveRemovesTheDefaultValueAndItsFailureDropsTheAttribute() {
    content.rebase(Map.of("d:x", bytesOf("default")));
    content.set("x", "locked", null);
    List<Snapshot> snapshots = look(null);
    snapshots.get(0).kind = Snapshot.Kind.LATER;
    assertEquals(List.of("d:x"), save(snapshots).removed);
    content.undoDue(true);
    assertFalse(content.hasDue() || content.has("x"));
  }

  @Test
  void lastRequestLeavesPendingPassivationToTheBackgroundSave() {
    receive("x", "listener");
    SessionAccess first = enter();
    SessionAccess last = enter();
    get("x", first);
    content.find("x", last, true).needsPacking = true;
    assertEquals(List.of(false, true), List.of(content.leave(first), content.leave(last)));
    assertEquals(List.of(0, 1), List.of(look(last).size(), look(null).size()));
  }

  @Test
  void valueSetAgainByAnotherThreadIsSavedByTheNextRequest() {
    SessionAccess visit = enter();
    StringBuilder text = new StringBuilder("a");
    content.set("x", text, visit);
    save(look(visit));
    visit.isDone = true;
    content.set("x", text.append('b'), null);
    assertFalse(visit.isDone);
    content.leave(visit);
    assertArrayEquals(bytesOf("ab"), save(look(enter())).set.get("a:x"));
  }

  @Test
  void takeLocalRemovesOnlyUnsharedValues() {
    content.addLocal("x", "local");
    content.set("y", "shared", null);
    assertEquals(1, content.takeLocal().size());
    assertEquals(Set.of("y"), content.names(null));
  }

  private SessionAccess enter() {
    SessionAccess visit = new SessionAccess(() -> false);
    content.enter(visit);
    return visit;
  }

  private void receive(String name, String value) {
    content.rebase(Collections.singletonMap("a:" + name, bytesOf(value)));
  }

  private Object get(String name, SessionAccess visit) {
    if (content.find(name, visit, true) == null) {
      byte[] bytes = content.field("a:" + name);
      Attribute attribute = new Attribute(name, new String(bytes, StandardCharsets.UTF_8));
      attribute.active = new Digest(bytes);
      content.addDecoded(attribute, bytes, null);
    }
    return content.find(name, visit, true).value;
  }

  private List<Snapshot> look(SessionAccess visit) {
    List<Snapshot> snapshots = content.toSave(visit, visit == null, new HashSet<>());
    for (Snapshot each : snapshots) {
      each.kind = each.attribute.value == null ? Snapshot.Kind.REMOVED : Snapshot.Kind.VALUE;
      each.bytes = bytesOf(String.valueOf(each.attribute.value));
      each.active = new Digest(each.bytes);
    }
    return snapshots;
  }

  private Change save(List<Snapshot> snapshots) {
    SessionContent.Draft draft =
        content.draft(snapshots, Collections.emptyMap(), false, (field, bytes) -> bytes);
    content.saved(draft);
    return draft.change;
  }

  private static byte[] bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
