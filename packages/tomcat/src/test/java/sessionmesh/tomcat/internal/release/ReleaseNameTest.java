package sessionmesh.tomcat.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleaseNameTest {
  private static final String POM = "META-INF/maven/com.example/shop/pom.properties";

  @TempDir Path webapps;

  private String nameOfWarWith(String file, String text) throws IOException {
    try (ZipOutputStream war =
        new ZipOutputStream(Files.newOutputStream(webapps.resolve("shop.war")))) {
      war.putNextEntry(new ZipEntry(file));
      war.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return ReleaseName.of(webapps.resolve("shop.war").toFile());
  }

  @Test
  void releaseNameIsTheManifestOrMavenVersion() throws IOException {
    assertEquals("2.1", nameOfWarWith("META-INF/MANIFEST.MF", "Implementation-Version: 2.1\r\n"));
    assertEquals("2.2", nameOfWarWith(POM, "version=2.2"));
    assertTrue(nameOfWarWith(POM, "version=3-SNAPSHOT").matches("3-SNAPSHOT\\+[0-9a-f]{8}"));
  }

  @Test
  void releaseNameOfAWarWithoutAVersionDependsOnItsContents() throws IOException {
    String first = nameOfWarWith("index.jsp", "one");
    assertNotEquals(first, nameOfWarWith("index.jsp", "two"));
    assertEquals(first, nameOfWarWith("index.jsp", "one"));
  }

  @Test
  void unpackedFolderGetsItsWarsReleaseNameOnlyIfTheirContentsMatch() throws IOException {
    Path folder = Files.createDirectory(webapps.resolve("shop"));
    Files.write(folder.resolve("index.jsp"), "one".getBytes(StandardCharsets.UTF_8));
    Path war = webapps.resolve("shop.war");
    assertEquals(
        nameOfWarWith("index.jsp", "one"),
        new LoadedFiles(folder.toFile(), war.toFile()).releaseName);
    nameOfWarWith("index.jsp", "two");
    assertEquals("", new LoadedFiles(folder.toFile(), war.toFile()).releaseName);
    assertEquals("", new LoadedFiles(folder.toFile(), war.toFile()).warStamp);
  }

  @Test
  void truncatedWarHasAnEmptyReleaseName() throws IOException {
    Path war = Files.write(webapps.resolve("cut.war"), new byte[] {'P', 'K'});
    assertEquals("", ReleaseName.of(war.toFile()));
  }
}
