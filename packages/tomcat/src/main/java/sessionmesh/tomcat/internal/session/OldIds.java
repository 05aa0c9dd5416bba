package sessionmesh.tomcat.internal.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The old session ids of the logins that are waiting for the mesh, with one entry for each waiting
 * thread. Thread-safe: a list is replaced, never modified.
 */
final class OldIds {
  /** An id can have several entries, because both logins of a double click can wait at once. */
  private final ConcurrentMap<String, List<OldId>> byId = new ConcurrentHashMap<>();

  List<OldId> get(String id) {
    return byId.getOrDefault(id, Collections.emptyList());
  }

  void add(OldId entry) {
    byId.compute(
        entry.id,
        (id, others) -> {
          List<OldId> all = others == null ? new ArrayList<>() : new ArrayList<>(others);
          all.add(entry);
          return all;
        });
  }

  void remove(OldId entry) {
    byId.computeIfPresent(
        entry.id,
        (id, all) -> {
          List<OldId> others = new ArrayList<>(all);
          others.remove(entry);
          return others.isEmpty() ? null : others;
        });
  }
}
