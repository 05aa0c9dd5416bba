package sessionmesh.tomcat.internal.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.catalina.session.StandardSession;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Link;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.report.SidecarOutcomes;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.Clients;
import sessionmesh.tomcat.internal.sidecar.IdChangeLinks;
import sessionmesh.tomcat.internal.sidecar.LoadResult;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.users.SignOnIndex;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/** One single sign-on in a real sidecar, as several requests see it. */
@ExtendWith(Cleanup.class)
class SignOnStoreTest {
  private final String prefix = UUID.randomUUID() + ":";
  private final LoginCodec logins = Principals.codec(List.of("a key"), false, new Warnings());
  private final StandardSession session = new StandardSession(null);
  private boolean isFailing = true;
  private final SidecarOutcomes outcomes = new SidecarOutcomes(() -> isFailing);
  private Link link;
  private MeshClient client;

  @BeforeEach
  void signOn() throws Exception {
    link = Link.to(Sidecar.shared(0).port);
    client = Clients.at(link.port(), prefix);
    session.setMaxInactiveInterval(600);
    new SignOn("sso", client, logins, outcomes).create(Principals.generic("ada", null), "FORM", 10);
  }

  @Test
  void joiningASignOnDetectsALogoutSinceItWasRead() {
    SignOn slow = read();
    assertTrue(slow.isFound());
    read().logOut(null);
    slow.join(session, prefix + "late");
    assertEquals(List.of(false, true), List.of(slow.isFound(), slow.isLoggedOut()));
  }

  @Test
  void repeatedSignOnLogoutDestroysEachSessionOnlyOnce() {
    join("a", true);
    SignOn signOn = read();
    signOn.logOut(null);
    signOn.logOut(null);
    assertTrue(read().isLoggedOut());
    assertEquals(LoadResult.Status.DESTROYED, client.read("a", false).status);
    assertEquals(2, outcomes.saves());
  }

  @Test
  void changingTheSignOnsUserUpdatesTheIndex() {
    SignOnIndex index = new SignOnIndex(client);
    assertEquals(List.of("sso"), index.idsOf("ada"));
    read().setUser(Principals.generic("bob", null), "BASIC");
    assertEquals("bob", read().login().principal.getName());
    assertEquals(
        List.of(List.of(), List.of("sso")), List.of(index.idsOf("ada"), index.idsOf("bob")));
  }

  /** A new date would let it escape a logout that this machine has yet to hear of. */
  @Test
  void indexEntryIsNotRewrittenForTheSameOrAnEmptyUser() {
    byte[] entry = client.readField("sso", UnsealedFields.USER);
    Change change = new Change();
    for (String user : Arrays.asList("ada", "", null))
      new SignOnIndex(client).addTo(change, entry, user);
    assertTrue(change.isEmpty());
  }

  @Test
  void signOnIsMarkedToUseTheReservedMemoryOfAFullSidecar() {
    Assertions.assertNotNull(client.readField("sso", IdChangeLinks.FORMER_IDS));
  }

  @Test
  void endedSessionsArePrunedOnlyWhenALiveOneIsFound() {
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    for (String each : names) join(each, false);
    assertFalse(read().hasLiveSession());
    List<String> asked = new CopyOnWriteArrayList<>();
    SignOn signOn = read();
    link.beforeChunk(
        chunk ->
            names.stream()
                .filter(each -> chunk.contains("MESH.LOAD") && chunk.contains(prefix + each))
                .forEach(asked::add));
    assertFalse(signOn.hasLiveSession());
    assertEquals(names.size(), asked.size());

    String last = asked.get(names.size() - 1);
    join(last, true);
    assertTrue(signOn.hasLiveSession());
    asked.clear();
    assertTrue(signOn.hasLiveSession() && read().hasLiveSession());
    assertEquals(List.of(last, last), asked);
  }

  @Test
  void joiningAgainWritesOnlyIfTheIdleTimeoutGrew() throws Exception {
    join("a", true);
    session.setMaxInactiveInterval(7_200);
    read().join(session, prefix + "a");
    assertEquals(7_200_000, client.read("sso", false).idleMs);
    SignOn signOn = read();
    link.cut();
    signOn.join(session, prefix + "a");
    assertEquals(0, outcomes.outages());
  }

  @Test
  void outageThrowsOrReportsAnUnknownSignOnDependingOnTheErrorMode() throws Exception {
    SignOn known = read();
    link.cut();
    assertThrows(MeshUnavailableException.class, this::read);
    assertThrows(MeshUnavailableException.class, () -> known.join(session, "a"));
    isFailing = false;
    assertTrue(read().isUnknown());
    known.join(session, "b");
    assertEquals(List.of(4L, 1L), List.of(outcomes.outages(), outcomes.lostChanges()));
  }

  private SignOn read() {
    return new SignOn("sso", client, logins, outcomes).read();
  }

  private void join(String id, boolean isLive) {
    if (isLive) Clients.create(client, id, Map.of());
    read().join(session, prefix + id);
  }
}
