package sessionmesh.tomcat.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import javax.tools.ToolProvider;
import sessionmesh.tomcat.internal.evolution.ClassChangePolicy;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.ClassAllowList;

/** The classes of one source file, which write and read the attribute "x". */
final class Release {
  private static final List<String> KEYS = Collections.singletonList("a key of sixteen letters");

  private final ClassLoader loader;

  Release(Path parent, String name, String source) throws IOException {
    Path folder = Files.createTempDirectory(parent, name);
    Path file = Files.write(folder.resolve(name + ".java"), Collections.singleton(source));
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, file.toString()));
    loader = new URLClassLoader(new URL[] {folder.toUri().toURL()});
  }

  /** The stored bytes of a new object. */
  byte[] store(String type) throws IOException, ReflectiveOperationException {
    return codec().sign("a:x", codec().encode(create(type)));
  }

  Object create(String type) throws ReflectiveOperationException {
    return loader.loadClass(type).getConstructor().newInstance();
  }

  /** As the Manager reads it. */
  Object decode(byte[] bytes) throws IOException, ClassNotFoundException {
    return codec().decode("a:x", bytes);
  }

  /** As the check reads it. */
  ReadResult read(byte[] bytes) {
    return new ReleaseReader("", "shop", codec(), KEYS, false)
        .read("id", Collections.singletonMap("a:x", bytes));
  }

  AttributeCodec codec() {
    return new AttributeCodec(
        new ClassAllowList("*", false), KEYS, "shop", loader, new ClassChangePolicy(true));
  }
}
