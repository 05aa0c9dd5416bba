package sessionmesh.tomcat.internal.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ObjectInputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class StreamLimitsTest {
  private static final long STACK_BYTES = 64 << 20;

  private final AttributeCodec codec =
      new AttributeCodec(
          new ClassAllowList("", false), List.of(), "shop", getClass().getClassLoader());

  @Test
  void rejectsAnArrayLengthFarBeyondTheStreamSize() throws Exception {
    byte[] bytes = codec.encode(new byte[0]);
    ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, 2 << 20);
    assertEquals("it has arrays that are far longer than its bytes", refusalOf(bytes));
  }

  @Test
  void rejectsNestingDeeperThanAThousandLevels() throws Exception {
    FutureTask<String> deep =
        new FutureTask<>(
            () -> {
              assertNotNull(codec.copy(nested(1_000)));
              return refusalOf(codec.encode(nested(1_001)));
            });
    new Thread(null, deep, "deep", STACK_BYTES).start();
    assertEquals("it has more than 1000 levels", deep.get());
  }

  @Test
  void serializationThrowsExceededExceptionIfNestingOverflowsTheStack() {
    assertThrows(StreamLimits.ExceededException.class, () -> codec.encode(nested(100_000)));
  }

  @Test
  void refusesMoreThanFiveMillionObjects() throws Exception {
    Object[] many = new Object[5_000_001];
    many[many.length - 1] = new int[0];
    assertEquals("it has more than 5000000 objects", refusalOf(codec.encode(many)));
  }

  @Test
  void inputFilterProxySupportsToString() throws Exception {
    byte[] bytes = codec.encode(new int[0]);
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(bytes, 1, bytes.length))) {
      StreamLimits.readObject(in, bytes.length);
      assertTrue(in.getObjectInputFilter().toString().contains("StreamLimits"));
    }
  }

  private String refusalOf(byte[] bytes) {
    return assertThrows(StreamLimits.ExceededException.class, () -> codec.decode("x", bytes))
        .getMessage();
  }

  private static Object nested(int levels) {
    Object value = null;
    for (int level = 0; level < levels; level++) value = new Object[] {value};
    return value;
  }
}
