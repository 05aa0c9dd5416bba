package sessionmesh.tomcat.internal.value;

import java.io.EOFException;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectStreamClass;
import java.io.OptionalDataException;
import java.io.StreamCorruptedException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sessionmesh.tomcat.internal.evolution.ClassChangePolicy;
import sessionmesh.tomcat.internal.evolution.ReadFailure;
import sessionmesh.tomcat.internal.evolution.TolerantInput;
import sessionmesh.tomcat.internal.jvm.ContextClassLoaders;
import sessionmesh.tomcat.internal.report.Problem;
import sessionmesh.tomcat.internal.report.Warnings;

/**
 * Converts an attribute's value to bytes and back. The first byte is a tag: {@code s} (String),
 * {@code i} (Integer), {@code l} (Long), {@code d} (Double) or {@code b} (Boolean) before UTF-8
 * text, or {@code j} before a JDK object stream. If a key is configured, a MAC follows each object
 * stream.
 *
 * <p>Each attribute has its own stream, so an unreadable attribute does not affect the others. An
 * object that two attributes share is read back as two objects.
 */
public final class AttributeCodec {
  private static final int ATTEMPTS_MAX = 8;
  private static final int UNLIMITED = Integer.MAX_VALUE;
  private static final List<Class<?>> IMMUTABLE_TYPES =
      Arrays.asList(
          String.class,
          Integer.class,
          Long.class,
          Boolean.class,
          Double.class,
          Float.class,
          Short.class,
          Byte.class,
          Character.class,
          BigDecimal.class,
          BigInteger.class,
          UUID.class,
          Locale.class,
          Instant.class,
          LocalDate.class,
          LocalDateTime.class);
  private static final Map<String, Class<?>> PRIMITIVES =
      Stream.of(
              boolean.class,
              byte.class,
              char.class,
              short.class,
              int.class,
              long.class,
              float.class,
              double.class,
              void.class)
          .collect(Collectors.toMap(Class::getName, type -> type));

  private final ClassAllowList allowList;
  private final List<String> keys;
  private final ValueSigner signer;
  private final ClassLoader loader;
  private final ClassChangePolicy changePolicy;
  private Warnings warnings = new Warnings();
  private SizeLimit sizeLimit = SizeLimit.NONE;

  /** Whether signed values may have any class. */
  private final boolean trustsSigned;

  /**
   * Creates a codec that does not tolerate changed classes.
   *
   * @param loader the web application's class loader, from which classes are resolved
   */
  public AttributeCodec(
      ClassAllowList allowList, List<String> keys, String application, ClassLoader loader) {
    this(allowList, keys, application, loader, new ClassChangePolicy(false));
  }

  /** Creates a codec with a policy for classes that change between releases. */
  public AttributeCodec(
      ClassAllowList allowList,
      List<String> keys,
      String application,
      ClassLoader loader,
      ClassChangePolicy changePolicy) {
    this.changePolicy = changePolicy;
    this.allowList = allowList;
    this.keys = keys;
    this.loader = loader;
    signer = new ValueSigner(keys, application);
    trustsSigned = allowList.hasWildcard && !keys.isEmpty();
  }

  /** Makes a new codec use the application's {@link Warnings}, so that each is logged only once. */
  public AttributeCodec withWarnings(Warnings shared) {
    warnings = shared;
    return this;
  }

  /** Makes a new codec stop each {@link #snapshot} at the sidecar's limit. */
  public AttributeCodec withSizeLimit(SizeLimit limit) {
    sizeLimit = limit;
    return this;
  }

  public SizeLimit sizeLimit() {
    return sizeLimit;
  }

  /** A codec for the principals of an application, or of a single sign-on. */
  public AttributeCodec forPrincipals(String application) {
    return new AttributeCodec(allowList.withPrincipals(), keys, application, loader, changePolicy)
        .withWarnings(warnings);
  }

  /**
   * Returns a codec for checking a release against stored sessions. It also reports elements that
   * do not match their field's generic type. A value with {@link Uploads an upload on disk} is read
   * as null, after its classes have been checked.
   */
  public AttributeCodec forReleaseCheck(String application, Consumer<ReadFailure> onTypeMismatch) {
    return new AttributeCodec(
        allowList, keys, application, loader, changePolicy.forReleaseCheck(onTypeMismatch));
  }

  /** Whether a value cannot be changed in place, so that only setting it can change it. */
  public static boolean isImmutable(Object value) {
    return value instanceof Enum || IMMUTABLE_TYPES.contains(value.getClass());
  }

  /** Whether the value's own class is allowed. Nested classes are checked during serialization. */
  public boolean allows(Object value) {
    return trustsSigned || allowList.allows(value.getClass(), loader);
  }

  /**
   * Encodes a value.
   *
   * @throws IOException if the value contains an object that is not serializable or not allowed
   */
  public byte[] encode(Object value) throws IOException {
    if (value instanceof Integer) return tagged('i', value.toString());
    if (value instanceof Long) return tagged('l', value.toString());
    if (value instanceof Boolean) return tagged('b', value.toString());
    if (value instanceof Double) return tagged('d', value.toString());
    if (value instanceof String) {
      byte[] bytes = tagged('s', (String) value);
      // UTF-8 cannot represent a lone surrogate, so such a string is serialized as an object.
      if (text(bytes).equals(value)) return bytes;
    }
    return serialize(value);
  }

  /** Like {@link #encode}, for an {@link #isImmutable immutable} value and within the limit. */
  public byte[] snapshotImmutable(Object value, int storedLength) throws IOException {
    int bytesMax = sizeLimit.bytesMax(storedLength);
    if (value instanceof String && ((String) value).length() > bytesMax)
      throw new SizeLimit.ExceededException(bytesMax);
    return encode(value);
  }

  /**
   * Serializes a value that no thread is changing, and warns if a failover would lose the value or
   * some of its fields.
   */
  public byte[] encodeAndCheck(String name, Object value) throws IOException {
    AllowedOutput written = write(value, UnaryOperator.identity(), UNLIMITED);
    byte[] bytes = written.bytes.toByteArray();
    warnOfLostFields(name, written);
    try {
      if (!written.hasUpload) deserialize(bytes, trustsSigned);
    } catch (IOException | ClassNotFoundException | RuntimeException | Error error) {
      // This read only serves the warning, so no failure of it may fail the request.
      warnIfUnreadable(name, error);
    }
    return bytes;
  }

  /**
   * Returns the bytes to store for an encoded value. Only object streams are signed, because
   * reading text runs no code.
   */
  public byte[] sign(String field, byte[] encoded) {
    return encoded[0] == 'j' ? signer.sign(field, encoded) : encoded;
  }

  public Object copy(Object value) throws IOException, ClassNotFoundException {
    return deserialize(serialize(value), trustsSigned);
  }

  /**
   * Serializes a value that another thread may be changing, and retries until the result is
   * consistent.
   *
   * <p>Some collections, such as HashMap, can miss a concurrent change and write a wrong count. So
   * changed bytes are verified by deserializing them, unless they contain {@link Uploads an upload
   * on disk}.
   *
   * @param before the digest of the value's last known bytes, or null
   * @param isShared whether other requests use the value, in which case two consecutive passes must
   *     also produce the same bytes
   * @throws BusyException if the value keeps changing
   * @throws SizeLimit.ExceededException if the value is too large
   */
  public byte[] snapshot(Object value, Digest before, boolean isShared) throws IOException {
    return snapshot(null, value, before, 0, isShared, null, (stream, isChanged) -> {});
  }

  /**
   * Like {@link #snapshot(Object, Digest, boolean)}, with warnings and a guard.
   *
   * @param name the attribute's name, for warnings about data that a failover would lose; null for
   *     no warnings
   * @param storedLength the size of the attribute in the mesh, below which no value is stopped
   * @param guard returns the object to write in place of each object; may be null
   * @param onWritten gets the stream of the result, and whether its bytes differ from {@code
   *     before}
   */
  public byte[] snapshot(
      String name,
      Object value,
      Digest before,
      int storedLength,
      boolean isShared,
      UnaryOperator<Object> guard,
      BiConsumer<RecallingOutput, Boolean> onWritten)
      throws IOException {
    Exception cause = null;
    byte[] previous = null;
    for (int tries = 0; tries < ATTEMPTS_MAX; tries++) {
      try {
        AllowedOutput written =
            write(value, guard == null ? UnaryOperator.identity() : guard, storedLength);
        byte[] bytes = written.bytes.toByteArray();
        boolean isChanged = !isSame(before, bytes);
        boolean isStable = !isChanged || !isShared || Arrays.equals(bytes, previous);
        previous = bytes;
        if (!isStable) continue;
        onWritten.accept(written, isChanged);
        if (!isChanged) return bytes;
        warnOfLostFields(name, written);
        boolean hasUploadOnDisk = written.hasUpload && Uploads.refersToExistingFile(bytes);
        return hasUploadOnDisk ? bytes : readBack(name, bytes, before);
      } catch (ConcurrentModificationException
          | IndexOutOfBoundsException
          | NoSuchElementException
          | OptionalDataException
          | StreamCorruptedException
          | EOFException error) {
        cause = error;
      } catch (NullPointerException error) {
        // Linked collections fail like this in the middle of a change.
        if (!isShared) throw error;
        cause = error;
      }
    }
    // No other request can have corrupted the stream, so the class cannot read what it writes.
    if (!isShared && cause instanceof IOException) throw (IOException) cause;
    throw new BusyException("another thread keeps changing it", cause);
  }

  /**
   * Whether the value serializes to the bytes of {@code before}, in a single pass.
   *
   * @param guard returns the object to write in place of each object
   */
  public boolean encodesAs(Object value, Digest before, UnaryOperator<Object> guard)
      throws IOException {
    return isSame(before, write(value, guard, UNLIMITED).bytes.toByteArray());
  }

  /** The value cannot be encoded now, but may be later. */
  public static final class BusyException extends IOException {
    private static final long serialVersionUID = 1L;

    private BusyException(String reason, Exception cause) {
      super(reason, cause);
    }

    public static BusyException locked() {
      return new BusyException("another thread keeps it locked", null);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  /** Thrown for a class that the option {@code allow} does not permit. */
  public static final class NotAllowedException extends InvalidClassException {
    private static final long serialVersionUID = 1L;

    NotAllowedException(String className, String reason) {
      super(className, reason);
    }
  }

  /**
   * Verifies new bytes by deserializing them, and returns the bytes to store. If the deserialized
   * copy serializes to the previous bytes, the value is unchanged, and those are returned. For
   * example, a lock's bytes say whether it is held, but it is always deserialized as unlocked.
   *
   * @throws IOException if the stream is corrupt, or exceeds the {@link StreamLimits}
   */
  private byte[] readBack(String name, byte[] bytes, Digest before) throws IOException {
    try {
      Object copy = deserialize(bytes, trustsSigned);
      if (before == null || before.length != bytes.length) return bytes;
      byte[] reserialized = serialize(copy);
      return isSame(before, reserialized) ? reserialized : bytes;
    } catch (StreamLimits.ExceededException
        | OptionalDataException
        | StreamCorruptedException
        | EOFException error) {
      throw error;
    } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError error) {
      // The class itself is at fault, so a retry would not help.
      warnIfUnreadable(name, error);
      return bytes;
    }
  }

  private void warnOfLostFields(String name, AllowedOutput written) {
    if (name == null) return;
    for (Class<?> type : written.classesWithLostFields) {
      warnings.warnOnce(Problem.SM_TOMCAT_FIELD_LOST, type.getName(), name, LostFields.of(type));
    }
  }

  private void warnIfUnreadable(String name, Throwable error) {
    ReadFailure failure = name == null ? null : ReadBackFailures.explain(error);
    if (failure != null)
      warnings.warnOnce(Problem.SM_TOMCAT_READ_BACK, failure.reason, name, failure.remedy);
  }

  /**
   * Decodes the stored bytes of a field. Throws if a class is missing here, has changed
   * incompatibly, or is not allowed.
   */
  public Object decode(String field, byte[] bytes) throws IOException, ClassNotFoundException {
    switch (bytes.length == 0 ? 0 : bytes[0]) {
      case 's':
        return text(bytes);
      case 'i':
        return Integer.valueOf(text(bytes));
      case 'l':
        return Long.valueOf(text(bytes));
      case 'b':
        return Boolean.valueOf(text(bytes));
      case 'd':
        return Double.valueOf(text(bytes));
      case 'j':
        return deserialize(bytes, trustsSigned && signer.isSigned(field, bytes));
      default:
        if (Sealer.isSealed(bytes)) throw new IOException("no key of `keyFile` opens it");
        throw new IOException("it was written by a later version of session-mesh");
    }
  }

  private static boolean isSame(Digest before, byte[] bytes) {
    return before != null && before.matchesBytes(bytes);
  }

  private byte[] serialize(Object value) throws IOException {
    return write(value, null, UNLIMITED).bytes.toByteArray();
  }

  private AllowedOutput write(Object value, UnaryOperator<Object> guard, int bytesMin)
      throws IOException {
    SizeLimit.Buffer bytes = new SizeLimit.Buffer(sizeLimit.bytesMax(bytesMin));
    bytes.write('j');
    ClassLoader previousLoader = ContextClassLoaders.swap(loader);
    try {
      // It stays open, because closing would make it forget its objects.
      AllowedOutput out = new AllowedOutput(bytes, guard);
      out.writeObject(value);
      out.flush();
      return out;
    } catch (StackOverflowError error) {
      throw new StreamLimits.ExceededException(StreamLimits.STACK_OVERFLOW_REASON);
    } finally {
      ContextClassLoaders.swap(previousLoader);
      bytes.throwIfExceeded();
    }
  }

  private Object deserialize(byte[] bytes, boolean isTrusted)
      throws IOException, ClassNotFoundException {
    ClassLoader previousLoader = ContextClassLoaders.swap(loader);
    try {
      while (true) {
        AllowedInput in = new AllowedInput(bytes, isTrusted);
        try {
          Object value = StreamLimits.readObject(in, bytes.length);
          in.checkElements();
          return value;
        } catch (InvalidClassException rejection) {
          if (!in.prepareRetry(rejection)) throw rejection;
        } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError error) {
          if (in.hasSkippedUpload && in.firstMissingClass != null) throw in.firstMissingClass;
          if (in.hasSkippedUpload && !(error instanceof LinkageError)) return null;
          if (in.firstMissingClass != null && !(error instanceof ClassNotFoundException))
            error.addSuppressed(in.firstMissingClass);
          throw error;
        }
      }
    } finally {
      ContextClassLoaders.swap(previousLoader);
    }
  }

  private static byte[] tagged(char tag, String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    byte[] bytes = new byte[utf8.length + 1];
    bytes[0] = (byte) tag;
    System.arraycopy(utf8, 0, bytes, 1, utf8.length);
    return bytes;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8);
  }

  private NotAllowedException notAllowed(String className) {
    String reason = "not among the classes that `allow` names";
    return new NotAllowedException(
        className, trustsSigned ? reason + ", and not signed with a key of `keyFile`" : reason);
  }

  /**
   * An object stream that rejects classes that are not allowed, because no server would read them.
   */
  private final class AllowedOutput extends RecallingOutput {
    /**
     * Whether a class was rejected. The stream then serializes the exception itself, whose class
     * must not be rejected too, or the error would name the wrong class.
     */
    private boolean hasRejectedClass;

    /**
     * The written classes that have {@link LostFields}. They are collected in {@code
     * replaceObject}, because {@code annotateClass} also sees superclasses and Class constants.
     */
    private final Set<Class<?>> classesWithLostFields = new LinkedHashSet<>();

    private boolean hasUpload;
    private final SizeLimit.Buffer bytes;
    private final UnaryOperator<Object> guard;

    AllowedOutput(SizeLimit.Buffer bytes, UnaryOperator<Object> guard) throws IOException {
      super(bytes);
      this.bytes = bytes;
      this.guard = guard;
      enableReplaceObject(guard != null);
    }

    @Override
    protected Object replacementOf(Object value) {
      // Past the size limit, null skips the object's content.
      if (bytes.isExceeded()) return null;
      if (!LostFields.of(value.getClass()).isEmpty()) classesWithLostFields.add(value.getClass());
      return guard.apply(value);
    }

    @Override
    protected void annotateClass(Class<?> type) throws IOException {
      hasUpload |= Uploads.isUpload(type);
      if (trustsSigned || hasRejectedClass || allowList.allows(type, loader)) return;
      hasRejectedClass = true;
      throw notAllowed(type.getName());
    }

    @Override
    protected void annotateProxyClass(Class<?> type) throws IOException {
      for (Class<?> each : type.getInterfaces()) annotateClass(each);
    }
  }

  /**
   * An object stream that resolves only allowed classes, with the web application's class loader.
   */
  private final class AllowedInput extends TolerantInput {
    private final byte[] bytes;
    private final boolean isTrusted;

    /**
     * The first class that was not found. Java keeps reading after a missing class, so a later
     * exception could hide this one.
     */
    private ClassNotFoundException firstMissingClass;

    /** Whether a release check has skipped an upload, so that the value is incomplete. */
    private boolean hasSkippedUpload;

    AllowedInput(byte[] bytes, boolean isTrusted) throws IOException {
      super(bytes, 1, changePolicy);
      this.bytes = bytes;
      this.isTrusted = isTrusted;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass descriptor)
        throws IOException, ClassNotFoundException {
      Class<?> primitive = PRIMITIVES.get(descriptor.getName());
      Class<?> type = primitive != null ? primitive : load(descriptor.getName());
      if (!changePolicy.isReleaseCheck()
          || !Uploads.isUpload(type)
          || !Uploads.refersToExistingFile(bytes)) return type;
      // If the serialVersionUID differs, let Java reject the class. It does so before it creates an
      // object.
      ObjectStreamClass local = ObjectStreamClass.lookup(type);
      if (local == null || local.getSerialVersionUID() != descriptor.getSerialVersionUID())
        return type;
      hasSkippedUpload = true;
      throw new ClassNotFoundException(type.getName());
    }

    @Override
    @SuppressWarnings("deprecation") // reason: a stream needs the class, not an instance
    protected Class<?> resolveProxyClass(String[] names)
        throws IOException, ClassNotFoundException {
      Class<?>[] interfaces = new Class<?>[names.length];
      ClassLoader proxyLoader = loader;
      for (int at = 0; at < names.length; at++) {
        interfaces[at] = load(names[at]);
        // A proxy for a non-public interface must be defined by that interface's class loader.
        if (!Modifier.isPublic(interfaces[at].getModifiers()))
          proxyLoader = interfaces[at].getClassLoader();
      }
      return Proxy.getProxyClass(proxyLoader, interfaces);
    }

    private Class<?> load(String name) throws IOException, ClassNotFoundException {
      boolean isAllowedByName = isTrusted || allowList.allows(name);
      if (!isAllowedByName && !allowList.needsLoadedClass()) throw notAllowed(name);
      try {
        Class<?> type = Class.forName(name, false, loader);
        if (!isAllowedByName && !allowList.allows(type, loader)) throw notAllowed(name);
        return type;
      } catch (ClassNotFoundException error) {
        if (firstMissingClass == null) firstMissingClass = error;
        throw error;
      }
    }
  }

  /**
   * Returns the digest of the encoded value, or null if it cannot be encoded. A save of the value
   * reports that failure.
   */
  public Digest digestOf(Object value) {
    try {
      return new Digest(encode(value));
    } catch (IOException | RuntimeException | LinkageError error) {
      return null;
    }
  }
}
