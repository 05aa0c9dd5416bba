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
  private static final Deque<Runnable> FIRST = new ConcurrentLinkedDeque<>();

  /** For what frees a thread, which the rest may have to wait for. */
  static void first(Runnable release) {
    FIRST.push(release);
  }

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
    Browser.Page unread = Browser.UNREAD_ERRORS.peek();
    while (!FIRST.isEmpty()) FIRST.pop().run();
    Exception failure = null;
    while (!OPEN.isEmpty()) {
      try {
        OPEN.pop().close();
      } catch (Exception error) {
        if (failure == null) failure = error;
      }
    }
    Browser.UNREAD_ERRORS.clear();
    if (unread != null) throw new AssertionError("A request failed unnoticed: " + unread, failure);
    if (failure != null) throw failure;
  }
}
