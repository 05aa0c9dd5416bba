package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
   * A buffer that aborts a serialization at a limit. A {@code writeObject} may wrap or swallow the
   * exception, so the caller learns of the abort from {@link #throwIfExceeded}.
   */
  static final class Buffer extends ByteArrayOutputStream {
    private final SizeLimit limit;
    private boolean isExceeded;

    Buffer(SizeLimit limit) {
      super(256);
      this.limit = limit;
    }

    @Override
    public void write(int one) {
      checkRoomFor(1);
      super.write(one);
    }

    @Override
    public void write(byte[] part, int from, int length) {
      checkRoomFor(length);
      super.write(part, from, length);
    }

    void throwIfExceeded() throws ExceededException {
      if (isExceeded) throw limit.exception();
    }

    private void checkRoomFor(int length) {
      isExceeded |= limit.isExceededBy((long) count + length);
      // Unchecked, because an object stream would try to write an IOException to the stream.
      if (isExceeded) throw new CancellationException();
    }
  }
}
