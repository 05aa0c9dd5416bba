package sessionmesh.tomcat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.core.StandardContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class ManagerOptionsTest {
  private final MeshManager manager = new MeshManager();

  @Test
  void explicitAttributesAcceptsAWildcardOrARegexThatMatchesWholeNames() throws Exception {
    manager.setExplicitAttributes("*");
    manager.checkOptions();
    assertTrue(manager.isExplicit("anything"));
    manager.setExplicitAttributes("rows|report.*");
    manager.checkOptions();
    assertTrue(manager.isExplicit("report7"));
    assertFalse(manager.isExplicit("arrows"));
  }

  @Test
  void invalidRegexFailsStartup() {
    manager.setExplicitAttributes("rows(");
    Exception error = assertThrows(LifecycleException.class, manager::checkOptions);
    assertTrue(error.getMessage().contains("SM_TOMCAT_PATTERN"));
  }

  @Test
  void secretFileIsReadAsUtf8OrUtf16WithBomAndCrlf(@TempDir Path folder) throws Exception {
    for (String charset : Arrays.asList("UTF-8", "UTF-16LE", "UTF-16BE")) {
      Files.write(folder.resolve("key"), "\ufeffone\r\n\r\ntwo\r\n".getBytes(charset));
      assertEquals(
          Arrays.asList("one", "two"), SecretFile.readLines("keyFile", "key", folder.toFile()));
    }
  }

  @Test
  void emptyOversizedOrMalformedSecretFileIsRejected(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("secret");
    manager.setContext(new StandardContext());
    manager.setKeyFile(file.toString());
    manager.setPasswordFile(file.toString());
    Files.writeString(file, " # a comment that is long enough\n a key of sixteen letters \n");
    assertEquals(List.of("a key of sixteen letters"), manager.readKeys());
    assertRefused("more than one line", manager::readPassword);
    Files.writeString(file, "short");
    assertEquals("short", manager.readPassword());
    assertRefused("at least 16 characters", manager::readKeys);
    Files.writeString(file, " \n");
    assertRefused("is empty", manager::readPassword);
    Files.writeString(file, "x".repeat(70_000));
    assertRefused("is too large", manager::readKeys);
    manager.setPassword("another");
    assertRefused("SM_TOMCAT_PASSWORD_TWICE", manager::readPassword);
  }

  @Test
  void unknownOptionValueOrSealingWithoutAKeyFailsStartup() {
    manager.setSealed(true);
    assertRefused("SM_TOMCAT_SEALED_NO_KEY", manager::checkOptions);
    manager.setUnserializable("ignore");
    assertRefused("ignore", manager::checkOptions);
    manager.setOnError("never");
    assertRefused("never", manager::checkOptions);
  }

  private static void assertRefused(String text, Executable call) {
    String message = assertThrows(LifecycleException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }
}
