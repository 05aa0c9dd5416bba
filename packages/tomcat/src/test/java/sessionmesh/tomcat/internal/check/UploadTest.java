package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.apache.commons.fileupload.disk.DiskFileItem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reading a copy of an upload deletes its file. Every other value gets its checks. */
class UploadTest {
  private static final int IN_MEMORY_BYTES = 100;

  private Path folder;
  private DiskFileItem upload;

  @BeforeEach
  void receiveUpload(@TempDir Path temporary) throws IOException {
    folder = temporary;
    upload = uploadOf(2 * IN_MEMORY_BYTES);
  }

  @Test
  void savingAnUploadDoesNotDeleteItsTempFile() throws Exception {
    Release release = cart("");
    release.codec().snapshot(formWith(upload, release), null, false);
    release.codec().snapshot(formWith(upload, release), null, true);
    assertTrue(upload.getStoreLocation().exists());
  }

  @Test
  void valueWithAnUploadIsStillRejectedIfNestedTooDeeply() throws Exception {
    Release release = cart("");
    FutureTask<String> deep =
        new FutureTask<>(
            () -> {
              release.codec().snapshot(new Object[] {upload, nested(990)}, null, false);
              Object[] value = {upload, nested(1_001)};
              return assertThrows(
                      IOException.class, () -> release.codec().snapshot(value, null, false))
                  .getMessage();
            });
    new Thread(null, deep, "deep", 64 << 20).start();
    assertEquals("it has more than 1000 levels", deep.get());
    assertTrue(upload.getStoreLocation().exists());
  }

  @Test
  void releaseCheckDoesNotDeleteAnUploadsTempFile() throws Exception {
    Release release = cart("int count;");
    byte[] stored = save(upload, release);
    assertEquals(Set.of(), release.read(stored).unreadable.keySet());
    assertEquals(Set.of("x"), cart("long count;").read(stored).unreadable.keySet());
    assertTrue(upload.getStoreLocation().exists());
    release.decode(stored);
    assertFalse(upload.getStoreLocation().exists());
  }

  @Test
  void valueWithoutAnUploadIsSerializedAgainAfterAConcurrentModification() throws Exception {
    Release release =
        cart(
            """
            Map<Integer, Object> items = new HashMap<>(Map.of(1, new Item(), 2, "pear"));
            class Item implements Serializable {
              // As another thread does, after the map has written its size.
              private void writeObject(ObjectOutputStream out) throws IOException {
                items.remove(2);
                out.defaultWriteObject();
              }
            }
            public String toString() { return items.keySet().toString(); }
            """);
    for (Object other : harmlessParts()) {
      Object[] form = (Object[]) release.decode(save(other, release));
      assertEquals("[1]", form[2].toString());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "long count; enum Size { S } Size size;",
        "int count; enum Size { M } Size size;",
        "int count; enum Size { S } String size;"
      })
  void releaseCheckFullyDeserializesValuesWithoutAnUpload(String members) throws Exception {
    Release release = cart("int count; enum Size { S } Size size = Size.S;");
    Release next = cart(members);
    for (Object other : harmlessParts())
      assertEquals(Set.of("x"), next.read(save(other, release)).unreadable.keySet());
  }

  private List<Object> harmlessParts() throws IOException {
    return List.of("tea", uploadOf(1), Files.createFile(folder.resolve("logo")).toFile());
  }

  private DiskFileItem uploadOf(int bytes) throws IOException {
    DiskFileItem item =
        new DiskFileItem("file", "text/csv", false, "prices.csv", IN_MEMORY_BYTES, folder.toFile());
    try (OutputStream out = item.getOutputStream()) {
      out.write(new byte[bytes]);
    }
    return item;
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
          protected void finalize() {}
          %s
        }
        """
            .formatted(members));
  }

  private static Object formWith(Object part, Release release) throws Exception {
    return new Object[] {new int[1], part, release.create("Cart")};
  }

  private static byte[] save(Object part, Release release) throws Exception {
    return release
        .codec()
        .sign("a:x", release.codec().snapshot(formWith(part, release), null, false));
  }

  private static Object nested(int levels) {
    Object value = null;
    for (int level = 0; level < levels; level++) value = new Object[] {value};
    return value;
  }
}
