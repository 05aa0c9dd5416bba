package sessionmesh.tomcat.embedded;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The merge table of the collections, for two sides that have not seen each other's changes. */
final class CollectionModel {
  enum Kind {
    LIST,
    SET,
    MAP
  }

  enum Verb {
    ADD,
    EDIT,
    REMOVE,
    CLEAR
  }

  /** A list's keys are unique, and a set has no values. No value occurs twice. */
  record Step(int side, Verb verb, String key, int value) {}

  private static final class Addition {
    final String key;

    /** What each side sees; null if it has not seen the addition, or has removed it. */
    final Integer[] values = new Integer[2];

    int savedLast;
    boolean isRemoved;

    Addition(String key) {
      this.key = key;
    }
  }

  final Kind kind;
  private final List<Addition> additions = new ArrayList<>();

  CollectionModel(Kind kind) {
    this.kind = kind;
  }

  /** Returns what to run when the step is saved, which decides between two edits. */
  Runnable apply(Step step) {
    List<Addition> seen = new ArrayList<>(additions);
    seen.removeIf(each -> each.values[step.side] == null);
    if (step.verb != Verb.CLEAR) seen.removeIf(each -> !each.key.equals(step.key));
    boolean isRemoval = step.verb == Verb.REMOVE || step.verb == Verb.CLEAR;
    Addition written = null;
    if (step.verb == Verb.ADD && seen.isEmpty()) {
      written = new Addition(step.key);
      additions.add(written);
    } else if (!isRemoval) {
      if (kind == Kind.SET || seen.isEmpty()) return () -> {};
      // A put on a key that both sides added keeps the first of the two additions.
      written = seen.remove(0);
    }
    for (Addition each : seen) {
      each.values[step.side] = null;
      each.isRemoved = true;
    }
    if (written == null) return () -> {};
    Addition target = written;
    target.values[step.side] = step.value;
    return () -> target.savedLast = step.value;
  }

  void merge() {
    additions.removeIf(each -> each.isRemoved);
    for (Addition each : additions) {
      each.values[0] = each.savedLast;
      each.values[1] = each.savedLast;
    }
  }

  Map<String, Integer> contentOn(int side) {
    Map<String, Integer> content = new LinkedHashMap<>();
    for (Addition each : additions) {
      if (each.values[side] != null) content.put(each.key, each.values[side]);
    }
    return content;
  }

  /** The collection's {@code toString}. */
  String textOn(int side) {
    Map<String, Integer> content = contentOn(side);
    return switch (kind) {
      case LIST -> content.entrySet().toString();
      case SET -> content.keySet().toString();
      case MAP -> content.toString();
    };
  }
}
