package sessionmesh.tomcat.internal.value;

import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import sessionmesh.tomcat.internal.report.Problem;

/**
 * A deserialization filter that limits the depth, object count and array sizes of one value, and
 * then delegates to the JVM's own {@code jdk.serialFilter}.
 *
 * <p>It implements {@code ObjectInputFilter} as a dynamic proxy, because Java 8 has that interface
 * in a different package.
 */
final class StreamLimits implements InvocationHandler {
  private static final int DEPTH_MAX = 1_000;
  private static final int OBJECTS_MAX = 5_000_000;

  /**
   * How many array elements, over all arrays, a stream may allocate for each of its bytes. It is
   * more than 1 because a hash table can have more slots than its entries have bytes.
   */
  private static final int ELEMENTS_PER_BYTE_MAX = 8;

  /** The array elements that any stream may allocate, whatever its length. */
  private static final int ELEMENTS_BASE_ALLOWANCE = 1 << 20;

  static final String STACK_OVERFLOW_REASON = "more levels than the thread's stack holds";

  private static final FilterApi API = new FilterApi();

  // The filter runs for every object of a stream. With plain reflection in place of method handles,
  // it took a quarter of the time of a JSF page.
  private static final MethodHandle ARRAY_LENGTH = API.getterOf("arrayLength");
  private static final MethodHandle DEPTH = API.getterOf("depth");
  private static final MethodHandle REFERENCES = API.getterOf("references");

  private final Object jvmFilter;
  private long elementsLeft;
  private String exceededLimit;

  /** Thrown if a value exceeds one of the limits. */
  static final class ExceededException extends InvalidObjectException {
    private static final long serialVersionUID = 1L;

    ExceededException(String limit) {
      super("it has " + limit);
    }
  }

  private StreamLimits(Object jvmFilter, int length) {
    this.jvmFilter = jvmFilter;
    elementsLeft = ELEMENTS_BASE_ALLOWANCE + (long) ELEMENTS_PER_BYTE_MAX * length;
  }

  /**
   * Reads one object under these limits.
   *
   * @param length the size of the stream in bytes
   */
  static Object readObject(ObjectInputStream in, int length)
      throws IOException, ClassNotFoundException {
    StreamLimits limits = API.install(in, length);
    try {
      return in.readObject();
    } catch (IOException error) {
      throw limits.exceededLimit == null ? error : new ExceededException(limits.exceededLimit);
    } catch (StackOverflowError error) {
      throw new ExceededException(STACK_OVERFLOW_REASON);
    }
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getDeclaringClass() == Object.class) return method.invoke(this, arguments);
    Object info = arguments[0];
    elementsLeft -= Math.max(0, (long) ARRAY_LENGTH.invokeExact(info));
    if (elementsLeft < 0) exceededLimit = "arrays that are far longer than its bytes";
    if ((long) DEPTH.invokeExact(info) > DEPTH_MAX)
      exceededLimit = "more than " + DEPTH_MAX + " levels";
    if ((long) REFERENCES.invokeExact(info) > OBJECTS_MAX) {
      exceededLimit = "more than " + OBJECTS_MAX + " objects";
    }
    if (exceededLimit != null) return API.rejected;
    return jvmFilter == null ? API.undecided : method.invoke(jvmFilter, info);
  }

  private static final class FilterApi {
    final Object rejected;
    final Object undecided;
    private final boolean isJava8 = System.getProperty("java.specification.version").equals("1.8");
    private final Class<?> filterClass;
    private final Class<?> filterInfoClass;
    private final Method getSerialFilter;
    private final Method setObjectInputFilter;

    FilterApi() {
      String name = (isJava8 ? "sun.misc" : "java.io") + ".ObjectInputFilter";
      try {
        filterClass = Class.forName(name);
        filterInfoClass = Class.forName(name + "$FilterInfo");
        Class<?> status = Class.forName(name + "$Status");
        rejected = status.getField("REJECTED").get(null);
        undecided = status.getField("UNDECIDED").get(null);
        Class<?> config = Class.forName(name + "$Config");
        getSerialFilter = config.getMethod("getSerialFilter");
        setObjectInputFilter =
            isJava8
                ? config.getMethod("setObjectInputFilter", ObjectInputStream.class, filterClass)
                : ObjectInputStream.class.getMethod("setObjectInputFilter", filterClass);
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
      }
    }

    MethodHandle getterOf(String name) {
      try {
        return MethodHandles.publicLookup()
            .unreflect(filterInfoClass.getMethod(name))
            .asType(MethodType.methodType(long.class, Object.class));
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
      }
    }

    StreamLimits install(ObjectInputStream in, int length) {
      try {
        StreamLimits limits = new StreamLimits(getSerialFilter.invoke(null), length);
        ClassLoader loader = StreamLimits.class.getClassLoader();
        Object proxy = Proxy.newProxyInstance(loader, new Class<?>[] {filterClass}, limits);
        if (isJava8) setObjectInputFilter.invoke(null, in, proxy);
        else setObjectInputFilter.invoke(in, proxy);
        return limits;
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException(Problem.SM_TOMCAT_UNSUPPORTED.message(), error);
      }
    }
  }
}
