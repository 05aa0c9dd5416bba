package sessionmesh.tomcat.internal.evolution;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An object stream that reads values whose class has changed in a harmless way, and explains any
 * other class change.
 *
 * <p>It examines a class only after Java has rejected that class once. So other classes cost
 * nothing extra, and no class is initialized before {@code jdk.serialFilter} has accepted it.
 */
public abstract class TolerantInput extends ObjectInputStream {
  private final SeekableInput source;
  private final ClassChangePolicy changePolicy;

  /** The offset of each class descriptor in the stream, by class name. */
  private final Map<String, Integer> descriptorOffsets = new HashMap<>();

  private final Set<String> examinedClasses = new HashSet<>();

  /**
   * All objects read so far, for {@link #checkElements}. Null, so that no change is tolerated, if
   * Java has not rejected any class yet and this is not a release check.
   */
  private final List<Object> objects;

  /**
   * For each class that was read despite a different serialVersionUID, the declaration it lacks.
   */
  private final List<String> missingUidDeclarations = new ArrayList<>();

  private static final class SeekableInput extends ByteArrayInputStream {
    SeekableInput(byte[] bytes, int offset) {
      super(bytes, offset, bytes.length - offset);
    }

    int position() {
      return pos;
    }

    void seek(int position) {
      pos = position;
    }
  }

  protected TolerantInput(byte[] bytes, int offset, ClassChangePolicy changePolicy)
      throws IOException {
    this(new SeekableInput(bytes, offset), changePolicy);
  }

  private TolerantInput(SeekableInput source, ClassChangePolicy changePolicy) throws IOException {
    super(source);
    this.source = source;
    this.changePolicy = changePolicy;
    objects =
        changePolicy.rejectedClasses.isEmpty() && changePolicy.onTypeMismatch == null
            ? null
            : new ArrayList<>();
    enableResolveObject(objects != null);
  }

  @Override
  protected final Object resolveObject(Object object) {
    objects.add(object);
    return object;
  }

  /**
   * Checks the elements that were read against the generic types of their fields. Call it after
   * {@code readObject}.
   *
   * @throws InvalidClassException if a class change was tolerated and an element does not match
   */
  public final void checkElements() throws InvalidClassException {
    if (missingUidDeclarations.isEmpty() && changePolicy.onTypeMismatch == null) return;
    for (String reason : ElementTypeChecker.findMismatches(objects)) {
      if (!missingUidDeclarations.isEmpty())
        throw new ClassChange.IncompatibleChangeException(reason, remedyForTypeMismatch());
      changePolicy.onTypeMismatch.accept(
          new ReadFailure(
              reason + ", so code that uses it will throw", ReadFailure.KEEP_TYPE_REMEDY));
    }
  }

  /**
   * Returns advice for both possible causes of a mismatch, because the stream does not show whether
   * the field's type has changed or the element never matched it.
   */
  private String remedyForTypeMismatch() {
    return "If the field has always had this type, declare "
        + String.join(", and ", missingUidDeclarations)
        + ". If not, give it its old type back, and add a field of another name";
  }

  /**
   * Records the class that Java has rejected, so that the next stream examines it. Returns whether
   * the caller should read the bytes again with a new stream.
   */
  public final boolean prepareRetry(InvalidClassException rejection) {
    String name = rejection.classname;
    boolean isThrownByJdk = rejection.getClass() == InvalidClassException.class;
    if (!isThrownByJdk || !descriptorOffsets.containsKey(name) || examinedClasses.contains(name))
      return false;
    changePolicy.rejectedClasses.add(name);
    return true;
  }

  @Override
  protected final ObjectStreamClass readClassDescriptor()
      throws IOException, ClassNotFoundException {
    int offset = source.position();
    ObjectStreamClass stored = super.readClassDescriptor();
    descriptorOffsets.put(stored.getName(), offset);
    if (objects == null || !changePolicy.rejectedClasses.contains(stored.getName())) return stored;
    examinedClasses.add(stored.getName());
    ObjectStreamClass local = ObjectStreamClass.lookup(resolveClass(stored));
    if (local == null) return stored;
    int end = source.position();
    source.seek(offset);
    ClassChange change = readChange(stored, local);
    source.seek(end);
    ObjectStreamClass used = change.descriptorToUse(changePolicy.isTolerant);
    if (used.getSerialVersionUID() != stored.getSerialVersionUID()) {
      missingUidDeclarations.add(ClassChange.uidDeclarationOf(stored));
    }
    return used;
  }

  /**
   * Parses the flags and superclasses of a stored class from the bytes, because Java does not
   * expose them. The grammar is in section 6.4 of the Java Object Serialization Specification.
   */
  private ClassChange readChange(ObjectStreamClass stored, ObjectStreamClass local)
      throws IOException, ClassNotFoundException {
    DataInputStream in = new DataInputStream(source);
    in.readUTF();
    byte flags = skipToSuperclass(in);
    List<String> superclasses = new ArrayList<>();
    for (byte tag = in.readByte(); tag != TC_NULL; tag = in.readByte()) {
      if (tag == TC_REFERENCE) {
        source.seek(source.position() - 1);
        source.seek(descriptorOffsets.get(((ObjectStreamClass) readObject()).getName()));
      }
      String name = in.readUTF();
      if (superclasses.contains(name)) throw new StreamCorruptedException(name);
      superclasses.add(name);
      skipToSuperclass(in);
    }
    return new ClassChange(stored, flags == SC_SERIALIZABLE, superclasses, local);
  }

  /** Skips from the end of a class's name to its superclass descriptor, and returns its flags. */
  private static byte skipToSuperclass(DataInputStream in) throws IOException {
    in.readLong();
    byte flags = in.readByte();
    for (int left = in.readShort(); left > 0; left--) {
      byte type = in.readByte();
      in.readUTF();
      if (type != 'L' && type != '[') continue;
      if (in.readByte() == TC_REFERENCE) in.readInt();
      else in.readUTF();
    }
    if (in.readByte() != TC_ENDBLOCKDATA) throw new StreamCorruptedException();
    return flags;
  }
}
