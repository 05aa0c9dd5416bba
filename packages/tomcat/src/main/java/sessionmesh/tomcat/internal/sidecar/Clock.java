package sessionmesh.tomcat.internal.sidecar;

/** The two clocks by which leases and waits end. */
class Clock {
  long nanos() {
    return System.nanoTime();
  }

  long wallMillis() {
    return System.currentTimeMillis();
  }
}
