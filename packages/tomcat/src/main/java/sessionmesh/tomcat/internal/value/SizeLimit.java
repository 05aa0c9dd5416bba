package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
   * A buffer that drops all bytes past a limit. It throws nothing into the stream, because a {@code
   * writeObject} that is cut short can leave its object damaged.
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
      if (hasRoomFor(1)) super.write(one);
    }

    @Override
    public void write(byte[] part, int from, int length) {
      if (hasRoomFor(length)) super.write(part, from, length);
    }

    boolean isExceeded() {
      return isExceeded;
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
