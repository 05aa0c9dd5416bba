package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of an object with a finalizer can delete what the original owns, as an upload's file. */
class FinalizerTest {
  private static final String OWN = "protected void finalize() {}";

  private Path folder;
  private Path file;

  /** The type of the field in which an Upload names its file. */
  private String pathType = "File";

  @BeforeEach
  void upload(@TempDir Path temporary) throws IOException {
    folder = temporary;
    file = Files.createFile(folder.resolve("upload"));
  }

  /** Reading an Upload deletes the file. `ofBase`, `ofUpload` and `ofForm` are further members. */
  private Release release(String ofBase, String ofUpload, String ofForm) throws IOException {
    return new Release(
        folder,
        "Form",
        """
        import java.io.*;
        import java.util.*;
        class Base { %s }
        class Upload extends Base implements Serializable {
          %s
          Object path = new %s("%s");
          private void readObject(ObjectInputStream in) throws Exception {
            in.defaultReadObject();
            new File(path.toString()).delete();
          }
        }
        class Note implements Serializable { %s }
        public class Form implements Serializable {
          List<Object> parts = new ArrayList<>(List.of(new int[1], new Upload(), new Note()));
        }
        """
            .formatted(ofBase, ofUpload, pathType, file, ofForm));
  }

  private Object form(Release release) throws Exception {
    return release.create("Form");
  }

  @ParameterizedTest
  @CsvSource({"false, File", "true, File", "false, String"})
  void aSaveMakesNoCopyOfIt(boolean isInherited, String type) throws Exception {
    pathType = type;
    Release release = release(isInherited ? OWN : "", isInherited ? "" : OWN, "");
    release.codec().snapshot(form(release), null, false);
    release.codec().snapshot(form(release), null, true);
    assertTrue(Files.exists(file));
  }

  @Test
  void aSaveStillReadsBackAValueWithoutOne() throws Exception {
    Release release = release("", "", "");
    release.codec().snapshot(new Object[] {TimeUnit.DAYS, form(release)}, null, false);
    assertTrue(Files.notExists(file));
  }

  @Test
  void aSaveStillRefusesAValueBeyondTheLimits() throws Exception {
    Release release = release("", OWN, "");
    FutureTask<String> deep =
        new FutureTask<>(
            () -> {
              release.codec().snapshot(new Object[] {form(release), nested(990)}, null, false);
              Object[] value = {form(release), nested(1_001)};
              return assertThrows(
                      IOException.class, () -> release.codec().snapshot(value, null, false))
                  .getMessage();
            });
    new Thread(null, deep, "deep", 64 << 20).start();
    assertEquals("it has more than 1000 levels", deep.get());
    assertTrue(Files.exists(file));
  }

  @Test
  void theCheckOfAReleaseMakesNoCopyOfIt() throws Exception {
    Release release = release("", OWN, "");
    byte[] stored = release.store("Form");
    assertEquals(Set.of(), release.read(stored).hidden.keySet());
    Release harmless = release("", OWN + " public void added() {}", "");
    assertEquals(Set.of(), harmless.read(stored).hidden.keySet());
    assertTrue(Files.exists(file));
    release.decode(stored);
    assertTrue(Files.notExists(file));
  }

  @Test
  void theCheckStillFindsAChangeOfItsClassOrOfOneBehindIt() throws Exception {
    String number = "private static final long serialVersionUID = ";
    byte[] stored = release("", OWN + number + "1;", number + "1;").store("Form");
    for (Release next :
        Set.of(
            release("", OWN + number + "2;", number + "1;"),
            release("", OWN + number + "1;", number + "2;"))) {
      assertEquals(Set.of("x"), next.read(stored).hidden.keySet());
    }
    assertTrue(Files.exists(file));
  }

  /** A small upload names only its folder, and a cart may hold the path of a page. */
  @ParameterizedTest
  @ValueSource(strings = {"null", "new File(\".\")", "\"/shop/cart\""})
  void aSaveRepeatsATornWriteOfAValueThatNamesNoFile(String other) throws Exception {
    Release release =
        cart(
            """
            Object other = %s;
            Map<Integer, Object> items = new HashMap<>(Map.of(1, new Item(), 2, "pear"));
            class Item implements Serializable {
              // As another thread does, after the map has written its size.
              private void writeObject(ObjectOutputStream out) throws IOException {
                items.remove(2);
                out.defaultWriteObject();
              }
            }
            public String toString() { return items.keySet().toString(); }
            """
                .formatted(other));
    byte[] bytes = release.codec().snapshot(release.create("Cart"), null, false);
    assertEquals("[1]", release.decode(release.codec().sign("a:x", bytes)).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "long count; enum Size { S } Size size;",
        "int count; enum Size { M } Size size;",
        "int count; enum Size { S } String size;"
      })
  void theCheckReadsAllOfAValueThatNamesNoFile(String next) throws Exception {
    byte[] stored = cart("int count; enum Size { S } Size size = Size.S;").store("Cart");
    assertEquals(Set.of("x"), cart(next).read(stored).hidden.keySet());
  }

  private Release cart(String members) throws IOException {
    return new Release(
        folder,
        "Cart",
        """
        import java.io.*;
        import java.util.*;
        public class Cart implements Serializable {
          private static final long serialVersionUID = 1;
          %s %s
        }
        """
            .formatted(OWN, members));
  }

  private static Object nested(int levels) {
    Object value = null;
    for (int level = 0; level < levels; level++) value = new Object[] {value};
    return value;
  }
}
