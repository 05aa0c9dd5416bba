package sessionmesh.tomcat.internal.sidecar;

import java.io.IOException;

/** The connection on which the sidecar announces that leases have ended. No method blocks. */
interface LeaseSignals {
  /** Begins or continues to connect. Returns whether the connection is established. */
  boolean connect() throws IOException;

  /** Returns the local port, which identifies this connection in commands that use leases. */
  int port();

  void send(String... words) throws IOException;

  /** Returns the number of bytes: 0 if none has arrived, -1 if the sidecar has closed its end. */
  int read(byte[] into) throws IOException;

  /** Closes the connection. {@link #connect} may be called again afterwards. */
  void disconnect();
}
