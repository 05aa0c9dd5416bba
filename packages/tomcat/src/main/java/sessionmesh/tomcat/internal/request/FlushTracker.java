package sessionmesh.tomcat.internal.request;

import org.apache.catalina.connector.Response;

/**
 * Detects flushes of one response that send no new bytes, so that they need not trigger a save.
 * Tomcat signals the first flush twice, and frameworks flush several times after their last byte
 * (see the {@code spring} benchmark).
 *
 * <p>It compares two byte counts, because each is incomplete in some Tomcat versions. The
 * application's count misses ByteBuffer writes in 9.0.48, and the protocol's count misses bytes
 * that an output filter consumes.
 */
final class FlushTracker {
  private static final long UNCOMMITTED = -1;

  private long writtenBefore = -1;
  private long passedOnBefore;

  /** Returns whether this flush sends nothing new. Must be called on every commit and flush. */
  boolean isRepeated(Response response) {
    org.apache.coyote.Response wire = response.getCoyoteResponse();
    long written = response.getContentWritten();
    long passedOn = wire.isCommitted() ? wire.getContentWritten() : UNCOMMITTED;
    // Tomcat signals the flush that commits the response twice. If a full buffer was sent in
    // between, an overflow committed the response instead, and this is a separate flush.
    boolean isSameFlush = passedOnBefore == UNCOMMITTED && passedOn < response.getBufferSize();
    boolean isRepeated = written == writtenBefore && (isSameFlush || passedOn == passedOnBefore);
    writtenBefore = written;
    passedOnBefore = passedOn;
    // Under AJP, the final bytes of a response with a Content-Length are sent before Tomcat signals
    // their flush. So no flush is redundant while such bytes are outstanding.
    boolean owesBytes = Math.max(written, passedOn) < wire.getContentLengthLong();
    return isRepeated && wire.isCommitted() && !owesBytes;
  }
}
