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
  boolean isSpoiled;

  private final ObjectOutputStream objects;

  FailureDetectingOutput(OutputStream bytes) throws IOException {
    objects = new Inspecting(bytes);
  }

  /**
   * Sees every write of StandardSession, which writes even its numbers with {@code writeObject}.
   */
  @Override
  protected void writeObjectOverride(Object value) throws IOException {
    try {
      objects.writeObject(value);
    } catch (IOException error) {
      isSpoiled = true;
      throw error;
    }
  }

  @Override
  public void close() throws IOException {
    objects.close();
  }

  private final class Inspecting extends ObjectOutputStream {
    Inspecting(OutputStream bytes) throws IOException {
      super(bytes);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object next) {
      isSpoiled |=
          next instanceof Serializable && !SerializationProbe.HAS_CONSTRUCTOR.get(next.getClass());
      return next;
    }
  }
}
