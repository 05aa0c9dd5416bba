package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;

/**
 * Reading an upload of commons-fileupload 1.3 deletes the file of the original, so no check reads
 * one that is on disk.
 *
 * <p>Only its name tells such a class. Many carts have a finalizer too, and need their checks.
 */
final class Uploads {
  private static final String CLASS_NAME = "org.apache.commons.fileupload.disk.DiskFileItem";

  private Uploads() {}

  static boolean isUpload(Class<?> type) {
    return type != null && (type.getName().equals(CLASS_NAME) || isUpload(type.getSuperclass()));
  }

  /**
   * Whether a value names an existing file; a small upload names only a folder. It makes none of
   * the application's objects, and throws if the value is beyond the {@link StreamLimits}.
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
      hasFound |= next instanceof File && ((File) next).isFile();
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
