package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.InvalidClassException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import sessionmesh.tomcat.internal.evolution.Tolerance;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.ClassAllowList;

/** In each class, # is Integer in the first release and Long in the second. */
class GenericTypesTest {
  private static final List<String> KEYS = Collections.singletonList("a key of sixteen letters");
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
  List<DynamicTest> aChangedGenericTypeIsJudgedByTheElements(@TempDir Path folder)
      throws Exception {
    ClassLoader first = compile(folder, "Integer");
    ClassLoader second = compile(folder, "Long");
    List<DynamicTest> tests = new ArrayList<>();
    for (String[] each : CASES) {
      Object value = first.loadClass("Cases$C" + tests.size()).getConstructor().newInstance();
      String name = String.join(" ", each);
      tests.add(
          dynamicTest(name, () -> assertEquals(each[0], outcome(value, first, second), name)));
    }
    return tests;
  }

  private static String outcome(Object value, ClassLoader first, ClassLoader second)
      throws Exception {
    byte[] bytes = codecOf(first).sign("a:x", codecOf(first).encode(value));
    boolean isReported = !read(bytes, second).worseThan(read(bytes, first)).isEmpty();
    try {
      codecOf(second).decode("a:x", bytes);
      return isReported ? "reported" : "read";
    } catch (InvalidClassException error) {
      return isReported && error.getMessage().contains(" holds a ") ? "hidden" : error.toString();
    }
  }

  private static Reading read(byte[] bytes, ClassLoader release) {
    Map<String, byte[]> fields = Collections.singletonMap("a:x", bytes);
    return new ReleaseReader("", "shop", codecOf(release), KEYS, false).read("id", fields);
  }

  private static AttributeCodec codecOf(ClassLoader release) {
    return new AttributeCodec(
        new ClassAllowList("*", false), KEYS, "shop", release, new Tolerance(true));
  }

  private static ClassLoader compile(Path parent, String element) throws Exception {
    StringBuilder source = new StringBuilder(SHARED + "public class Cases {");
    for (int at = 0; at < CASES.length; at++) {
      String template = "public static class C%d extends %s { %s void use(# id) {} }";
      source.append(String.format(template, at, CASES[at][1], CASES[at][2]));
    }
    Path folder = Files.createDirectory(parent.resolve(element));
    Path file = folder.resolve("Cases.java");
    Files.write(file, Collections.singleton((source + "}").replace("#", element)));
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, file.toString()));
    return new URLClassLoader(new URL[] {folder.toUri().toURL()});
  }
}
