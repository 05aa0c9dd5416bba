package sessionmesh.tomcat.internal.sidecar;

/** The two clocks by which leases end. */
class Clock {
  long nanos() {
    return System.nanoTime();
  }

  long wallMillis() {
    return System.currentTimeMillis();
  }
}
