package sessionmesh.tomcat.internal.value;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;

/**
 * Detects commons-fileupload items whose content is in a file on disk. In version 1.3,
 * deserializing such an item deletes the original's file, so read-backs and release checks must
 * skip it.
 *
 * <p>The class is recognized by name. Testing for a finalizer would also match many application
 * classes, such as shopping carts, that should be checked.
 */
final class Uploads {
  private static final String CLASS_NAME = "org.apache.commons.fileupload.disk.DiskFileItem";

  private Uploads() {}

  static boolean isUpload(Class<?> type) {
    return type != null && (type.getName().equals(CLASS_NAME) || isUpload(type.getSuperclass()));
  }

  /**
   * Whether a serialized value refers to an existing file. A small upload stays in memory and
   * refers only to a directory. No application object is instantiated.
   *
   * @throws IOException if the value exceeds the {@link StreamLimits}
   */
  static boolean refersToExistingFile(byte[] bytes) throws IOException {
    try (FileSearch search = new FileSearch(bytes)) {
      try {
        StreamLimits.readObject(search, bytes.length);
      } catch (StreamLimits.ExceededException error) {
        throw error;
      } catch (IOException | ClassNotFoundException | RuntimeException expected) {
        // FileSearch resolves almost no class, so reading is expected to fail.
      }
      return search.hasFound;
    }
  }

  /**
   * Finds the File objects in a stream without resolving application classes. This works because
   * Java reads through the data of a missing class, and throws only at the end.
   */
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
    protected Class<?> resolveClass(ObjectStreamClass descriptor) throws ClassNotFoundException {
      String name = descriptor.getName();
      if (name.equals(File.class.getName())) return File.class;
      // Resolve primitive arrays such as `[I`: Java needs the class to know the element size.
      if (name.length() == 2 && name.charAt(0) == '[') return Class.forName(name);
      throw new ClassNotFoundException(name);
    }

    @Override
    protected Class<?> resolveProxyClass(String[] names) throws ClassNotFoundException {
      throw new ClassNotFoundException();
    }
  }
}
