package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.IntSupplier;

/**
 * The size at which a save stops serializing one value, so that a value that cannot be shared costs
 * no more than one that can. It is never below the default, so the sidecar is asked only about a
 * value above that. The sidecar itself judges all smaller values.
 */
public final class SizeLimit {
  /** A sidecar's default for {@code sessionBytesMax}. */
  public static final int DEFAULT_BYTES = 8 << 20;

  private static final List<String> WRITER_METHODS = Arrays.asList("writeObject", "writeExternal");

  private IntSupplier sidecarLimit;
  private int bytesMax;

  /**
   * Creates the limit for one serialization.
   *
   * @param bytesMin a size up to which the value is never stopped
   */
  SizeLimit(IntSupplier sidecarLimit, int bytesMin) {
    this.sidecarLimit = sidecarLimit;
    bytesMax = Math.max(DEFAULT_BYTES, bytesMin);
  }

  boolean isExceededBy(long length) {
    if (length > bytesMax && sidecarLimit != null) {
      bytesMax = Math.max(bytesMax, sidecarLimit.getAsInt());
      sidecarLimit = null;
    }
    return length > bytesMax;
  }

  ExceededException exception() {
    return new ExceededException(bytesMax);
  }

  /** Thrown for a value whose serialization was stopped. */
  public static final class ExceededException extends IOException {
    private static final long serialVersionUID = 1L;

    public final int bytesMax;

    private ExceededException(int bytesMax) {
      super(
          "a value has more than "
              + bytesMax
              + " bytes, the limit of `limits.sessionBytesMax` or `redis.bulkBytesMax`");
      this.bytesMax = bytesMax;
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  /**
   * A buffer that drops all bytes past a limit. The caller learns of that from {@link
   * #throwIfExceeded}.
   */
  static final class Buffer extends ByteArrayOutputStream {
    private final SizeLimit limit;
    private boolean isExceeded;
    private int skippedCount;

    Buffer(SizeLimit limit) {
      super(256);
      this.limit = limit;
    }

    @Override
    public void write(int one) {
      if (hasRoomFor(1)) super.write(one);
    }

    @Override
    public void write(byte[] part, int from, int length) {
      if (hasRoomFor(length)) super.write(part, from, length);
    }

    /**
     * Whether the stream should skip its next object. Past the limit, this aborts the serialization
     * as soon as no {@code writeObject} of the application is running, because one that is cut
     * short can leave its object damaged.
     */
    boolean skipsNextObject() {
      if (!isExceeded) return false;
      // Reading the stack is slow, so the intervals double.
      boolean mayAbort = Integer.bitCount(++skippedCount) == 1 && runsOnlyJavasOwnCode();
      // Unchecked, because an object stream would try to write an IOException to the stream.
      if (mayAbort) throw new CancellationException();
      return true;
    }

    private static boolean runsOnlyJavasOwnCode() {
      for (StackTraceElement each : new Throwable().getStackTrace()) {
        if (AttributeCodec.class.getName().equals(each.getClassName())) return true;
        boolean isWriter = WRITER_METHODS.contains(each.getMethodName());
        if (isWriter && !each.getClassName().startsWith("java.")) return false;
      }
      // The JVM has shortened a very deep stack.
      return false;
    }

    void throwIfExceeded() throws ExceededException {
      if (isExceeded) throw limit.exception();
    }

    private boolean hasRoomFor(int length) {
      isExceeded |= limit.isExceededBy((long) count + length);
      return !isExceeded;
    }
  }
}
