package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class AttributeCodecTest {
  private final AttributeCodec codec = codecOf("*", "shop");

  /** Encodes otherwise each time, as if another thread kept changing it. */
  private static final class Restless implements Serializable {
    private static final long serialVersionUID = 1L;

    int count;

    private void writeObject(ObjectOutputStream out) throws IOException {
      count++;
      out.defaultWriteObject();
    }
  }

  @Test
  void valuesSurviveARoundTrip() throws Exception {
    for (Object value : Arrays.asList("", "ü", "\ud800", 1, 2L, 0.1, true, Arrays.asList(1, "a"))) {
      assertEquals(value, codec.decode("a:x", codec.sign("a:x", codec.encode(value))));
    }
  }

  @Test
  void wildcardAllowListRequiresASignatureForTheSameAttributeAndApplication() throws Exception {
    byte[] signed = codec.sign("a:x", codec.encode(new Restless()));
    assertEquals(Restless.class, codec.decode("a:x", signed).getClass());
    assertThrows(AttributeCodec.NotAllowedException.class, () -> codec.decode("a:y", signed));
    AttributeCodec other = codecOf("*", "blog");
    assertThrows(AttributeCodec.NotAllowedException.class, () -> other.decode("a:x", signed));
  }

  @Test
  void allowListMatchesWholePackageNamesOnly() {
    assertTrue(codecOf("sessionmesh", "shop").allows(new Restless()));
    assertFalse(codecOf("session", "shop").allows(new Restless()));
  }

  @Test
  void holdingAReentrantLockDoesNotCountAsAModification() throws Exception {
    ReentrantLock lock = new ReentrantLock();
    byte[] free = codec.encode(lock);
    lock.lock();
    assertFalse(Arrays.equals(free, codec.encode(lock)));
    assertTrue(Arrays.equals(free, codec.snapshot(lock, new Digest(free), false)));
  }

  @Test
  void constantlyChangingObjectThrowsBusyException() {
    assertThrows(
        AttributeCodec.BusyException.class, () -> codec.snapshot(new Restless(), null, true));
  }

  @Test
  void textsAndNumbersAreStoredAsText() throws Exception {
    List<String> stored = new ArrayList<>();
    for (Object each : List.of("tea", 1, 2L, 0.5, true))
      stored.add(new String(codec.sign("a:x", codec.encode(each)), StandardCharsets.UTF_8));
    assertEquals(List.of("stea", "i1", "l2", "d0.5", "btrue"), stored);
  }

  @Test
  void decodeErrorDistinguishesAMissingKeyFromANewerFormat() {
    byte[] sealed = new Sealer(List.of("another key"), true).seal("id", "a:x", new byte[1]);
    assertTrue(
        assertThrows(IOException.class, () -> codec.decode("a:x", sealed))
            .getMessage()
            .contains("keyFile"));
    assertTrue(
        assertThrows(IOException.class, () -> codec.decode("a:x", new byte[] {'?'}))
            .getMessage()
            .contains("later version"));
  }

  @Test
  void serializationBugIsNotMistakenForAConcurrentModification() {
    assertThrows(NullPointerException.class, () -> codec.snapshot(new Faulty(null), null, false));
    assertThrows(EOFException.class, () -> codec.snapshot(new Faulty(""), null, false));
    assertThrows(
        AttributeCodec.BusyException.class, () -> codec.snapshot(new Faulty(null), null, true));
  }

  @Test
  void onlyAChangedValueIsVerifiedByDeserializingIt() throws Exception {
    Digest before = codec.digestOf(new Watched("tea"));
    Watched.CALLS.clear();
    codec.snapshot(new Watched("tea"), before, true);
    assertEquals(1, Watched.CALLS.size());
    Watched.CALLS.clear();
    codec.snapshot(new Watched("coffee"), before, false);
    assertEquals(2, Watched.CALLS.size());
  }

  @Test
  void serializationRunsWithTheWebappClassLoader() throws Exception {
    ClassLoader outer = Thread.currentThread().getContextClassLoader();
    ClassLoader own = new ClassLoader(getClass().getClassLoader()) {};
    Watched.CALLS.clear();
    new AttributeCodec(new ClassAllowList("sessionmesh", false), List.of(), "shop", own)
        .copy(new Watched("tea"));
    assertEquals(List.of(own, own), Watched.CALLS);
    Assertions.assertSame(outer, Thread.currentThread().getContextClassLoader());
  }

  /** Fails to write a null, and reads more than it has written. */
  private static final class Faulty implements Serializable {
    private final transient String text;

    Faulty(String text) {
      this.text = text;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.writeBytes(text);
    }

    private void readObject(ObjectInputStream in) throws IOException {
      in.readLong();
    }
  }

  /** Notes its thread's loader whenever it is written or read. */
  private record Watched(String text) implements Serializable {
    static final List<ClassLoader> CALLS = new ArrayList<>();

    private Object writeReplace() {
      return readResolve();
    }

    private Object readResolve() {
      CALLS.add(Thread.currentThread().getContextClassLoader());
      return this;
    }
  }

  private static AttributeCodec codecOf(String allow, String application) {
    return new AttributeCodec(
        new ClassAllowList(allow, false),
        Collections.singletonList("a key of sixteen letters"),
        application,
        AttributeCodecTest.class.getClassLoader());
  }
}
