package sessionmesh.tomcat.internal.attribute;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import sessionmesh.tomcat.internal.value.LostFields;

/**
 * Writes one live value to nowhere. It reads nothing back, calls no listener, and repeats no
 * exception's message, which may contain values.
 */
public final class SerializationProbe {
  /** A sidecar's default for `sessionBytesMax`. */
  public static final int BYTES_MAX = 8 << 20;

  /** The stream keeps about 20 bytes of Tomcat's heap for each. */
  private static final int OBJECTS_MAX = 500_000;

  /**
   * No server reads more levels. A stream hides its depth, and a stack trace ends at about as many
   * frames, so a full trace only shows that a value may have them.
   */
  private static final int LEVELS_MAX = 1_000;

  private static final int OBJECTS_PER_TRACE = 200;

  private static final List<String> WRITING_METHODS =
      Arrays.asList("writeObject", "writeReplace", "writeExternal");

  public static final ClassValue<Boolean> HAS_CONSTRUCTOR =
      new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return hasConstructor(type);
        }
      };

  /** Why a value cannot be shared or, from `BUSY` on, why it was not judged. */
  public enum Reason {
    UNSERIALIZABLE,
    CONSTRUCTOR,
    THROWS,
    DEEP,
    LARGE,
    BUSY,
    LOCKS,
    MANY,
    NESTED,
    LISTENER,
    /** Only a note: the value hears sessionWillPassivate after each request that uses it. */
    ACTIVATION,
    /** Only a note: an object in the value has {@link LostFields}. */
    INHERITED
  }

  public long bytes;

  /** Null if the whole value was written. */
  public Reason reason;

  /** The name of the class that the reason is about. */
  public String culprit;

  /** The field that holds what is not Serializable, as `CLASS.NAME`. Empty if none is known. */
  public String field = "";

  /** The classes of the written objects that have {@link LostFields}. */
  public final Set<Class<?>> losingFields = new LinkedHashSet<>();

  /** What was written so far, up to `OBJECTS_MAX`. */
  private final List<Object> written = new ArrayList<>();

  private final Object value;
  private Object unserializable;
  private Object lastLocking;
  private boolean hasQueue;
  private volatile boolean isAbandoned;

  public SerializationProbe(Object value) {
    this.value = value;
  }

  /** Runs the application's code, which may never return. */
  public void run() {
    String type = value.getClass().getName();
    try (ObjectOutputStream out = new Output()) {
      out.writeObject(value);
    } catch (StackOverflowError error) {
      note(Reason.DEEP, type);
    } catch (IOException | RuntimeException | LinkageError | AssertionError error) {
      String writer = writerOf(error, type);
      // The JDK's collections fail in many ways in the middle of a change.
      boolean hasChanged =
          error instanceof ConcurrentModificationException
              || (error instanceof RuntimeException && writer.startsWith("java.util."));
      if (bytes > BYTES_MAX) note(Reason.LARGE, type);
      else if (written.size() > OBJECTS_MAX) note(Reason.MANY, type);
      else if (unserializable != null)
        note(Reason.UNSERIALIZABLE, unserializable.getClass().getName());
      else note(hasChanged ? Reason.BUSY : Reason.THROWS, writer);
    }
    if (reason == Reason.UNSERIALIZABLE) field = findField();
  }

  /** Makes a run that nobody waits for end at its next object. */
  public void abandon() {
    isAbandoned = true;
  }

  private void note(Reason why, String type) {
    if (reason != null && reason.compareTo(why) <= 0) return;
    reason = why;
    culprit = type;
  }

  private static String writerOf(Throwable error, String otherwise) {
    return Arrays.stream(error.getStackTrace())
        .filter(frame -> WRITING_METHODS.contains(frame.getMethodName()))
        .map(StackTraceElement::getClassName)
        .filter(name -> !name.equals(ObjectOutputStream.class.getName()))
        .findFirst()
        .orElse(otherwise);
  }

  /** A framework wraps its beans and computes their names, so only this leads to the code. */
  private String findField() {
    for (int at = written.size() - 1; at >= 0 && !isAbandoned; at--) {
      Object holder = written.get(at);
      // Java warns of a look into its own classes.
      for (Class<?> type = holder.getClass();
          type.getClassLoader() != null && Serializable.class.isAssignableFrom(type);
          type = type.getSuperclass()) {
        String name = fieldOf(holder, type);
        if (name != null) return type.getName() + "." + name;
      }
    }
    return "";
  }

  private String fieldOf(Object holder, Class<?> type) {
    try {
      for (Field each : type.getDeclaredFields()) {
        boolean isWritten = (each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
        if (!isWritten || !each.getType().isInstance(unserializable)) continue;
        each.setAccessible(true);
        if (each.get(holder) == unserializable) return each.getName();
      }
      return null;
    } catch (IllegalAccessException | RuntimeException | LinkageError isClosed) {
      return null;
    }
  }

  /** Returns what to write in its place. */
  private Object inspect(Object next) {
    written.add(next);
    int objects = written.size();
    if (isAbandoned || objects > OBJECTS_MAX) throw new CancellationException();
    Class<?> type = next.getClass();
    boolean isDue = reason == null && objects >= LEVELS_MAX && objects % OBJECTS_PER_TRACE == 0;
    if (isDue && Thread.currentThread().getStackTrace().length > LEVELS_MAX)
      note(Reason.NESTED, type.getName());
    if (!(next instanceof Serializable)) {
      // The stream throws, but a writeObject may expect that.
      if (unserializable == null) unserializable = next;
      return next;
    }
    if (!HAS_CONSTRUCTOR.get(type)) note(Reason.CONSTRUCTOR, type.getName());
    if (!LostFields.of(type).isEmpty()) losingFields.add(type);
    // A queue writes its elements under a lock that cannot be seen.
    hasQueue |= next instanceof BlockingQueue;
    if (!LockGuard.MAY_LOCK.get(type)) return next;
    // Waiting for one lock while holding another could deadlock a request.
    if (hasQueue || (lastLocking != null && Thread.holdsLock(lastLocking))) return skip(type);
    if (UnlockedCopies.isWrapper(type)) {
      Object twin = UnlockedCopies.of(next);
      if (twin != null) return twin;
      // A synchronized ArrayList has replaced itself with a wrapper whose lock nobody else has.
      return next instanceof List ? next : skip(type);
    }
    lastLocking = next;
    return next;
  }

  private Object skip(Class<?> type) {
    note(Reason.LOCKS, type.getName());
    return null;
  }

  /** The commonest reason why what was written cannot be read. */
  private static boolean hasConstructor(Class<?> type) {
    boolean isExternal =
        Externalizable.class.isAssignableFrom(type) && !Enum.class.isAssignableFrom(type);
    Class<?> made = type;
    while (!isExternal && Serializable.class.isAssignableFrom(made)) made = made.getSuperclass();
    try {
      int access = made.getDeclaredConstructor().getModifiers();
      if (Modifier.isPublic(access)) return true;
      if (isExternal || Modifier.isPrivate(access)) return false;
      return Modifier.isProtected(access) || made.getPackage() == type.getPackage();
    } catch (NoSuchMethodException missing) {
      return false;
    }
  }

  private final class Output extends ObjectOutputStream {
    Output() throws IOException {
      super(new Counter());
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object next) {
      return next == null ? null : inspect(next);
    }
  }

  private final class Counter extends OutputStream {
    @Override
    public void write(int one) {
      write(null, 0, 1);
    }

    @Override
    public void write(byte[] part, int from, int length) {
      bytes += length;
      if (isAbandoned || bytes > BYTES_MAX) throw new CancellationException();
    }
  }
}
