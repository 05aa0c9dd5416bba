package sessionmesh.tomcat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.catalina.LifecycleException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagerOptionsTest {
  private final MeshManager manager = new MeshManager();

  @Test
  void explicitAttributesTakesAStarOrAnExpressionForWholeNames() throws Exception {
    manager.setExplicitAttributes("*");
    manager.checkOptions();
    assertTrue(manager.isExplicit("anything"));
    manager.setExplicitAttributes("rows|report.*");
    manager.checkOptions();
    assertTrue(manager.isExplicit("report7"));
    assertFalse(manager.isExplicit("arrows"));
  }

  @Test
  void aBrokenExpressionStopsTheStart() {
    manager.setExplicitAttributes("rows(");
    Exception error = assertThrows(LifecycleException.class, manager::checkOptions);
    assertTrue(error.getMessage().contains("SM_TOMCAT_PATTERN"));
  }

  @Test
  void aSecretFileIsReadWhicheverEditorSavedIt(@TempDir Path folder) throws Exception {
    for (String charset : Arrays.asList("UTF-8", "UTF-16LE", "UTF-16BE")) {
      Files.write(folder.resolve("key"), "\ufeffone\r\n\r\ntwo\r\n".getBytes(charset));
      assertEquals(
          Arrays.asList("one", "two"), SecretFile.lines("keyFile", "key", folder.toFile()));
    }
  }
}
