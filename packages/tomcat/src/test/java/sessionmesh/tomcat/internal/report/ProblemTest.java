package sessionmesh.tomcat.internal.report;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ProblemTest {
  @Test
  void argumentsCannotInjectControlCharactersIntoAnyMessage() {
    Object[] values = new Object[10];
    Arrays.fill(values, new IOException("a\r\nSEVERE\u0085\u2028\u2029\u001b[2K"));
    for (Problem each : Problem.values()) {
      assertTrue(each.message(values).matches("[^\\p{Cc}\\p{Zl}\\p{Zp}]*"), each.name());
    }
  }

  @Test
  void attributeNameIsEscapedButOtherwisePrintedLiterally() {
    String message = Problem.SM_TOMCAT_NOT_SERIALIZABLE.message("größe\n%s {reason} $1", null);
    assertTrue(message.contains("\"größe\\n%s {reason} $1\": null"), message);
  }
}
