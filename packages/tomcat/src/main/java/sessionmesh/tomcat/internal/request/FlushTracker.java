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
  private long sentBefore;

  /** Returns whether this flush sends nothing new. Must be called on every commit and flush. */
  boolean isRedundant(Response response) {
    org.apache.coyote.Response coyoteResponse = response.getCoyoteResponse();
    long written = response.getContentWritten();
    long sent = coyoteResponse.isCommitted() ? coyoteResponse.getContentWritten() : UNCOMMITTED;
    // Tomcat signals the flush that commits the response twice. If a full buffer was sent in
    // between, an overflow committed the response instead, and this is a separate flush.
    boolean isSameFlush = sentBefore == UNCOMMITTED && sent < response.getBufferSize();
    boolean isRedundant = written == writtenBefore && (isSameFlush || sent == sentBefore);
    writtenBefore = written;
    sentBefore = sent;
    // Under AJP, the final bytes of a response with a Content-Length are sent before Tomcat signals
    // their flush. So no flush is redundant while such bytes are outstanding.
    boolean hasOutstandingBytes = Math.max(written, sent) < coyoteResponse.getContentLengthLong();
    return isRedundant && coyoteResponse.isCommitted() && !hasOutstandingBytes;
  }
}
