package sessionmesh.tomcat.internal.value;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * An object stream that can tell afterwards which objects it has written, at no cost for the
 * writing itself. Java's stream remembers each object, and calls {@code replaceObject} only for one
 * that it has not met before.
 */
public abstract class RecallingOutput extends ObjectOutputStream {
  private boolean isRecalling;
  private boolean hasMetNewObject;

  protected RecallingOutput(OutputStream bytes) throws IOException {
    super(bytes);
  }

  /** Returns the object to write in place of {@code next}. */
  protected abstract Object replacementOf(Object next);

  @Override
  protected final Object replaceObject(Object next) {
    if (!isRecalling) return next == null ? null : replacementOf(next);
    hasMetNewObject = true;
    return null;
  }

  /**
   * Returns those of the objects that this stream has written, compared by identity. Call it once,
   * before the stream is closed and after its bytes were taken, because it adds to them. It
   * serializes none of the objects, but may call their {@code writeReplace}.
   */
  public Set<Object> writtenAmong(Collection<?> objects) {
    Set<Object> asked = Collections.newSetFromMap(new IdentityHashMap<>());
    Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
    isRecalling = true;
    try {
      for (Object each : objects) {
        if (!asked.add(each)) continue;
        hasMetNewObject = false;
        writeObject(each);
        if (!hasMetNewObject) written.add(each);
      }
      return written;
    } catch (IOException | RuntimeException | LinkageError failedWriteReplace) {
      // The stream has forgotten its objects.
      return written;
    }
  }
}
