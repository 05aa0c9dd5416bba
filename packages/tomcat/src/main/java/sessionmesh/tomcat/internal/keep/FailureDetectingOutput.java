package sessionmesh.tomcat.internal.keep;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import sessionmesh.tomcat.internal.attribute.SerializationProbe;

/**
 * An ObjectOutputStream that records whether a value has made the stream unreadable.
 * StandardSession only logs a failed write, and continues.
 */
final class FailureDetectingOutput extends ObjectOutputStream {
  boolean isCorrupt;

  private final ObjectOutputStream delegate;

  FailureDetectingOutput(OutputStream bytes) throws IOException {
    delegate = new ConstructorCheckingStream(bytes);
  }

  /**
   * Sees every write of StandardSession, which writes even its numbers with {@code writeObject}.
   */
  @Override
  protected void writeObjectOverride(Object value) throws IOException {
    try {
      delegate.writeObject(value);
    } catch (IOException error) {
      isCorrupt = true;
      throw error;
    }
  }

  @Override
  public void close() throws IOException {
    delegate.close();
  }

  private final class ConstructorCheckingStream extends ObjectOutputStream {
    ConstructorCheckingStream(OutputStream bytes) throws IOException {
      super(bytes);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object next) {
      isCorrupt |=
          next instanceof Serializable && !SerializationProbe.HAS_CONSTRUCTOR.get(next.getClass());
      return next;
    }
  }
}
