package sessionmesh.tomcat.internal.session;

import static java.util.Arrays.asList;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import sessionmesh.tomcat.AttributeException;
import sessionmesh.tomcat.internal.sidecar.ScriptedSidecar;

/** Stores sessions for MESH.* commands, and writes down what it was asked. */
final class FakeMesh {
  /**
   * Such as "load s1", "peek s1" (without renewing), "look s1" (without the peers either), "update
   * s1 +a:x -a:y" or "destroy s1".
   */
  final List<String> asked = new ArrayList<>();

  /** How the next commands end: "ok", "down", "tooLarge", a status, or a flag of the reply. */
  final Deque<String> answers = new ArrayDeque<>();

  final Map<String, Stored> sessions = new HashMap<>();

  /** The names that were logged out after the first login. */
  final List<String> revoked = new ArrayList<>();

  int nowMs = 1;
  boolean hasIdKey = true;
  List<String> last = Collections.emptyList();

  static final class Stored {
    final Map<String, String> fields = new TreeMap<>();
    long idleMs;
    int revision;
  }

  Object answer(List<String> words) {
    String name = words.get(0);
    if ("MESH.LOGINTIME".equals(name)) return loginTime(words);
    if ("MESH.IDKEY".equals(name)) {
      if (!hasIdKey) throw ScriptedSidecar.outage();
      return asList("AAAA", 0);
    }
    last = words;
    String key = words.get(1);
    if ("MESH.LOAD".equals(name)) return load(key);
    if ("MESH.SAVE".equals(name)) return save(key);
    String how = note((words.contains("REGENERATED") ? "retire " : "destroy ") + key);
    sessions.remove(key);
    return asList(1, "degraded".equals(how));
  }

  /** The word that stands `offset` places after `word` in the last command; "0" without it. */
  String after(String word, int offset) {
    return last.contains(word) ? last.get(last.indexOf(word) + offset) : "0";
  }

  private int loginTime(List<String> words) {
    String[] option = words.get(words.size() - 1).split("=");
    boolean isKept = option.length == 2 && Collections.disjoint(words, revoked);
    return isKept ? Integer.parseInt(option[1]) : nowMs;
  }

  private Object load(String key) {
    String verb = last.contains("PEERS") ? "look " : last.contains("NOTOUCH") ? "peek " : "load ";
    String how = note(verb + key);
    Stored stored = sessions.get(key);
    if ("replaced".equals(how)) return missing("unknown", 1);
    if (!asList("ok", "stale", "unshared").contains(how)) return missing(how, 0);
    if (stored == null) return missing("absent", 0);
    String version = key + ":" + stored.revision;
    List<String> flat = new ArrayList<>();
    stored.fields.forEach((field, value) -> Collections.addAll(flat, field, value));
    Object fields = version.equals(after("VERSION", 1)) ? null : flat;
    long leftMs = stored.idleMs / 4;
    return asList(
        "found",
        stored.idleMs,
        fields,
        "stale".equals(how),
        "unshared".equals(how),
        version,
        leftMs,
        1_000);
  }

  private static Object missing(String status, int leftMs) {
    return asList(status, 0, asList(), "unknown".equals(status), 0, "", leftMs, 0);
  }

  private Object save(String key) {
    Map<String, String> change = new TreeMap<>();
    for (int at = 1; at <= Integer.parseInt(after("SET", 1)); at++) {
      change.put(after("SET", 2 * at), after("SET", 2 * at + 1));
    }
    for (int at = 1; at <= Integer.parseInt(after("DEL", 1)); at++)
      change.putIfAbsent(after("DEL", at + 1), null);
    StringBuilder line = new StringBuilder(last.get(3)).append(' ').append(key);
    change.forEach((field, value) -> line.append(value == null ? " -" : " +").append(field));
    String how = note(line.toString());
    if (asList("absent", "gone").contains(how)) return asList(how, "", "", 0, 0, asList(), "", 0);

    Stored stored = sessions.computeIfAbsent(key, any -> new Stored());
    change.forEach((field, value) -> stored.fields.compute(field, (any, old) -> value));
    if (!last.contains("NOTOUCH")) stored.idleMs = Long.parseLong(last.get(2));
    if (!change.isEmpty()) stored.revision++;
    String status = change.isEmpty() ? "unchanged" : "committed";
    String version = "behind".equals(how) ? "" : key + ":" + stored.revision;
    return asList(
        status,
        "mesh-token-a",
        "r" + stored.revision,
        0,
        "degraded".equals(how),
        asList(),
        version,
        1_000);
  }

  private String note(String line) {
    asked.add(line);
    String how = answers.isEmpty() ? "ok" : answers.remove();
    if ("down".equals(how)) throw ScriptedSidecar.outage();
    if ("tooLarge".equals(how)) throw new AttributeException(how, ScriptedSidecar.refusal(how));
    return how;
  }
}
