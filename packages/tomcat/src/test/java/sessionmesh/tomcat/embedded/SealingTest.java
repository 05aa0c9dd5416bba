package sessionmesh.tomcat.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Cleanup;
import sessionmesh.kit.Logs;
import sessionmesh.kit.Pair;
import sessionmesh.kit.Patience;
import sessionmesh.tomcat.MeshManager;

/** What a program with access to the sidecar can read and grant, and what keys change. */
@ExtendWith(Cleanup.class)
class SealingTest {
  private static final String KEY = "the key of this year";
  private static final String NEXT_KEY = "the key of next year";

  private final Site site = new Site();
  private final Browser user = new Browser();
  private final String name = UUID.randomUUID().toString();

  private Server start(boolean isSealed, String... keys) throws Exception {
    Path file = Files.write(Cleanup.directory().resolve("key"), List.of(keys));
    return site.start(
        manager -> {
          manager.setSealed(isSealed);
          if (keys.length > 0) manager.setKeyFile(file.toString());
        });
  }

  @Test
  void valuesAreEncryptedInTheSidecarAndReadableByAnyTomcatWithTheKey() throws Exception {
    Server sealed = start(true, KEY);
    sealed.set(user, "x", "a secret");
    String stored = sealed.sidecar.ask("HGETALL", site.keyOf(user)).toString();
    assertTrue(stored.contains("a:x"), stored);
    assertFalse(stored.contains("a secret"), stored);
    assertEquals("a secret", start(false, NEXT_KEY, KEY).get(user, "x"));
  }

  @Test
  void tomcatWithTheWrongKeyNeitherReadsNorDestroysSessionData() throws Exception {
    Server sealed = start(true, KEY);
    Browser ada = sealed.logIn("ada");
    sealed.set(ada, "x", 1);
    Server stranger = start(true, NEXT_KEY);
    assertEquals("nobody null", stranger.who(ada) + " " + stranger.get(ada, "x"));
    stranger.set(ada, "y", 2);
    assertEquals("ada 1", sealed.who(ada) + " " + sealed.get(ada, "x"));
  }

  @Test
  void aLoginWithoutASignatureIsRefusedOnlyBySealedAndPrivilegedApplications() throws Exception {
    Browser ada = start(false).logIn("ada");
    assertEquals("ada", start(false, KEY).who(ada));
    assertEquals("nobody", start(true, KEY).who(ada));

    Server privileged = site.prepare(manager -> {});
    privileged.add("").setPrivileged(true);
    assertEquals("nobody", privileged.start().who(ada));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignedLoginWhoseUserWasChangedInTheSidecarIsRefused(boolean isSealed) throws Exception {
    Browser ada = start(isSealed, KEY).logIn("ada");
    Server other = start(isSealed, KEY);
    assertEquals("ada", other.who(ada));
    other.sidecar.ask("HSET", site.keyOf(ada), "p", "FORM\0bob\0user");
    assertEquals("nobody", other.who(ada));
  }

  @Test
  void loginAndValueCopiedIntoAnotherSessionAreRejected() throws Exception {
    Server server = start(true, KEY);
    Browser ada = server.logIn("ada");
    server.set(ada, "x", 1);
    server.set(user, "y", 2);
    for (String field : List.of("p", "g", "a:x")) {
      String value = (String) server.sidecar.ask("HGET", site.keyOf(ada), field);
      server.sidecar.ask("HSET", site.keyOf(user), field, value);
    }
    assertEquals("nobody null", server.who(user) + " " + server.get(user, "x"));
  }

  @Test
  void aFormLoginCanChangeTomcatsAtEachStepAndStoresNoPassword() throws Exception {
    Server one = start(true, KEY);
    Server two = start(true, KEY);
    assertEquals("log in, please", user.get(one.url("/secure")).text());
    user.post(two.url("/j_security_check"), "j_username=ada&j_password=" + Server.PASSWORD);
    assertEquals("ok", user.get(one.url("/secure")).toString());
    assertEquals("ada", two.who(user));
    assertFalse(two.sidecar.ask("HGETALL", site.keyOf(user)).toString().contains(Server.PASSWORD));
  }

  @Test
  void sealedApplicationFailsToStartWithAMissingOrShortKey() throws Exception {
    Logs logs = new Logs();
    assertFalse(start(true).context("").getState().isAvailable());
    logs.await("SM_TOMCAT_SEALED_NO_KEY");
    for (String key : List.of("short", "# only a comment, but a long one")) {
      assertFalse(start(true, key).context("").getState().isAvailable());
    }
    logs.await("needs keys of at least 16 characters");
  }

  @Test
  void wildcardAllowListWithoutAKeyLogsAnError() throws Exception {
    Logs logs = new Logs();
    new Site().start(manager -> manager.setAllow("*"));
    assertEquals(1, logs.with("SM_TOMCAT_NO_KEY").size());
  }

  @Test
  void keyAloneEncryptsAndLogsNobodyOutInAnUpgradeOrItsRollback() throws Exception {
    Server byDefault = startNamed(this::setKey);
    Server unsealed =
        startNamed(
            manager -> {
              setKey(manager);
              manager.setSealed(false);
            });
    Browser ada = unsealed.logIn("ada");
    unsealed.set(ada, "x", "an old secret");
    byDefault.set(ada, "y", "a new secret");

    String stored = storedOf(byDefault, ada);
    assertTrue(stored.contains("an old secret"), stored);
    assertFalse(stored.contains("a new secret"), stored);
    // Only now, because a Tomcat without the key suspends the encryption.
    Browser unsigned = startNamed(manager -> {}).logIn("bob");
    for (Server each : List.of(byDefault, unsealed)) {
      assertEquals("ada bob", each.who(ada) + " " + each.who(unsigned));
      assertEquals("an old secret, a new secret", each.get(ada, "x") + ", " + each.get(ada, "y"));
    }
  }

  @Test
  void keyThatARollingRestartAddsEncryptsOnlyOnceEveryTomcatHasIt() throws Exception {
    Logs logs = new Logs();
    Server keyless = startNamed(manager -> {});
    Patience.until(
        "it has reported that it has no key",
        () -> "0".equals(String.valueOf(keyless.sidecar.poll("MESH.HASKEY", name, "00000000"))));
    Server keyed = startNamed(this::setKey);
    Browser ada = keyed.logIn("ada");
    keyed.set(ada, "x", "a secret");
    assertEquals("ada a secret", keyless.who(ada) + " " + keyless.get(ada, "x"));
    logs.await("SM_TOMCAT_KEY_NOT_SHARED");

    keyless.context("").stop();
    Patience.until(
        "it encrypts",
        () -> {
          keyed.set(ada, "x", "a secret " + UUID.randomUUID());
          return !storedOf(keyed, ada).contains("a secret");
        });
  }

  @Test
  void silentPeerDoesNotCountAsHavingTheKey() throws Exception {
    Pair pair = new Pair();
    Server keyless = startNamed(manager -> manager.setPort(pair.far.port));
    pair.cut();
    assertNull(pair.near.ask("MESH.HASKEY", name, "00000000"));
    Logs logs = new Logs();
    Server keyed =
        startNamed(
            ((Consumer<MeshManager>) this::setKey)
                .andThen(manager -> manager.setPort(pair.near.port)));
    pair.heal();
    logs.await("SM_TOMCAT_KEY_NOT_SHARED");
    Browser ada = new Browser();
    keyed.set(ada, "x", "a secret");
    assertEquals("a secret", keyless.get(ada, "x"));
  }

  /** The Tomcats of other tests have other keys, so this application needs a name of its own. */
  private Server startNamed(Consumer<MeshManager> options) throws Exception {
    return site.start(options.andThen(manager -> manager.setApplication(name)));
  }

  private void setKey(MeshManager manager) {
    try {
      manager.setKeyFile(Files.writeString(Cleanup.directory().resolve("key"), KEY).toString());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private String storedOf(Server server, Browser browser) throws Exception {
    String key = site.keyOf(browser).replace(":/:", ":" + name + ":");
    return server.sidecar.ask("HGETALL", key).toString();
  }
}
