package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.Objects;
import java.util.Properties;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import org.apache.catalina.Context;

/** Names a release from its files, so that one that fails to start has a name too. */
final class ReleaseName {
  private ReleaseName() {}

  /** Empty if nothing names it. */
  static String of(Context context, LoadedFiles origin) {
    if (!context.getWebappVersion().isEmpty() || origin == null) return context.getWebappVersion();
    String name = origin.name;
    // An embedded Tomcat that `java -jar` has started has its application in that jar.
    File program = new File(System.getProperty("java.class.path", ""));
    boolean isEmbedded = program.isFile() && !"bootstrap.jar".equals(program.getName());
    return name.isEmpty() && isEmbedded ? of(program) : name;
  }

  /** `base` is an archive or a directory. */
  static String of(File base) {
    try {
      if (base.isFile()) return ofArchive(base);
      try (InputStream in = Files.newInputStream(new File(base, JarFile.MANIFEST_NAME).toPath())) {
        return versionIn(new Manifest(in));
      }
    } catch (IOException | IllegalArgumentException missingOrDamaged) {
      return "";
    }
  }

  private static String ofArchive(File file) throws IOException {
    try (JarFile archive = new JarFile(file, false)) {
      String version = archive.getManifest() == null ? "" : versionIn(archive.getManifest());
      if (version.isEmpty()) version = mavenVersionIn(archive);
      if (version.isEmpty()) return checksumOf(archive);
      return version.endsWith("SNAPSHOT") ? version + "+" + checksumOf(archive) : version;
    }
  }

  private static String versionIn(Manifest manifest) {
    return Objects.toString(manifest.getMainAttributes().getValue("Implementation-Version"), "")
        .trim();
  }

  /** With overlays there are several, and none is known to be the application's own. */
  private static String mavenVersionIn(JarFile archive) throws IOException {
    JarEntry[] poms =
        archive.stream()
            .filter(each -> each.getName().matches("META-INF/maven/.*/pom\\.properties"))
            .toArray(JarEntry[]::new);
    if (poms.length != 1) return "";
    try (InputStream in = archive.getInputStream(poms[0])) {
      Properties pom = new Properties();
      pom.load(in);
      return pom.getProperty("version", "");
    }
  }

  /** The archive's index has a checksum of each file, so no file is read. */
  private static String checksumOf(JarFile archive) {
    CRC32 sum = new CRC32();
    archive.stream()
        .sorted(Comparator.comparing(JarEntry::getName))
        .forEach(
            each -> sum.update((each.getName() + each.getCrc()).getBytes(StandardCharsets.UTF_8)));
    return String.format("%08x", sum.getValue());
  }
}
