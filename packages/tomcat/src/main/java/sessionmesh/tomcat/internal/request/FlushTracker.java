package sessionmesh.tomcat.internal.request;

import org.apache.catalina.connector.Response;

/**
 * Finds the flushes of one response that send nothing new. Tomcat tells of a first flush twice, and
 * frameworks flush several times after their last byte (the benchmark `spring`).
 *
 * <p>It compares two counts, because each misses something in some versions of Tomcat: that of the
 * application misses a ByteBuffer in 9.0.48, and that of the protocol misses what a filter takes.
 */
final class FlushTracker {
  private static final long UNCOMMITTED = -1;

  private long writtenBefore = -1;
  private long passedOnBefore;

  /** Call it each time that Tomcat commits or flushes the response. */
  boolean isRepeated(Response response) {
    org.apache.coyote.Response wire = response.getCoyoteResponse();
    long written = response.getContentWritten();
    long passedOn = wire.isCommitted() ? wire.getContentWritten() : UNCOMMITTED;
    // Unless the buffer has overflowed, it was this flush that committed the response.
    boolean isSameFlush = passedOnBefore == UNCOMMITTED && passedOn < response.getBufferSize();
    boolean isRepeated = written == writtenBefore && (isSameFlush || passedOn == passedOnBefore);
    writtenBefore = written;
    passedOnBefore = passedOn;
    // Under AJP, the last bytes of a declared length leave before Tomcat tells of their flush.
    boolean owesBytes = Math.max(written, passedOn) < wire.getContentLengthLong();
    return isRepeated && wire.isCommitted() && !owesBytes;
  }
}
