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
import sessionmesh.tomcat.internal.handover.TurnHold;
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
    SessionAccess access = enter();
    StringBuilder text = new StringBuilder("a");
    content.set("x", text, access);
    List<Snapshot> older = look(access);
    text.append('b');
    save(look(access));
    assertTrue(save(older).isEmpty());
    assertArrayEquals(bytesOf("ab"), content.field("a:x"));
  }

  @Test
  void deferredSaveRemovesTheReplacedValueAndStaysPending() {
    receive("x", "ada");
    SessionAccess access = enter();
    content.set("x", "bob", access);
    List<Snapshot> snapshots = look(access);
    snapshots.get(0).kind = Snapshot.Kind.DEFERRED;
    assertEquals(Collections.singletonList("a:x"), save(snapshots).removed);
    content.unregister(access);
    assertArrayEquals(bytesOf("bob"), save(look(SessionAccess.outsideRequest())).set.get("a:x"));
    assertFalse(content.hasPending());
  }

  @Test
  void theChangesOfAFailedRequestAreUndone() {
    receive("x", "kept");
    SessionAccess access = enter();
    content.set("x", "lost", access);
    access.onSaveFailed();
    content.unregister(access);
    assertEquals("kept", get("x", enter()));
  }

  @Test
  void removingAnAbsentAttributeDoesNotRemoveALaterRemoteValue() {
    SessionAccess access = enter();
    content.set("x", null, access);
    receive("x", "later");
    assertTrue(save(look(access)).isEmpty());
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
    SessionAccess access = enter();
    content.set("x", "first", access);
    SessionContent.Draft draft =
        content.prepareSave(look(access), Map.of(), false, (field, bytes) -> bytes);
    content.set("x", "second", enter());
    content.onSaved(draft);
    assertEquals("second", get("x", enter()));
  }

  @Test
  void aValueThatIsReplacedOutsideOfRequestsIsNotSavedLater() {
    content.set("x", "first", null);
    save(look(SessionAccess.outsideRequest()));
    SessionAccess access = enter();
    get("x", access);
    List<Snapshot> slow = look(access);
    slow.get(0).activeDigest = new Digest(bytesOf("changed"));
    slow.get(0).bytes = bytesOf("changed");
    content.unregister(access);
    content.set("x", "second", null);
    assertTrue(save(slow).isEmpty());
  }

  @Test
  void outdatedValueIsVisibleOnlyToItsRequestAfterThatMovesToAnotherSession() {
    SessionAccess access = enter();
    receive("x", "old");
    get("x", access);
    receive("x", "new");
    SessionContent other = new SessionContent();
    SessionAccess own = new SessionAccess(() -> false, new TurnHold());
    other.register(own);
    content.copyAccessTo(access, other, own);
    assertEquals("old", other.find("x", own, false).value);
    assertEquals(Set.of("x"), other.names(own));
    assertFalse(other.has("x"));
  }

  @Test
  void defaultValueIsVisibleAsAnAttributeUntilRemoved() {
    content.applyLoadedFields(Map.of("d:x", bytesOf("default")));
    assertEquals(Set.of("x"), content.names(null));
    content.set("x", null, null);
    assertEquals(List.of("a:x", "d:x"), content.fieldsRemovedBefore(System.nanoTime() + 1));
    assertEquals(List.of(), content.liveAttributes());
    assertEquals(List.of("d:x"), save(look(SessionAccess.outsideRequest())).removed);
    assertFalse(content.has("x"));
  }

  @Test
  void deferredSaveRemovesTheDefaultValueAndItsFailureDropsTheAttribute() {
    content.applyLoadedFields(Map.of("d:x", bytesOf("default")));
    content.set("x", "locked", null);
    List<Snapshot> snapshots = look(SessionAccess.outsideRequest());
    snapshots.get(0).kind = Snapshot.Kind.DEFERRED;
    assertEquals(List.of("d:x"), save(snapshots).removed);
    content.discardPending(true);
    assertFalse(content.hasPending() || content.has("x"));
  }

  @Test
  void lastRequestLeavesPendingPassivationToTheBackgroundSave() {
    receive("x", "listener");
    SessionAccess first = enter();
    SessionAccess last = enter();
    get("x", first);
    content.find("x", last, true).needsPassivation = true;
    assertEquals(
        List.of(false, true), List.of(content.unregister(first), content.unregister(last)));
    assertEquals(
        List.of(0, 1), List.of(look(last).size(), look(SessionAccess.outsideRequest()).size()));
  }

  @Test
  void valueSetAgainByAnotherThreadIsSavedByTheNextRequest() {
    SessionAccess access = enter();
    StringBuilder text = new StringBuilder("a");
    content.set("x", text, access);
    save(look(access));
    access.onFullySaved();
    content.set("x", text.append('b'), null);
    assertFalse(access.isFullySaved());
    content.unregister(access);
    assertArrayEquals(bytesOf("ab"), save(look(enter())).set.get("a:x"));
  }

  @Test
  void takeLocalRemovesOnlyUnsharedValues() {
    content.addLocal("x", "local");
    content.set("y", "shared", null);
    assertEquals(1, content.removeLocal().size());
    assertEquals(Set.of("y"), content.names(null));
  }

  private SessionAccess enter() {
    SessionAccess access = new SessionAccess(() -> false, new TurnHold());
    content.register(access);
    return access;
  }

  private void receive(String name, String value) {
    content.applyLoadedFields(Collections.singletonMap("a:" + name, bytesOf(value)));
  }

  private Object get(String name, SessionAccess access) {
    if (content.find(name, access, true) == null) {
      byte[] bytes = content.field("a:" + name);
      Attribute attribute = new Attribute(name, new String(bytes, StandardCharsets.UTF_8));
      attribute.activeDigest = new Digest(bytes);
      content.addDecoded(attribute, bytes, null);
    }
    return content.find(name, access, true).value;
  }

  private List<Snapshot> look(SessionAccess access) {
    List<Snapshot> snapshots =
        content.beginSnapshots(access, access.isOutsideRequest(), new HashSet<>());
    for (Snapshot each : snapshots) {
      each.kind = each.attribute.value == null ? Snapshot.Kind.REMOVED : Snapshot.Kind.VALUE;
      each.bytes = bytesOf(String.valueOf(each.attribute.value));
      each.activeDigest = new Digest(each.bytes);
    }
    return snapshots;
  }

  private Change save(List<Snapshot> snapshots) {
    SessionContent.Draft draft =
        content.prepareSave(snapshots, Collections.emptyMap(), false, (field, bytes) -> bytes);
    content.onSaved(draft);
    return draft.change;
  }

  private static byte[] bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
