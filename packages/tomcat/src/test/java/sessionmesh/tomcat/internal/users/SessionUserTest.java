package sessionmesh.tomcat.internal.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.catalina.session.StandardSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.web.authentication.switchuser.SwitchUserGrantedAuthority;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.MeshUnavailableException;
import sessionmesh.tomcat.internal.attribute.SessionAccess;
import sessionmesh.tomcat.internal.attribute.SessionContent;
import sessionmesh.tomcat.internal.handover.TurnHold;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.sidecar.Change;
import sessionmesh.tomcat.internal.sidecar.ScriptedSidecar;
import sessionmesh.tomcat.internal.sidecar.Sidecar;
import sessionmesh.tomcat.internal.value.UnsealedFields;

/** Plays the rows of session-user.csv, which explains its columns. */
@ExtendWith(Cleanup.class)
class SessionUserTest {
  private static final String CONTEXT = SessionContent.fieldOf(Identity.SECURITY_CONTEXT);

  private final Sidecar sidecar = new ScriptedSidecar(this::loginTime).open(false);
  private final UserIndex index = new UserIndex(sidecar.client, "shop", "name");
  private final StandardSession session = new StandardSession(null);
  private final SessionContent content = new SessionContent();
  private final SessionUser user =
      new SessionUser(index, session, content, this::attribute, new Warnings());

  private final Map<String, byte[]> stored = new HashMap<>();
  private final Map<String, Long> revokedAtMs = new HashMap<>();
  private final List<String> effects = new ArrayList<>();
  private Change pending = new Change();
  private long nowMs = 2;
  private String whileReading;
  private Object result;

  @AfterEach
  void close() {
    sidecar.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/session-user.csv", delimiter = '|')
  void eachLoginScenarioProducesTheExpectedRegistrationAndIndexEntry(
      String name, String steps, String facts) {
    assertScenario(name, steps, facts);
  }

  private void assertScenario(String name, String steps, String facts) {
    session.setId("s1", false);
    session.setCreationTime(1);
    for (String step : steps.split("; ")) {
      effects.clear();
      play(step);
    }
    for (String each : facts.split(" ")) {
      String fact = each.split("=")[0];
      assertEquals(each, fact + "=" + fact(fact), name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nodeFull", "sessionFull"})
  void loginThatCannotBeIndexedLogsAWarning(String reason) {
    Logs logs = new Logs();
    assertScenario(reason, "user ann; oldSave; load " + reason, "indexed=false");
    assertEquals(1, logs.with("SM_TOMCAT_USER_UNLISTED").size());
  }

  @Test
  void warnsIfTheUserAttributeHasAnUnsupportedType() {
    Logs logs = new Logs();
    assertNull(
        new SessionUser(index, session, content, name -> List.of(), new Warnings())
            .identity()
            .user);
    assertEquals(1, logs.with("SM_TOMCAT_USER_UNKNOWN").size());
  }

  @Test
  void duplicateSessionKeepsItsUserOnlyIfTheOtherSessionHasTheSameUser() {
    assertScenario("a login", "set a:x 1; login ann", "asAnn=true");
    Map<String, byte[]> fields = new HashMap<>(stored);
    assertFalse(user.removeUserUnlessIn(stored, fields));
    assertEquals(stored, fields);
    assertTrue(user.removeUserUnlessIn(Map.of(), fields));
    assertEquals(Set.of("a:x"), fields.keySet());
  }

  @Test
  void loginIsUnregisteredIfItsSaveFails() {
    assertScenario("a login", "register ann", "asAnn=true");
    user.onRolledBack();
    assertFalse(user.isRegistered());
  }

  @ParameterizedTest
  @ValueSource(strings = {"register ann", "provider ann,sid1"})
  void loginAfterARequestsFinalSaveRequiresAnotherSave(String step) {
    SessionAccess access = new SessionAccess(() -> false, new TurnHold());
    content.register(access);
    access.onFullySaved();
    play(step);
    assertFalse(access.isFullySaved());
  }

  @Test
  void containerManagedLoginIsIndexed() {
    session.setPrincipal(() -> "ann");
    assertScenario("a principal", "set p ann; save", "index=ann@2");
  }

  private void play(String step) {
    String verb = step.split(" ")[0];
    String rest = step.substring(verb.length()).trim();
    String name = rest.split(" ")[0];
    switch (verb) {
      case "user" ->
          pending.put(CONTEXT, rest.isEmpty() ? null : rest.getBytes(StandardCharsets.UTF_8));
      case "set" ->
          pending.put(name, rest.substring(name.length() + 1).getBytes(StandardCharsets.UTF_8));
      case "register" -> user.register(Logins.identityOf(name), rest.endsWith("limited"));
      case "provider" -> user.link(Logins.identityOf(name));
      case "login" ->
          List.of("user " + name.split(",")[0], "register " + rest, "save").forEach(this::play);
      case "oldRename" -> session.setId(session.getIdInternal() + "x", false);
      case "rename" -> {
        play("oldRename");
        SessionUser.updateForNewId(stored, session.getIdInternal());
        content.applyLoadedFields(stored);
      }
      case "index" -> {
        List<String> names = index.hashesOf(Logins.identityOf(name)).all;
        pending.put(UnsealedFields.USER, new IndexEntry(nowMs, names).bytes());
      }
      case "save" -> save();
      case "oldSave" -> storePending();
      case "load" -> load(rest);
      case "whileReading" -> whileReading = rest;
      case "later" -> nowMs++;
      case "revoke" -> revokedAtMs.put(Logins.hashOf(index, name), nowMs++);
      default -> throw new IllegalArgumentException(step);
    }
  }

  private void save() {
    if (user.isAffectedBy(pending)) {
      user.addIndexFields(pending, user.identity());
      user.onSaved();
    }
    storePending();
  }

  private void load(String how) {
    try {
      result = user.repairIndex("inUse".equals(how), change -> amend(change, how));
    } catch (MeshUnavailableException error) {
      result = 503;
    }
  }

  private void amend(Change change, String how) {
    effects.add("amends");
    switch (how) {
      case "down" -> throw ScriptedSidecar.outage();
      case "nodeFull" -> throw ScriptedSidecar.refusal("OOM");
      case "sessionFull" -> throw new AttributeException(how, ScriptedSidecar.refusal(how));
      default -> store(change);
    }
  }

  private void storePending() {
    store(pending);
    pending = new Change();
  }

  private void store(Change change) {
    stored.putAll(change.set);
    change.removed.forEach(stored::remove);
    content.applyLoadedFields(stored);
  }

  private Object attribute(String name) {
    effects.add("reads");
    String field = SessionContent.fieldOf(name);
    byte[] bytes = pending.set.getOrDefault(field, stored.get(field));
    if (whileReading != null) Arrays.stream(whileReading.split(" and ")).forEach(this::play);
    whileReading = null;
    if (bytes == null || pending.removed.contains(field)) return null;
    String text = new String(bytes, StandardCharsets.UTF_8);
    if ("unreadable".equals(text)) return null;
    return CONTEXT.equals(field) ? new SecurityContextImpl(authenticationOf(text)) : text;
  }

  private static Authentication authenticationOf(String text) {
    String[] words = text.split(" ");
    if (text.endsWith("byCookie")) return new RememberMeAuthenticationToken("key", words[0], null);
    if (!text.contains(" as ")) return new TestingAuthenticationToken(words[0], null);
    return new TestingAuthenticationToken(
        words[2], null, List.of(new SwitchUserGrantedAuthority("was", authenticationOf(words[0]))));
  }

  /** Answers MESH.LOGINTIME. */
  private Object loginTime(List<String> words) {
    effects.add("asks");
    String[] since = words.get(words.size() - 1).split("=");
    if (since.length == 1) return nowMs;
    long sinceMs = Long.parseLong(since[1]);
    boolean isRevoked =
        words.stream().anyMatch(each -> revokedAtMs.getOrDefault(each, -1L) >= sinceMs);
    return isRevoked ? nowMs : sinceMs;
  }

  private Object fact(String name) {
    return switch (name) {
      case "reads", "asks", "amends" -> effects.contains(name);
      case "result" -> result;
      case "index" -> Logins.describe(index, text(UnsealedFields.USER));
      case "u", "mesh:user" -> text(name);
      case "indexed" -> user.isIndexed();
      case "registered" -> user.isRegistered();
      case "remembersAnn" -> user.isRememberedAs("ann");
      case "asAnn" -> user.isRegisteredAs("ann");
      case "unlimited" -> user.isUnlimited();
      case "since" -> user.loginTimeMs() > nowMs ? "now" : user.loginTimeMs();
      default -> throw new IllegalArgumentException(name);
    };
  }

  private String text(String field) {
    return stored.containsKey(field) ? new String(stored.get(field), StandardCharsets.UTF_8) : null;
  }
}
