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
 * Reads values of a class that has changed in a harmless way, and explains any other change.
 *
 * <p>It examines a class only after Java has refused it once. Other classes then cost nothing, and
 * no class is initialized before `jdk.serialFilter` has passed it.
 */
public abstract class TolerantInput extends ObjectInputStream {
  private final Source source;
  private final ClassChangePolicy tolerance;

  /** Where the descriptor of each class begins. */
  private final Map<String, Integer> offsets = new HashMap<>();

  private final Set<String> examined = new HashSet<>();

  /** All that was read. It is null, and nothing is tolerated, until Java has refused some class. */
  private final List<Object> objects;

  /** For each class that was read despite another number, the declaration that it lacks. */
  private final List<String> tolerated = new ArrayList<>();

  private static final class Source extends ByteArrayInputStream {
    Source(byte[] bytes, int offset) {
      super(bytes, offset, bytes.length - offset);
    }

    int position() {
      return pos;
    }

    void seek(int position) {
      pos = position;
    }
  }

  protected TolerantInput(byte[] bytes, int offset, ClassChangePolicy tolerance)
      throws IOException {
    this(new Source(bytes, offset), tolerance);
  }

  private TolerantInput(Source source, ClassChangePolicy tolerance) throws IOException {
    super(source);
    this.source = source;
    this.tolerance = tolerance;
    objects = tolerance.refused.isEmpty() && tolerance.onMisfit == null ? null : new ArrayList<>();
    enableResolveObject(objects != null);
  }

  @Override
  protected final Object resolveObject(Object object) {
    objects.add(object);
    return object;
  }

  /** Call it after reading. Throws if the elements show that a change was not harmless. */
  public final void checkElements() throws InvalidClassException {
    if (tolerated.isEmpty() && tolerance.onMisfit == null) return;
    for (String reason : ElementTypeChecker.among(objects)) {
      if (!tolerated.isEmpty()) throw new ClassChange.Refusal(reason, remedyForMisfit());
      tolerance.onMisfit.accept(
          new ReadFailure(reason + ", so code that uses it will throw", ReadFailure.KEEP_TYPE));
    }
  }

  /** The stream does not say whether the type has changed, or the element never fitted it. */
  private String remedyForMisfit() {
    return "If the field has always had this type, declare "
        + String.join(", and ", tolerated)
        + ". If not, give it its old type back, and add a field of another name";
  }

  /** Returns whether a new stream of the same bytes will get further than this one. */
  public final boolean learnFrom(InvalidClassException refusal) {
    String name = refusal.classname;
    boolean isJavas = refusal.getClass() == InvalidClassException.class;
    if (!isJavas || !offsets.containsKey(name) || examined.contains(name)) return false;
    tolerance.refused.add(name);
    return true;
  }

  @Override
  protected final ObjectStreamClass readClassDescriptor()
      throws IOException, ClassNotFoundException {
    int offset = source.position();
    ObjectStreamClass stored = super.readClassDescriptor();
    offsets.put(stored.getName(), offset);
    if (objects == null || !tolerance.refused.contains(stored.getName())) return stored;
    examined.add(stored.getName());
    ObjectStreamClass local = ObjectStreamClass.lookup(resolveClass(stored));
    if (local == null) return stored;
    int end = source.position();
    source.seek(offset);
    ClassChange change = readChange(stored, local);
    source.seek(end);
    ObjectStreamClass used = change.descriptorToUse(tolerance.isOn);
    if (used.getSerialVersionUID() != stored.getSerialVersionUID()) {
      tolerated.add(ClassChange.declarationOf(stored));
    }
    return used;
  }

  /**
   * Java hides the flags and superclasses of a stored class, so they are taken from the bytes, by
   * the grammar in section 6.4 of the Java Object Serialization Specification.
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
        source.seek(offsets.get(((ObjectStreamClass) readObject()).getName()));
      }
      String name = in.readUTF();
      if (superclasses.contains(name)) throw new StreamCorruptedException(name);
      superclasses.add(name);
      skipToSuperclass(in);
    }
    return new ClassChange(stored, flags == SC_SERIALIZABLE, superclasses, local);
  }

  /** Begins after the name of a class, and returns its flags. */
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
