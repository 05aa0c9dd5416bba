package sessionmesh.tomcat.internal.container;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.catalina.Context;
import org.apache.catalina.Host;
import org.apache.juli.logging.Log;
import org.apache.juli.logging.LogFactory;

/**
 * Lists an application's own classes and pages. Libraries and static files are left out, because
 * different applications share them, and releases exchange them.
 */
final class OwnFiles {
  private static final Log LOG = LogFactory.getLog(OwnFiles.class);

  /** `tomcat install` selects the same files, in own-files.ts. */
  private static final Pattern OWN =
      Pattern.compile("WEB-INF/classes/.*\\.class|.*\\.(jsp[xf]?|xhtml)");

  /** A directory of uploads must not delay the start. */
  private static final int ENTRIES_MAX = 100_000;

  private OwnFiles() {}

  /** Returns the names without their folders, or none if they cannot all be listed. */
  static List<String> of(Context context) {
    if (context.getDocBase() == null) return Collections.emptyList();
    Path appBase = ((Host) context.getParent()).getAppBaseFile().toPath();
    try {
      Path base = appBase.resolve(context.getDocBase()).toRealPath();
      if (Files.isDirectory(base)) {
        try (Stream<Path> all = Files.walk(base)) {
          return select(
              all.map(each -> base.relativize(each).toString().replace(File.separatorChar, '/')));
        }
      }
      try (ZipFile war = new ZipFile(base.toFile())) {
        return select(war.stream().map(ZipEntry::getName));
      }
    } catch (IOException | UncheckedIOException | IllegalArgumentException error) {
      LOG.debug("[session-mesh] only its display-name tells the application from others", error);
      return Collections.emptyList();
    }
  }

  private static List<String> select(Stream<String> paths) {
    List<String> all = paths.limit(ENTRIES_MAX).collect(Collectors.toList());
    if (all.size() == ENTRIES_MAX) return Collections.emptyList();
    return all.stream()
        .filter(path -> OWN.matcher(path).matches())
        .map(path -> path.substring(path.lastIndexOf('/') + 1))
        .collect(Collectors.toList());
  }
}
