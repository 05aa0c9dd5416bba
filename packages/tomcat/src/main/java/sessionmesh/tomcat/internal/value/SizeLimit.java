package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.IntSupplier;

/**
 * The size at which a save stops serializing one value, so that a value that cannot be shared costs
 * no more than one that can. It is never below the default: under a lower limit, the sidecar still
 * accepts a write that does not enlarge its session, so it judges all smaller values itself.
 */
public final class SizeLimit {
  /** A sidecar's default for {@code sessionBytesMax}. */
  public static final int DEFAULT_BYTES = 8 << 20;

  static final SizeLimit NONE = new SizeLimit(() -> Integer.MAX_VALUE, () -> {});

  private final IntSupplier sidecarLimit;
  private final Runnable ping;

  /**
   * Creates the limit of one application.
   *
   * @param sidecarLimit returns the limit of the sidecar that replied last, and never blocks
   * @param ping gets a reply from the sidecar, unless it is down
   */
  public SizeLimit(IntSupplier sidecarLimit, Runnable ping) {
    this.sidecarLimit = sidecarLimit;
    this.ping = ping;
  }

  /** Returns the limit for one serialization, which is at least {@code bytesMin}. */
  int bytesMax(int bytesMin) {
    return Math.max(Math.max(DEFAULT_BYTES, bytesMin), sidecarLimit.getAsInt());
  }

  /**
   * Whether the sidecar has restarted with a higher limit than the one that stopped a value. This
   * sends a command, so it must not be called from inside a serialization.
   */
  public boolean hasRisenSince(ExceededException stop) {
    ping.run();
    return sidecarLimit.getAsInt() > stop.bytesMax;
  }

  /** Thrown for a value whose serialization was stopped. */
  public static final class ExceededException extends IOException {
    private static final long serialVersionUID = 1L;

    public final int bytesMax;

    ExceededException(int bytesMax) {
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
    private final int bytesMax;
    private boolean isExceeded;

    Buffer(int bytesMax) {
      super(256);
      this.bytesMax = bytesMax;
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
      if (isExceeded) throw new ExceededException(bytesMax);
    }

    private boolean hasRoomFor(int length) {
      isExceeded |= (long) count + length > bytesMax;
      return !isExceeded;
    }
  }
}
