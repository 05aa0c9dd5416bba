package sessionmesh.tomcat.internal.evolution;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** What the streams of one class loader share. */
public final class ClassChangePolicy {
  /** If not, a harmless change is refused like any other. */
  final boolean isOn;

  /** The classes that Java has refused. It had loaded each, so the application bounds them. */
  final Set<String> refused = ConcurrentHashMap.newKeySet();

  /** Hears of the misfits in values that Java reads by itself. If null, nobody looks for them. */
  final Consumer<ReadFailure> onMisfit;

  public ClassChangePolicy(boolean isOn) {
    this(isOn, null);
  }

  private ClassChangePolicy(boolean isOn, Consumer<ReadFailure> onMisfit) {
    this.isOn = isOn;
    this.onMisfit = onMisfit;
  }

  /** Whether the values are read only to check a release. */
  public boolean isCheck() {
    return onMisfit != null;
  }

  public ClassChangePolicy reporting(Consumer<ReadFailure> listener) {
    return new ClassChangePolicy(isOn, listener);
  }
}
