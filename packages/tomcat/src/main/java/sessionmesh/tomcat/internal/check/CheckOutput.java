package sessionmesh.tomcat.internal.check;

import java.io.PrintStream;
import java.io.UnsupportedEncodingException;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Writes the results of a release check for {@code tomcat check}, as lines of tab-separated fields:
 *
 * <pre>
 *   progress                        TRIED SESSIONS
 *   unreadable, alreadyUnreadable   SESSIONS ATTRIBUTE REASON REMEDY
 *   done                            AFFECTED
 *   failed                          REASON
 * </pre>
 */
public final class CheckOutput {
  private static final int FIELD_LENGTH_MAX = 2_000;

  private final PrintStream out;

  private CheckOutput(PrintStream out) {
    this.out = out;
  }

  /**
   * Reserves standard output for the results. Anything that the release's own code prints from now
   * on goes to standard error, which the command does not show.
   */
  public static CheckOutput reserveStandardOutput() throws UnsupportedEncodingException {
    CheckOutput output = new CheckOutput(new PrintStream(System.out, true, "UTF-8"));
    System.setOut(System.err);
    return output;
  }

  public void printFailure(String reason) {
    printLine("failed", reason);
  }

  void printLine(Object... fields) {
    out.println(
        Arrays.stream(fields).map(CheckOutput::printable).collect(Collectors.joining("\t")));
  }

  private static String printable(Object field) {
    String text = String.valueOf(field).replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    return text.substring(0, Math.min(text.length(), FIELD_LENGTH_MAX));
  }
}
