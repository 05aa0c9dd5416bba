package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;

/** The connection on which the sidecar ends leases. No method blocks. */
interface LeaseSignals {
  /** Begins or continues to connect. Returns whether the connection is established. */
  boolean connect() throws IOException;

  /** The local port, by which other connections name this one. */
  int port();

  void send(String... words) throws IOException;

  /** Returns the number of bytes: 0 if none has arrived, -1 if the sidecar has closed its end. */
  int read(byte[] into) throws IOException;

  /** It can connect again afterwards. */
  void disconnect();
}
