package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sessionmesh.tomcat.internal.evolution.ReadFailure;
import sessionmesh.tomcat.internal.value.AttributeCodec;

/** Which changes of a class hide its values, and what the developer is told. */
class ClassChangeTest {
  private static final String SHARED =
      "import java.io.*; class Base implements Serializable { String a; String b; int c; } class Other implements Serializable {}";

  /** One pair of releases has all these classes, because each run of the compiler is slow. */
  private static final List<Row> ROWS =
      List.of(
          new Row("{ int n; }", "{ int n; public void run() {} }", "", ""),
          new Row(
              "extends Base { Base part = new Base(); }",
              "extends Base { Base part; public void run() {} }",
              "",
              ""),
          new Row(
              "extends Base {}",
              "extends Other { public void run() {} }",
              "has the superclasses [Other] instead of [Base]",
              "the fields of a new superclass are null"),
          new Row(
              "{ int n; }",
              "{ int n; boolean b; }",
              "has a new field \"b\"",
              "; then \"b\" is false in these sessions"),
          new Row("{ int n; }", "{}", "has lost the field \"n\"", "the value of \"n\" is dropped"),
          new Row(
              "{ int n; }",
              "{ String n; }",
              "from int to java.lang.String",
              "Keep the field's type"),
          new Row(
              "{ NUMBER int n; }",
              "{ NUMBER long n; }",
              "from int to long",
              "Keep the field's type"),
          new Row(
              "{ NUMBER Object n = 1; }",
              "{ NUMBER String n; }",
              "cannot assign",
              "Keep the field's type"),
          new Row("{ int n; }", "{ int n; String s; }", "has a new field \"s\"", "\"s\" is null"),
          new Row("{}", "{ NUMBER }", "declares serialVersionUID 1", "Declare `private"),
          new Row(
              "{ NUMBER }",
              "{}",
              "the other version declares a serialVersionUID",
              "serialVersionUID = 1L"),
          new Row("{}", "{ transient int n; }", "its transient field \"n\"", "Declare"),
          new Row(
              "{}",
              "{ Object writeReplace() { return this; } }",
              "its own way of writing",
              "Declare"),
          new Row(
              "{ Object o = new Other() {}; }",
              "{ Object o = new Other() { public void run() {} }; }",
              "it is anonymous",
              "Declare"),
          new Row(
              "{ NUMBER }",
              "{ NUMBER static int n = Integer.parseInt(\"x\"); }",
              "Error",
              "static initializers"),
          new Row(
              "{ NUMBER }",
              "{ NUMBER Object readResolve() { throw new IllegalStateException(); } }",
              "readResolve throws java.lang.IllegalStateException",
              "Make that code accept"));

  private static Release old;
  private static Release next;

  /** Two versions of a class, and a part of each text. Both are empty if the value is read. */
  private record Row(String before, String after, String reason, String remedy) {}

  @BeforeAll
  static void compile(@TempDir Path folder) throws IOException {
    old = new Release(folder, "Shop", sourceOf(Row::before));
    next = new Release(folder, "Shop", sourceOf(Row::after));
  }

  private static String sourceOf(Function<Row, String> version) {
    StringBuilder source = new StringBuilder(SHARED + "public class Shop {");
    for (Row each : ROWS) {
      String body = version.apply(each).replaceFirst("\\{", "implements Serializable {");
      source.append("public static class C").append(ROWS.indexOf(each)).append(' ');
      source.append(body.replace("NUMBER", "static final long serialVersionUID = 1;"));
    }
    return source
        + "public static class Both implements Serializable { Object a = new Base(); Object b = new C1(); } }";
  }

  static List<Row> rows() {
    return ROWS;
  }

  @ParameterizedTest
  @MethodSource("rows")
  void valueIsDeserializedOnlyAfterACompatibleClassChange(Row row) throws Exception {
    ReadFailure why = next.read(old.store("Shop$C" + ROWS.indexOf(row))).unreadable.get("x");
    assertEquals(row.reason.isEmpty(), why == null);
    if (why == null) return;
    assertTrue(why.reason.contains(row.reason), why.reason);
    Assertions.assertFalse(why.reason.contains(", and has"), why.reason);
    assertTrue(why.remedy.contains(row.remedy), why.remedy);
  }

  @Test
  void matchingSerialVersionUidIsAcceptedAfterAMismatchWasRejected(@TempDir Path folder)
      throws Exception {
    String source =
        "public class Cart implements java.io.Serializable { static final long serialVersionUID = %d; %s n; }";
    byte[] refused = new Release(folder, "Cart", source.formatted(1, "String")).store("Cart");
    byte[] fitting = new Release(folder, "Cart", source.formatted(2, "String")).store("Cart");
    AttributeCodec codec = new Release(folder, "Cart", source.formatted(2, "Object")).codec();
    assertThrows(IOException.class, () -> codec.decode("a:x", refused));
    assertNotNull(codec.decode("a:x", fitting));
  }

  @Test
  void resolvesASuperclassDescriptorThatAppearedEarlierInTheStream() throws Exception {
    assertEquals(Map.of(), next.read(old.store("Shop$Both")).unreadable);
  }
}
