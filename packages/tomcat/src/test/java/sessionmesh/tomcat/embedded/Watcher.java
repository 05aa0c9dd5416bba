package sessionmesh.tomcat.embedded;

import static sessionmesh.kit.Patience.untilEquals;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Runs the rounds of a Manager's watcher, so that a test need not wait a second for each. */
final class Watcher {
  private final Object watcher;

  /** From now on, no round runs by itself. */
  Watcher(Server server) throws Exception {
    watcher = fieldOf(server.manager(), "watcher");
    Thread thread = (Thread) fieldOf(watcher, "thread");
    thread.interrupt();
    thread.join();
  }

  /** Whether the Tomcat has a copy of this session. Unlike a lookup, this loads nothing. */
  static boolean hasCopy(Server server, String id) throws ReflectiveOperationException {
    return hasCopy(server, "", id);
  }

  static boolean hasCopy(Server server, String path, String id)
      throws ReflectiveOperationException {
    Object cache = fieldOf(server.context(path).getManager(), "cache");
    for (String each : List.of("live", "unresolved")) {
      if (((Map<?, ?>) fieldOf(cache, each)).containsKey(id)) return true;
    }
    return false;
  }

  void round() throws ReflectiveOperationException {
    Method round = watcher.getClass().getDeclaredMethod("round");
    round.setAccessible(true);
    round.invoke(watcher);
  }

  void runUntil(Object expected, Callable<?> actual) throws Exception {
    untilEquals(
        expected,
        () -> {
          round();
          return actual.call();
        });
  }

  private static Object fieldOf(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
