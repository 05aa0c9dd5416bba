package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.InvalidClassException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** In each class, # is Integer in the first release and Long in the second. */
class GenericTypesTest {
  private static final String DECLARED = "static final long serialVersionUID = 1; ";

  private static final String SHARED =
      "import java.util.*; import java.io.*;"
          + "class Base implements Serializable { static List seven() { return new ArrayList(Arrays.asList(7)); } }"
          + "class Box<T> extends Base { List<T> all = seven(); }"
          + "interface Page<T> {} class Slice<K, T> extends Box<T> implements Page<T> {}"
          + "class Keys<K, T> extends Box<K> implements Page<T> {}"
          + "class Ring<T> extends Base { Ring<List<T>> next = (Ring) this; }"
          + "class Inner extends Base { List<#> ids = seven(); }"
          + "class Lazy extends AbstractList implements Serializable {"
          + "  public int size() { throw new AssertionError(); } public Object get(int at) { return 7; } }";

  /** The outcome, the superclass and the members. */
  private static final String[][] CASES = {
    {"hidden", "Base", "List<#> ids = seven();"},
    {"hidden", "Base", "Set<? extends #> ids = new TreeSet(seven());"},
    {"hidden", "Base", "List<#> ids = Collections.unmodifiableList(seven());"},
    {"hidden", "Base", "Map<#, String> ids = new HashMap(Collections.singletonMap(7, null));"},
    {"hidden", "Base", "Map<?, List<#>> ids = (Map) Collections.singletonMap(1, seven());"},
    {"hidden", "Base", "List<#>[] ids = new List[] {null, seven()};"},
    {"hidden", "Base", "List<#[]> ids = (List) Collections.singletonList(new Integer[0]);"},
    {"hidden", "Base", "List<?> any = seven(); List<#> same = (List) any;"},
    {"hidden", "Base", "List<#> ids = seven(); List<#> lazy = new Lazy();"},
    {"hidden", "Base", "Box<#> box = new Box<>();"},
    {"hidden", "Base", "Object inner = new Inner();"},
    {"hidden", "Base", "Page<#> page = new Slice<>();"},
    {"read", "Base", "Page<#> page = new Keys<>();"},
    {"hidden", "Box<#>", ""},
    {"hidden", "ArrayList<#>", "{ addAll(Base.seven()); }"},
    {"hidden", "Base", "List<String> alwaysWrong = seven();"},
    {"read", "Base", "List<#> ids = Arrays.asList(null, null);"},
    {"read", "Base", "List<Number> ids = seven(); List<? super #> more = seven();"},
    {"read", "Base", "List<#> ids = new Lazy();"},
    {"read", "Base", "List<#> ids = Collections.unmodifiableList(new Lazy());"},
    {"read", "Base", "Ring<#> ring = new Ring<>();"},
    {"read", "Base", DECLARED + "List<String> alwaysWrong = seven();"},
    {"reported", "Base", DECLARED + "List<#> ids = seven();"},
    {"reported", "Base", DECLARED + "List<String> alwaysWrong = seven(); List<#> ids = seven();"},
  };

  @TestFactory
  List<DynamicTest> changedGenericTypeIsCheckedAgainstTheStoredElements(@TempDir Path folder)
      throws Exception {
    Release first = compile(folder, "Integer");
    Release second = compile(folder, "Long");
    List<DynamicTest> tests = new ArrayList<>();
    for (String[] each : CASES) {
      byte[] bytes = first.store("Cases$C" + tests.size());
      String name = String.join(" ", each);
      tests.add(
          dynamicTest(name, () -> assertEquals(each[0], outcome(bytes, first, second), name)));
    }
    return tests;
  }

  @Test
  void suggestedFixWorksForAValueThatNeverMatchedItsGenericType(@TempDir Path folder)
      throws Exception {
    String source =
        SHARED.replace("#", "Integer")
            + "class Role extends Base { /*Role*/ }"
            + "public class Account extends Base { List<String> settings = seven(); Role role = new Role(); /*Account*/ }";
    Release first = new Release(folder, "Account", source);
    byte[] bytes = first.store("Account");
    String edited = source.replace("*/", "*/ public void added() {}");
    Matcher advice =
        Pattern.compile("`(.*?)` in (\\w+)")
            .matcher(new Release(folder, "Account", edited).read(bytes).unreadable.get("x").remedy);
    while (advice.find()) edited = edited.replace("/*" + advice.group(2) + "*/", advice.group(1));
    assertEquals("read", outcome(bytes, first, new Release(folder, "Account", edited)));
  }

  private static String outcome(byte[] bytes, Release first, Release second) throws Exception {
    boolean isReported = !second.read(bytes).regressionsSince(first.read(bytes)).isEmpty();
    try {
      second.decode(bytes);
      return isReported ? "reported" : "read";
    } catch (InvalidClassException error) {
      return isReported && error.getMessage().contains(" holds a ") ? "hidden" : error.toString();
    }
  }

  private static Release compile(Path folder, String element) throws Exception {
    StringBuilder source = new StringBuilder(SHARED + "public class Cases {");
    for (int at = 0; at < CASES.length; at++) {
      String template = "public static class C%d extends %s { %s void use(# id) {} }";
      source.append(String.format(template, at, CASES[at][1], CASES[at][2]));
    }
    return new Release(folder, "Cases", (source + "}").replace("#", element));
  }
}
