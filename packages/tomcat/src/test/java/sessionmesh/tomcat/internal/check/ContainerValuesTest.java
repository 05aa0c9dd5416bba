package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sessionmesh.tomcat.internal.evolution.ReadFailure;

/** As in a CDI bean, the last field of a Cart can be read only in a running container. */
class ContainerValuesTest {
  private static final String SOURCE =
      "import java.io.*;"
          + "public class Cart implements Serializable { Object item = new Item(); Object kind = Kind.NEW;"
          + "  Object service = new Service(); }"
          + "class Item implements Serializable { int count; } enum Kind { NEW }"
          + "class Service implements Serializable { Object readResolve() { throw new IllegalStateException(); } }";
  private static final String CHANGED = SOURCE.replace("int count;", "int count; String coupon;");

  @TempDir Path folder;

  @Test
  void deserializationFailureCommonToBothReleasesIsNotReported() throws Exception {
    assertEquals("", finding(SOURCE, SOURCE));
  }

  @Test
  void changedClassIsReportedDespiteAFailureCommonToBothReleases() throws Exception {
    assertEquals("Item has a new field \"coupon\"", finding(SOURCE, CHANGED));
    assertTrue(finding(SOURCE, SOURCE.replace("NEW", "FRESH")).startsWith("enum constant NEW"));
  }

  @Test
  void missingClassIsReportedDespiteALaterDeserializationFailure() throws Exception {
    assertEquals("the class Item is missing", finding(SOURCE, SOURCE.replace("Item", "Article")));
  }

  @Test
  void classProblemIsNotReportedIfTheDeployedReleaseHasOneToo() throws Exception {
    assertEquals("", finding(CHANGED, CHANGED));
    assertEquals("", finding(CHANGED, SOURCE.replace("Item", "Article")));
  }

  /** What the check holds against the next release, for a value that SOURCE has written. */
  private String finding(String deployed, String next) throws Exception {
    byte[] bytes = new Release(folder, "Cart", SOURCE).store("Cart");
    ReadResult before = new Release(folder, "Cart", deployed).read(bytes);
    ReadResult after = new Release(folder, "Cart", next).read(bytes);
    assertEquals(1, before.unreadable.size());
    Map<String, ReadFailure> worse = after.regressionsSince(before);
    return worse.isEmpty() ? "" : worse.get("x").reason;
  }
}
