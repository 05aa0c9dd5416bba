package sessionmesh.tomcat.internal.release;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Collections;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.catalina.core.StandardContext;

/** Describes the directory and the WAR that an application was started from. Immutable. */
final class LoadedFiles {
  /** Tomcat sets this file's modification time to that of the WAR that it has unpacked. */
  private static final String WAR_TRACKER = "META-INF/war-tracker";

  /** The directory or the archive that the application runs from. */
  final File base;

  /**
   * The application's WAR, or null. An unpacked directory may hold another release than this WAR.
   */
  final File war;

  /** The WAR's size and modification time, or empty if the application was not loaded from it. */
  final String warStamp;

  /** The name of the release, from {@link ReleaseName}, or empty if it has none. */
  final String releaseName;

  /** The CRC-32 of the WAR, or empty like {@link #warStamp}. Two builds can have one name. */
  final String checksum;

  LoadedFiles(File base, File war) {
    this.base = base;
    this.war = war;
    boolean isLoadedFromWar = war != null && (!base.isDirectory() || isUnpacked(war, base));
    warStamp = isLoadedFromWar ? war.length() + "-" + war.lastModified() / 1_000 : "";
    releaseName = ReleaseName.of(isLoadedFromWar ? war : base);
    checksum = isLoadedFromWar ? checksumText(war) : "";
  }

  private static String checksumText(File war) {
    try {
      return Long.toHexString(checksumOf(war));
    } catch (IOException unreadable) {
      return "";
    }
  }

  /** Null if the application has no files, as in some embedded Tomcats. */
  static LoadedFiles of(Context context) {
    if (context.getDocBase() == null || !(context instanceof StandardContext)) return null;
    StandardContext standard = (StandardContext) context;
    String original = standard.getOriginalDocBase();
    File base = fileOf(context, context.getDocBase());
    // With antiResourceLocking, the docBase is a temporary copy, so use the original in the
    // appBase.
    if (standard.getAntiResourceLocking()) base = fileOf(context, context.getBaseName());
    File source = original == null ? base : fileOf(context, original);
    File war =
        Stream.of(base, source, new File(source + ".war"))
            .filter(File::isFile)
            .findFirst()
            .orElse(null);
    return new LoadedFiles(base, war);
  }

  private static File fileOf(Context context, String path) {
    File file = new File(path);
    return file.isAbsolute() ? file : new File(((Host) context.getParent()).getAppBaseFile(), path);
  }

  private static boolean isUnpacked(File war, File directory) {
    File tracker = new File(directory, WAR_TRACKER);
    if (tracker.exists() && tracker.lastModified() == war.lastModified()) return true;
    try (ZipFile archive = new ZipFile(war)) {
      for (ZipEntry each : Collections.list(archive.entries())) {
        if (each.isDirectory()) continue;
        File file = new File(directory, each.getName());
        if (!file.isFile() || checksumOf(file) != each.getCrc()) return false;
      }
      return true;
    } catch (IOException | IllegalArgumentException unreadable) {
      return false;
    }
  }

  private static long checksumOf(File file) throws IOException {
    CRC32 sum = new CRC32();
    byte[] buffer = new byte[8_192];
    try (InputStream in = Files.newInputStream(file.toPath())) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer))
        sum.update(buffer, 0, count);
    }
    return sum.getValue();
  }
}
