package sessionmesh.kit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Ends what a test has started, the last first. Name it in {@code @ExtendWith}. */
public final class Cleanup implements AfterEachCallback {
  private static final Deque<AutoCloseable> OPEN = new ConcurrentLinkedDeque<>();

  public static <T extends AutoCloseable> T whenOver(T thing) {
    OPEN.push(thing);
    return thing;
  }

  public static Path directory() throws IOException {
    Path directory = Files.createTempDirectory("session-mesh-");
    whenOver(() -> delete(directory));
    return directory;
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    Exception first = null;
    while (!OPEN.isEmpty()) {
      try {
        OPEN.pop().close();
      } catch (Exception error) {
        if (first == null) first = error;
      }
    }
    if (first != null) throw first;
  }
}
