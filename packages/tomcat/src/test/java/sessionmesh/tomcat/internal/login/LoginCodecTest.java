package sessionmesh.tomcat.internal.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.catalina.realm.GenericPrincipal;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.tomcat.internal.report.Warnings;

/** Which stored logins let a user in, and what survives of a principal. */
@ExtendWith(Cleanup.class)
class LoginCodecTest {
  private static final List<String> KEYS = List.of("a key of sixteen letters");

  private final Warnings warnings = new Warnings();
  private final LoginCodec strict = Principals.codec(KEYS, false, warnings);
  private final LoginCodec lenient = Principals.codec(KEYS, true, warnings);
  private final LoginCodec keyless = Principals.codec(List.of(), true, warnings);
  private final GenericPrincipal ada = Principals.generic("ada", null, "user");

  private record Member(String getName, Object badge) implements Principal, Serializable {}

  private static final class WriteOnlyMember implements Principal, Serializable {
    private static final long serialVersionUID = 1;

    @Override
    public String getName() {
      return "ada";
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      throw new AssertionError("never read");
    }
  }

  @Test
  void loginSucceedsIfReadingItsPrincipalBackThrowsAnError() {
    Map<String, byte[]> fields = stored(strict, new WriteOnlyMember());
    Assertions.assertNotNull(fields.get("q"));
  }

  @Test
  void aPlainPrincipalIsStoredAsTextAlone() throws Exception {
    Map<String, byte[]> fields = stored(strict, ada);
    assertEquals("FORM\0ada\0user", new String(fields.get("p"), StandardCharsets.UTF_8));
    assertNull(fields.get("q"));
    Login login = strict.read(fields, LoginCodec.USER_FIELDS, "old");
    assertEquals("FORM " + ada, login.authType + " " + login.principal);
    assertNull(strict.readStrictly(fields, "old"));
  }

  @Test
  void aSessionWithoutALoginHasNoFieldAndCausesNoWarning() throws Exception {
    Logs logs = new Logs();
    assertEquals(Map.of(), stored(strict, null));
    assertNull(userIn(strict, Map.of(), "old"));
    assertNull(strict.readStrictly(Map.of(), "old"));
    assertEquals(List.of(), logs.with("SM_TOMCAT"));
  }

  @Test
  void unsignedLoginIsAcceptedOnlyInLenientMode() {
    Logs logs = new Logs();
    Map<String, byte[]> fields = stored(keyless, ada);
    assertEquals("ada", userIn(lenient, fields, "old").getName());
    assertNull(userIn(strict, fields, "old"));
    assertEquals(1, logs.with("SM_TOMCAT_LOGIN_UNSIGNED").size());
    assertThrows(IOException.class, () -> strict.readStrictly(fields, "old"));
  }

  @Test
  void neitherASaveNorANewIdSignsAnUnsignedLogin() {
    Map<String, byte[]> fields = stored(keyless, ada);
    Login read = lenient.read(fields, LoginCodec.USER_FIELDS, "old");
    lenient.write(
        lenient.update(read, read.principal, "FORM"), fields, LoginCodec.USER_FIELDS, "old");
    assertNull(userIn(strict, fields, "old"));
    lenient.signForNewKey(fields, "old", "new");
    assertNull(userIn(strict, fields, "new"));
    assertEquals("ada", userIn(lenient, fields, "new").getName());
  }

  @Test
  void signedLoginIsValidOnlyUnderItsCurrentSessionId() {
    Map<String, byte[]> fields = stored(strict, ada);
    assertNull(userIn(strict, fields, "new"));
    strict.signForNewKey(fields, "old", "new");
    assertEquals("ada", userIn(strict, fields, "new").getName());
    assertNull(userIn(strict, fields, "old"));
  }

  @Test
  void tamperedLoginIsRejectedBeforeAndAfterAnIdChange() {
    Map<String, byte[]> fields = stored(lenient, ada);
    fields.put("p", "FORM\0ada\0admin".getBytes(StandardCharsets.UTF_8));
    assertNull(userIn(lenient, fields, "old"));
    assertThrows(IOException.class, () -> lenient.readStrictly(fields, "old"));
    lenient.signForNewKey(fields, "old", "new");
    assertNull(userIn(lenient, fields, "new"));
  }

  @Test
  void strictTomcatDoesNotEraseAnUnsignedLoginThatLenientTomcatsAccept() {
    Map<String, byte[]> fields = stored(keyless, ada);
    Login refused = strict.read(fields, LoginCodec.USER_FIELDS, "old");
    strict.write(strict.update(refused, null, null), fields, LoginCodec.USER_FIELDS, "old");
    assertEquals("ada", userIn(lenient, fields, "old").getName());
  }

  @Test
  void anUnchangedPrincipalIsNotEncodedAgain() {
    Member member = new Member("ada", 7);
    Login login = strict.update(Login.NONE, member, "FORM");
    assertSame(login, strict.update(login, member, "FORM"));
    assertEquals("BASIC", strict.update(login, member, "BASIC").authType);
  }

  @Test
  void customPrincipalSurvivesARoundTrip() {
    Member member = new Member("ada", 7);
    assertEquals(member, userIn(strict, stored(strict, member), "old"));
  }

  @Test
  void wrappedPrincipalIsStoredWithoutThePassword() {
    Member member = new Member("ada", 7);
    Map<String, byte[]> fields = stored(strict, Principals.generic("ada", member, "user"));
    assertEquals(member, ((GenericPrincipal) userIn(strict, fields, "old")).getUserPrincipal());
    Assertions.assertFalse(
        new String(fields.get("q"), StandardCharsets.ISO_8859_1).contains(Principals.PASSWORD));
  }

  @Test
  void aPrincipalThatCannotBeWrittenKeepsItsNameAndRoles() {
    Logs logs = new Logs();
    Principal odd = Principals.generic("ada", new Member("ada", new Object()), "user");
    assertEquals(ada.toString(), userIn(strict, stored(strict, odd), "old").toString());
    assertEquals(1, logs.with("SM_TOMCAT_PRINCIPAL").size());
  }

  @Test
  void aPrincipalThatCannotBeReadKeepsItsNameAndRoles() {
    Map<String, byte[]> fields = stored(keyless, ada);
    fields.put("q", "junk".getBytes(StandardCharsets.UTF_8));
    assertEquals(ada.toString(), userIn(keyless, fields, "old").toString());
    assertEquals(1, warnings.unreadableValues());
    assertThrows(IOException.class, () -> keyless.readStrictly(fields, "old"));
  }

  @Test
  void logoutByAnOlderJarAlsoHidesTheSerializedPrincipal() {
    Map<String, byte[]> fields = stored(keyless, Principals.generic("ada", new Member("ada", 7)));
    fields.remove("p");
    assertNull(userIn(keyless, fields, "old"));
  }

  private static Map<String, byte[]> stored(LoginCodec codec, Principal user) {
    Map<String, byte[]> fields = new HashMap<>();
    codec.write(codec.update(Login.NONE, user, "FORM"), fields, LoginCodec.USER_FIELDS, "old");
    fields.values().removeIf(Objects::isNull);
    return fields;
  }

  private static Principal userIn(LoginCodec codec, Map<String, byte[]> fields, String key) {
    return codec.read(fields, LoginCodec.USER_FIELDS, key).principal;
  }
}
