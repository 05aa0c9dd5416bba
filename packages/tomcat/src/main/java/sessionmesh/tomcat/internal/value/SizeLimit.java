package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.function.IntSupplier;

/**
 * The size of the largest value that the sidecar accepts. A save stops serializing a value there,
 * so that a value that cannot be shared costs no more than one that can. Thread-safe.
 */
public final class SizeLimit {
  /** A sidecar's default for {@code sessionBytesMax}. */
  public static final int DEFAULT_BYTES = 8 << 20;

  private final IntSupplier sidecarLimit;

  /** The default, until a large value gives a reason to ask the sidecar. */
  private volatile int bytes = DEFAULT_BYTES;

  public SizeLimit(IntSupplier sidecarLimit) {
    this.sidecarLimit = sidecarLimit;
  }

  /** Returns the limit as it was last known. */
  public int bytes() {
    return bytes;
  }

  /** Asks the sidecar, which may have restarted with another limit, and returns its answer. */
  public int refresh() {
    int current = sidecarLimit.getAsInt();
    bytes = current;
    return current;
  }

  /** Thrown for a value whose serialization was stopped. */
  public static final class ExceededException extends IOException {
    private static final long serialVersionUID = 1L;

    public final int bytesMax;

    public ExceededException(int bytesMax) {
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
    private final int bytesMax;
    private boolean isExceeded;

    Buffer(int bytesMax) {
      super(256);
      this.bytesMax = bytesMax;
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
      if (isExceeded) throw new ExceededException(bytesMax);
    }

    private void checkRoomFor(int length) {
      isExceeded |= length > bytesMax - count;
      // Unchecked, because an object stream would try to write an IOException to the stream.
      if (isExceeded) throw new CancellationException();
    }
  }
}
