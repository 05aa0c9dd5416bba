package sessionmesh.tomcat.internal.sidecar;

/** The monotonic clock and the wall clock for leases and timeouts. Tests override them. */
class Clock {
  long nanos() {
    return System.nanoTime();
  }

  long wallMillis() {
    return System.currentTimeMillis();
  }
}
