package sessionmesh.tomcat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import org.apache.catalina.LifecycleException;
import sessionmesh.tomcat.internal.report.Problem;

/** Reads a password or keys from a text file in UTF-8, or in UTF-16 with a byte order mark. */
final class SecretFile {
  private static final int BYTES_MAX = 65_536;

  private SecretFile() {}

  /**
   * Returns the file's lines that are not blank.
   *
   * @param option the name of the Manager's option, for error messages
   * @param base the directory at which a relative {@code path} starts
   * @throws LifecycleException if the file is unreadable, too large or empty
   */
  static List<String> readLines(String option, String path, File base) throws LifecycleException {
    File file = new File(path).isAbsolute() ? new File(path) : new File(base, path);
    if (file.length() > BYTES_MAX) throw invalidFile(option, "is too large");
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file.toPath());
    } catch (IOException | InvalidPathException error) {
      // Leave the path out of the message: the user may have put the secret itself into the option.
      throw invalidFile(option, "cannot be read (" + error.getClass().getSimpleName() + ")");
    }
    List<String> lines = new ArrayList<>();
    for (String line : decode(bytes).split("[\r\n]+")) {
      if (!line.trim().isEmpty()) lines.add(line);
    }
    if (lines.isEmpty()) throw invalidFile(option, "is empty");
    return lines;
  }

  static LifecycleException invalidFile(String option, String problem) {
    return new LifecycleException(Problem.SM_TOMCAT_SECRET_FILE.message(option, problem));
  }

  private static String decode(byte[] bytes) {
    int byteOrderMark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | bytes[1] & 0xff;
    if (byteOrderMark == 0xfeff || byteOrderMark == 0xfffe)
      return new String(bytes, StandardCharsets.UTF_16);
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }
}
