package sessionmesh.tomcat.internal.evolution;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * How to read values whose class has changed since they were written. All streams of one class
 * loader share an instance. Thread-safe.
 */
public final class ClassChangePolicy {
  /** Whether harmless class changes are accepted. If false, they are rejected like any other. */
  final boolean isTolerant;

  /**
   * The names of the classes that Java has rejected as incompatible. Only classes that exist in the
   * application are added, so the set is bounded.
   */
  final Set<String> rejectedClasses = ConcurrentHashMap.newKeySet();

  /**
   * Is notified of elements that do not match their field's generic type, in values that plain Java
   * reads without error. If null, such values are not checked.
   */
  final Consumer<ReadFailure> onTypeMismatch;

  public ClassChangePolicy(boolean isTolerant) {
    this(isTolerant, null);
  }

  private ClassChangePolicy(boolean isTolerant, Consumer<ReadFailure> onTypeMismatch) {
    this.isTolerant = isTolerant;
    this.onTypeMismatch = onTypeMismatch;
  }

  /** Whether the values are read only to check a release. */
  public boolean isReleaseCheck() {
    return onTypeMismatch != null;
  }

  public ClassChangePolicy forReleaseCheck(Consumer<ReadFailure> listener) {
    return new ClassChangePolicy(isTolerant, listener);
  }
}
