package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;

/**
 * An object with a finalizer owns something outside of the heap, as an upload owns its file. A copy
 * that is made for a check would take or delete that, so no check makes one.
 */
final class Finalizers {
  private static final ClassValue<Boolean> DECLARES =
      new ClassValue<Boolean>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          Class<?> parent = type.getSuperclass();
          if (parent == null || type == Enum.class) return false;
          try {
            type.getDeclaredMethod("finalize");
            return true;
          } catch (NoSuchMethodException | LinkageError none) {
            return get(parent);
          }
        }
      };

  private Finalizers() {}

  static boolean isIn(Class<?> type) {
    return DECLARES.get(type);
  }

  /** Throws if a value is beyond the {@link StreamLimits}. It makes none of its objects. */
  static void checkLimits(byte[] bytes) throws StreamLimits.ExceededException {
    try (ObjectInputStream in = new ClasslessInput(bytes)) {
      StreamLimits.readObject(in, bytes.length);
    } catch (StreamLimits.ExceededException error) {
      throw error;
    } catch (IOException | ClassNotFoundException | RuntimeException expected) {
      // Without its classes, no stream can be read to a result.
    }
  }

  /** Java walks through the data of a class that it does not find, and reports that at the end. */
  private static final class ClasslessInput extends ObjectInputStream {
    ClasslessInput(byte[] bytes) throws IOException {
      super(new ByteArrayInputStream(bytes, 1, bytes.length - 1));
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description) throws ClassNotFoundException {
      String name = description.getName();
      // Only its class tells the size of the elements in an array such as `[I`.
      if (name.length() == 2 && name.charAt(0) == '[') return Class.forName(name);
      throw new ClassNotFoundException(name);
    }

    @Override
    protected Class<?> resolveProxyClass(String[] names) throws ClassNotFoundException {
      throw new ClassNotFoundException();
    }
  }
}
