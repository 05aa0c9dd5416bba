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

/** Derives a release's name from its files, so that a release that fails to start has one too. */
final class ReleaseName {
  private ReleaseName() {}

  /** Returns the context's version, or else a name from its files, or else an empty string. */
  static String of(Context context, LoadedFiles loadedFiles) {
    if (!context.getWebappVersion().isEmpty() || loadedFiles == null)
      return context.getWebappVersion();
    String name = loadedFiles.releaseName;
    // An embedded Tomcat that was started with java -jar has its application in that jar.
    File classPath = new File(System.getProperty("java.class.path", ""));
    boolean isEmbedded = classPath.isFile() && !"bootstrap.jar".equals(classPath.getName());
    return name.isEmpty() && isEmbedded ? of(classPath) : name;
  }

  /**
   * Returns the version of an archive or a directory. Without a version, it returns a checksum for
   * an archive, and an empty string for a directory.
   */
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

  /**
   * Returns the version in the archive's pom.properties. It returns an empty string if there are
   * several, as with WAR overlays, because the application's own cannot be identified.
   */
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

  /** Combines the checksums in the archive's index, so that no entry has to be read. */
  private static String checksumOf(JarFile archive) {
    CRC32 sum = new CRC32();
    archive.stream()
        .sorted(Comparator.comparing(JarEntry::getName))
        .forEach(
            each -> sum.update((each.getName() + each.getCrc()).getBytes(StandardCharsets.UTF_8)));
    return String.format("%08x", sum.getValue());
  }
}
