package sessionmesh.tomcat.internal.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.servlet.http.Cookie;
import org.apache.catalina.authenticator.Constants;
import org.apache.catalina.authenticator.SavedRequest;
import org.apache.catalina.session.StandardSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.value.Sealer;

/** What Tomcat's own login keeps in a session, on its way from one Tomcat to another. */
@ExtendWith(Cleanup.class)
class AuthenticationTest {
  private static final String FORM_USER = "org.apache.catalina.authenticator.PRINCIPAL";
  private static final AtomicReference<Runnable> WHILE_READING = new AtomicReference<>();

  private final Side one = new Side();
  private final Side two = new Side();

  private record Member(String getName) implements Principal, Serializable {
    private Object readResolve() {
      Optional.ofNullable(WHILE_READING.getAndSet(null)).ifPresent(Runnable::run);
      return this;
    }
  }

  private static final class ForeignCookie extends Cookie {
    ForeignCookie() {
      super("name", "value");
    }
  }

  private static final class Side {
    final StandardSession session = new StandardSession(null);
    final SessionContent content = new SessionContent();
    final Authentication login =
        new Authentication(
            session,
            content,
            Principals.codec(List.of("a key"), false, new Warnings()),
            id -> "key",
            (user, type) -> {
              session.setPrincipal(user);
              session.setAuthType(type);
            });

    Map<String, byte[]> save() {
      Map<String, byte[]> fields = new HashMap<>(login.encodeFields().bytes);
      fields.values().removeIf(Objects::isNull);
      return fields;
    }

    void receive(Map<String, byte[]> fields) {
      login.receive(fields, false);
      content.applyLoadedFields(fields);
    }

    void load(Map<String, byte[]> fields) {
      receive(fields);
      login.applyPending();
    }
  }

  @Test
  void formLoginNotesAreReplicatedAndCleared() {
    SavedRequest request = new SavedRequest();
    request.setRequestURI("/secure");
    one.session.setNote(Constants.FORM_REQUEST_NOTE, request);
    Map<String, Object> notes =
        Map.of(FORM_USER, new Member("ada"), SignOn.NOTE, "sso", Constants.SESSION_ID_NOTE, "id");
    notes.forEach(one.session::setNote);
    two.load(one.save());
    notes.forEach((name, value) -> assertEquals(value, two.session.getNote(name)));
    assertEquals(
        "/secure",
        ((SavedRequest) two.session.getNote(Constants.FORM_REQUEST_NOTE)).getRequestURI());
    assertNull(two.session.getPrincipal());
    two.load(Map.of());
    assertFalse(two.session.getNoteNames().hasNext());
  }

  @Test
  void secondLoadDoesNotDiscardAPendingRemoteLogout() {
    two.load(loginOf("ada"));
    assertEquals(new Member("ada"), two.session.getPrincipal());
    two.receive(Map.of());
    two.load(Map.of("s", new byte[] {'1'}));
    assertNull(two.session.getPrincipal());
  }

  @Test
  void aLogoutThatArrivesWhileTheLoginIsDecodedWins() {
    two.receive(loginOf("ada"));
    WHILE_READING.set(() -> two.receive(Map.of()));
    two.login.applyPending();
    assertNull(two.session.getPrincipal());
  }

  @Test
  void saveDoesNotUndoAPendingRemoteLogout() {
    two.load(loginOf("ada"));
    Authentication.Fields before = two.login.encodeFields();
    assertTrue(two.login.isCurrent(before));
    two.receive(Map.of());
    assertFalse(two.login.isCurrent(before));
    assertEquals(Map.of(), two.save());
  }

  @Test
  void loginDuringASaveMarksTheCapturedFieldsAsOutdated() {
    Authentication.Fields before = one.login.encodeFields();
    one.session.setPrincipal(new Member("ada"));
    assertFalse(one.login.isCurrent(before));
  }

  @Test
  void unsavedLoginSurvivesARemoteChangeButNotARollback() {
    one.session.setNote(SignOn.NOTE, "sso");
    two.session.setPrincipal(new Member("bob"));
    two.load(one.save());
    assertEquals(new Member("bob"), two.session.getPrincipal());
    two.login.receive(one.save(), true);
    two.login.applyPending();
    assertNull(two.session.getPrincipal());
  }

  @Test
  void noteEncryptedWithAnotherKeyIsHiddenButNotRemoved() {
    two.load(Map.of("s", new Sealer(List.of("another key"), true).seal("key", "s", new byte[1])));
    assertNull(two.session.getNote(SignOn.NOTE));
    assertFalse(two.login.encodeFields().bytes.containsKey("s"));
  }

  @Test
  void unserializableOrCorruptSavedRequestIsDroppedWithAWarning() {
    Logs logs = new Logs();
    SavedRequest request = new SavedRequest();
    request.addCookie(new ForeignCookie());
    one.session.setNote(Constants.FORM_REQUEST_NOTE, request);
    assertEquals(Map.of(), one.save());
    two.load(Map.of("n:REQUEST", "junk".getBytes(StandardCharsets.UTF_8)));
    assertFalse(Authentication.isFormLoginPending(two.session));
    assertEquals(2, logs.with("SM_TOMCAT_LOGIN_REQUEST").size());
  }

  private Map<String, byte[]> loginOf(String name) {
    one.session.setPrincipal(new Member(name));
    return one.save();
  }
}
