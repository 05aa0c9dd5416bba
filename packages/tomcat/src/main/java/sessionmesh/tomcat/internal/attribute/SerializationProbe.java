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
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import sessionmesh.tomcat.internal.value.LostFields;
import sessionmesh.tomcat.internal.value.RecallingOutput;
import sessionmesh.tomcat.internal.value.SizeLimit;

/**
 * Tests whether one live value can be serialized, and discards the bytes. It deserializes nothing
 * and calls no listener. It reports no exception messages, because they may contain user data.
 */
public final class SerializationProbe {
  public static final int BYTES_MAX = SizeLimit.DEFAULT_BYTES;

  /** Bounds the heap that a probe uses: the stream keeps about 20 bytes for each object. */
  private static final int OBJECTS_MAX = 500_000;

  /**
   * The deepest nesting that a server deserializes. A stream does not expose its depth, so the
   * probe counts stack frames instead. The JVM truncates a stack trace at about this many frames,
   * so a full trace shows only that the value may be too deep.
   */
  private static final int DEPTH_MAX = 1_000;

  private static final int OBJECTS_PER_DEPTH_CHECK = 200;

  private static final List<String> WRITING_METHODS =
      Arrays.asList("writeObject", "writeReplace", "writeExternal");

  public static final ClassValue<Boolean> HAS_CONSTRUCTOR =
      new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return hasConstructor(type);
        }
      };

  /**
   * Why a value cannot be replicated or, from {@code BUSY} on, why the probe could not decide. If
   * several reasons apply, the first in this order is reported.
   */
  public enum Reason {
    /** The value contains an object that is not {@code Serializable}. */
    UNSERIALIZABLE,
    /** A class lacks the no-argument constructor that deserialization needs. */
    CONSTRUCTOR,
    /** Serialization threw an exception. */
    THROWS,
    /** Serialization overflowed the stack. */
    DEEP,
    /** The serialized size exceeds {@link #BYTES_MAX}. */
    LARGE,
    /** The value was locked, or changed while it was written. */
    BUSY,
    /** A part was skipped, because taking its lock could deadlock a request. */
    LOCKS,
    /** The value has too many objects to probe. */
    MANY,
    /** The value may be nested more deeply than a server deserializes. */
    NESTED,
    /** The value failed, but is an activation listener and may succeed after passivation. */
    LISTENER,
    /** Only a note: the value gets {@code sessionWillPassivate} after each request that uses it. */
    ACTIVATION,
    /** Only a note: an object in the value has {@link LostFields}. */
    INHERITED,
    /** Only a note: another attribute refers to the value, and gets a copy in a failover. */
    SHARED
  }

  public long byteCount;

  /** Null if the whole value was written. */
  public Reason reason;

  /** The name of the class that the reason is about. */
  public String offendingClass;

  /** The field that holds the unserializable object, as {@code CLASS.NAME}. Empty if unknown. */
  public String field = "";

  /** The classes of the written objects that have {@link LostFields}. */
  public final Set<Class<?>> classesWithLostFields = new LinkedHashSet<>();

  /** Those of the other attributes' values to which this value refers. */
  public Set<Object> heldValues = Collections.emptySet();

  /** The objects written so far, up to {@code OBJECTS_MAX}. */
  private final List<Object> written = new ArrayList<>();

  private final Object value;
  private final Collection<Object> otherValues;
  private Object unserializable;
  private Object lastLockingObject;
  private boolean hasQueue;
  private boolean isWritten;
  private volatile boolean isAbandoned;

  public SerializationProbe(Object value) {
    this(value, Collections.emptyList());
  }

  /** Creates a probe that also finds the {@link #heldValues} among {@code otherValues}. */
  public SerializationProbe(Object value, Collection<Object> otherValues) {
    this.otherValues = otherValues;
    this.value = value;
  }

  /** Serializes the value. This runs application code, which may never return. */
  public void run() {
    String type = value.getClass().getName();
    try (RecallingOutput out = new InspectingOutput()) {
      out.writeObject(value);
      out.flush();
      isWritten = true;
      heldValues = out.writtenAmong(otherValues);
    } catch (StackOverflowError error) {
      recordReason(Reason.DEEP, type);
    } catch (IOException | RuntimeException | LinkageError | AssertionError error) {
      String failingClass = failingClassOf(error, type);
      // A JDK collection that another thread is changing can throw various runtime exceptions.
      boolean wasModifiedConcurrently =
          error instanceof ConcurrentModificationException
              || (error instanceof RuntimeException && failingClass.startsWith("java.util."));
      if (byteCount > BYTES_MAX) recordReason(Reason.LARGE, type);
      else if (written.size() > OBJECTS_MAX) recordReason(Reason.MANY, type);
      else if (unserializable != null)
        recordReason(Reason.UNSERIALIZABLE, unserializable.getClass().getName());
      else recordReason(wasModifiedConcurrently ? Reason.BUSY : Reason.THROWS, failingClass);
    }
    if (reason == Reason.UNSERIALIZABLE) field = findField();
  }

  /** Makes {@link #run} stop at the next object, because the caller no longer waits for it. */
  public void abandon() {
    isAbandoned = true;
  }

  private void recordReason(Reason newReason, String type) {
    if (reason != null && reason.compareTo(newReason) <= 0) return;
    reason = newReason;
    offendingClass = type;
  }

  private static String failingClassOf(Throwable error, String fallback) {
    return Arrays.stream(error.getStackTrace())
        .filter(frame -> WRITING_METHODS.contains(frame.getMethodName()))
        .map(StackTraceElement::getClassName)
        .filter(name -> !name.equals(ObjectOutputStream.class.getName()))
        .findFirst()
        .orElse(fallback);
  }

  /**
   * Finds the field that holds the unserializable object. Frameworks wrap their beans and generate
   * the attribute names, so only the field leads a developer to the code.
   */
  private String findField() {
    for (int at = written.size() - 1; at >= 0 && !isAbandoned; at--) {
      Object holder = written.get(at);
      // Skip the JDK's own classes: reflective access to them logs a warning.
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
    } catch (IllegalAccessException | RuntimeException | LinkageError inaccessible) {
      return null;
    }
  }

  /** Checks the next object of the stream, and returns the object to write in its place. */
  private Object inspect(Object next) {
    written.add(next);
    int objects = written.size();
    if (isAbandoned || objects > OBJECTS_MAX) throw new CancellationException();
    Class<?> type = next.getClass();
    boolean isDepthCheckDue =
        reason == null && objects >= DEPTH_MAX && objects % OBJECTS_PER_DEPTH_CHECK == 0;
    if (isDepthCheckDue && Thread.currentThread().getStackTrace().length > DEPTH_MAX)
      recordReason(Reason.NESTED, type.getName());
    if (!(next instanceof Serializable)) {
      // Only remember the object: the stream will throw, but a writeObject may catch that.
      if (unserializable == null) unserializable = next;
      return next;
    }
    if (!HAS_CONSTRUCTOR.get(type)) recordReason(Reason.CONSTRUCTOR, type.getName());
    if (!LostFields.of(type).isEmpty()) classesWithLostFields.add(type);
    // A BlockingQueue writes its elements under a lock that Thread.holdsLock cannot detect.
    hasQueue |= next instanceof BlockingQueue;
    if (!LockGuard.MAY_LOCK.get(type)) return next;
    // Waiting for one lock while holding another could deadlock a request.
    if (hasQueue || (lastLockingObject != null && Thread.holdsLock(lastLockingObject)))
      return skip(type);
    if (UnlockedCopies.isSynchronizedWrapper(type)) {
      Object copy = UnlockedCopies.of(next);
      if (copy != null) return copy;
      // A synchronized ArrayList needs no copy: its writeReplace has already made a new wrapper,
      // whose lock no other thread holds.
      return next instanceof List ? next : skip(type);
    }
    lastLockingObject = next;
    return next;
  }

  private Object skip(Class<?> type) {
    recordReason(Reason.LOCKS, type.getName());
    return null;
  }

  /**
   * Whether the class has the no-argument constructor that deserialization needs. A missing one is
   * the most common reason why a value can be written but not read.
   */
  private static boolean hasConstructor(Class<?> type) {
    boolean isExternal =
        Externalizable.class.isAssignableFrom(type) && !Enum.class.isAssignableFrom(type);
    Class<?> constructedClass = type;
    while (!isExternal && Serializable.class.isAssignableFrom(constructedClass))
      constructedClass = constructedClass.getSuperclass();
    try {
      int modifiers = constructedClass.getDeclaredConstructor().getModifiers();
      if (Modifier.isPublic(modifiers)) return true;
      if (isExternal || Modifier.isPrivate(modifiers)) return false;
      return Modifier.isProtected(modifiers) || constructedClass.getPackage() == type.getPackage();
    } catch (NoSuchMethodException missing) {
      return false;
    }
  }

  private final class InspectingOutput extends RecallingOutput {
    InspectingOutput() throws IOException {
      super(new CountingStream());
      enableReplaceObject(true);
    }

    @Override
    protected Object replacementOf(Object next) {
      return inspect(next);
    }
  }

  private final class CountingStream extends OutputStream {
    @Override
    public void write(int one) {
      write(null, 0, 1);
    }

    @Override
    public void write(byte[] part, int from, int length) {
      if (isWritten) return;
      byteCount += length;
      if (isAbandoned || byteCount > BYTES_MAX) throw new CancellationException();
    }
  }
}
