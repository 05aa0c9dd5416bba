package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.regex.Pattern;

/**
 * A value that has a finalizer and names an existing file may own that file, as an upload does. A
 * copy that is made for a check would take or delete the file, so no check makes one.
 *
 * <p>A finalizer alone is no reason to skip a check: many carts have one that is empty or only
 * logs.
 */
final class Finalizers {
  /** A user may have typed the text, so it must not make Windows connect to another host. */
  private static final Pattern LOCAL_PATH = Pattern.compile("/\\w|[A-Za-z]:[/\\\\]");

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

  /**
   * Whether a value holds a File or an absolute path at which there is a file. It makes none of the
   * application's objects, and throws if the value is beyond the {@link StreamLimits}.
   */
  static boolean namesFile(byte[] bytes) throws IOException {
    try (FileSearch search = new FileSearch(bytes)) {
      try {
        StreamLimits.readObject(search, bytes.length);
      } catch (StreamLimits.ExceededException error) {
        throw error;
      } catch (IOException | ClassNotFoundException | RuntimeException expected) {
        // Without its classes, no stream can be read to a result.
      }
      return search.hasFound;
    }
  }

  /** Java walks through the data of a class that it does not find, and reports that at the end. */
  private static final class FileSearch extends ObjectInputStream {
    private boolean hasFound;

    FileSearch(byte[] bytes) throws IOException {
      super(new ByteArrayInputStream(bytes, 1, bytes.length - 1));
      enableResolveObject(true);
    }

    @Override
    protected Object resolveObject(Object next) {
      boolean isPath =
          next instanceof File
              || next instanceof String && LOCAL_PATH.matcher((String) next).lookingAt();
      if (isPath && !hasFound) hasFound = new File(next.toString()).isFile();
      return next;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description) throws ClassNotFoundException {
      String name = description.getName();
      if (name.equals(File.class.getName())) return File.class;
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
