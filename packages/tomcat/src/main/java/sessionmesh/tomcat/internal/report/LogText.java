package sessionmesh.tomcat.internal.report;

/** Escapes untrusted text, so that it cannot start a new line in the log. */
public final class LogText {
  private static final char LINE_SEPARATOR = 0x2028;
  private static final char PARAGRAPH_SEPARATOR = 0x2029;

  private LogText() {}

  /** Replaces line breaks and other control characters with Java escape sequences. */
  public static String oneLine(String text) {
    StringBuilder line = new StringBuilder(text.length());
    for (char each : text.toCharArray()) {
      if (each == '\n') line.append("\\n");
      else if (each == '\r') line.append("\\r");
      else if (isControl(each)) line.append(String.format("\\u%04x", (int) each));
      else line.append(each);
    }
    return line.toString();
  }

  private static boolean isControl(char each) {
    return Character.isISOControl(each) || each == LINE_SEPARATOR || each == PARAGRAPH_SEPARATOR;
  }
}
