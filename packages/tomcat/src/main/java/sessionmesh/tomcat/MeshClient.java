package sessionmesh.tomcat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import sessionmesh.tomcat.Leases.Lease;

/**
 * The sidecar's MESH.* commands as Java calls; docs/reference/REDIS-AND-MEMCACHED.md of the project
 * has their grammar.
 *
 * <p>Every call blocks until the sidecar has answered, and throws {@link MeshUnavailableException}
 * where it cannot.
 */
final class MeshClient {
  /** How a session may be saved. */
  enum Mode {
    /** An id that this server has just made. */
    CREATE,
    /** A session that is there; one that was destroyed stays so. */
    UPDATE,
    /**
     * A session that was there, and that the sidecar has lost since; not one that was destroyed.
     */
    RESTORE,
    /** A new session under an id that LOAD called unknown. */
    ADOPT
  }

  /** What ids are made with. */
  static final class IdKey {
    /** Null where the sidecar hands out none. */
    final byte[] bytes;

    /** How far the cluster's clock is ahead of this machine's. */
    final long aheadMs;

    private final long endsAtNanos;

    private IdKey(byte[] bytes, long aheadMs, long seconds) {
      this.bytes = bytes;
      this.aheadMs = aheadMs;
      endsAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }

    private boolean isOld() {
      return System.nanoTime() - endsAtNanos >= 0;
    }
  }

  /** What LOAD said. */
  static final class Loaded {
    final String status;

    /** How long it lives unless it is used; 0 for as long as may be. */
    final long idleMs;

    /** How long it would have lived without this use. */
    final long leftMs;

    /** By field; null where nothing has changed since the version that was named. */
    final Map<String, byte[]> fields;

    final boolean isStale;
    final boolean isUnshared;
    final String version;

    /** Whether the sidecar was told the id, and so has judged whose it is. */
    final boolean isIdJudged;

    Loaded(Object[] reply, boolean isIdJudged) {
      this.isIdJudged = isIdJudged;
      status = text(reply[0]);
      idleMs = (Long) reply[1];
      fields = reply[2] == null ? null : fields((Object[]) reply[2]);
      isStale = (Long) reply[3] != 0;
      isUnshared = (Long) reply[4] != 0;
      version = text(reply[5]);
      leftMs = (Long) reply[6];
    }
  }

  /** What SAVE said. */
  static final class Saved {
    final String status;
    final String version;

    /** Version cookies to be set, by name. */
    final Map<String, String> cookies = new LinkedHashMap<>();

    final boolean isDegraded;

    Saved(Object[] reply) {
      status = text(reply[0]);
      if (!text(reply[1]).isEmpty()) cookies.put(text(reply[1]), text(reply[2]));
      isDegraded = (Long) reply[4] != 0;
      Object[] further = (Object[]) reply[5];
      for (int i = 0; i + 1 < further.length; i += 2) {
        cookies.put(text(further[i]), text(further[i + 1]));
      }
      version = text(reply[6]);
    }
  }

  /** What SAVE is to write: fields to set, and fields to remove. */
  static final class Change {
    final Map<String, byte[]> set = new LinkedHashMap<>();
    final List<String> removed = new ArrayList<>();

    /** Null removes. */
    void put(String field, byte[] bytes) {
      if (bytes != null) {
        set.put(field, bytes);
      } else {
        set.remove(field);
        removed.add(field);
      }
    }

    boolean isEmpty() {
      return set.isEmpty() && removed.isEmpty();
    }
  }

  /** What CHANGES said. */
  static final class Changes {
    String cursor = "";

    /** Null if any session may have changed. */
    List<String> versions;
  }

  /** The live keys under a prefix. */
  static final class Listing {
    final List<String> keys = new ArrayList<>();
    long endedAtNanos;

    /** Whether the sidecar has so many keys that it took several commands. */
    boolean isLong;
  }

  /** Above this size, a value is compared with the sidecar's limit before it is sent. */
  private static final int LARGE_BYTES = 1 << 20;

  private static final String KEYS_PER_SCAN = "1000";

  /** How long a key is used: another one comes with another secret, or release of the sidecar. */
  private static final int KEY_SECONDS = 60;

  /** How long the key from before is used while the sidecar does not answer. */
  private static final int RETRY_SECONDS = 1;

  private final RespPool pool;
  private final String prefix;
  private final Sealer sealer;
  private volatile IdKey idKey = new IdKey(null, 0, 0);

  MeshClient(RespPool pool, String prefix, Sealer sealer) {
    this.sealer = sealer;
    this.pool = pool;
    this.prefix = prefix;
  }

  /** A client for other keys, on the same connections. */
  MeshClient under(String otherPrefix) {
    return new MeshClient(pool, otherPrefix, sealer);
  }

  /** A client for another kind of key of the same application. */
  MeshClient beside(String kind) {
    return under(kind + "-" + prefix);
  }

  String keyOf(String id) {
    return prefix + id;
  }

  boolean isSealing() {
    return sealer.isSealing();
  }

  InetSocketAddress address() {
    return pool.address;
  }

  /** The part of a version that names its session; null if the sidecar is too old to say. */
  static String nameIn(String version) {
    int colon = version.indexOf(':');
    return colon < 0 ? null : version.substring(0, colon);
  }

  /** Throws unless a sidecar answers. Redis would not. */
  void ping() {
    call("MESH.INFO");
  }

  /** Whether the sidecar answers, and neither loads sessions nor drains. */
  boolean isReady() {
    try {
      return understood(() -> (Long) array(call("MESH.INFO"), 4)[3] != 0);
    } catch (MeshUnavailableException error) {
      return false;
    }
  }

  Changes changes(String cursor) {
    Changes changes = new Changes();
    try {
      return understood(
          () -> {
            Object[] reply = array(call("MESH.CHANGES", cursor), 2);
            changes.cursor = text(reply[0]);
            if (reply[1] != null) changes.versions = texts(reply[1]);
            return changes;
          });
    } catch (MeshUnavailableException error) {
      boolean isOlder =
          error.isRefusal() && error.getCause().getMessage().startsWith("ERR unknown");
      if (!isOlder) throw error;
      return changes;
    }
  }

  Listing list() {
    Listing listing = new Listing();
    String pattern = prefix.replaceAll("[\\\\*?\\[\\]]", "\\\\$0") + "*";
    for (String cursor = "0"; ; listing.isLong = true) {
      Object reply = call("SCAN", cursor, "MATCH", pattern, "COUNT", KEYS_PER_SCAN);
      listing.keys.addAll(understood(() -> texts(array(reply, 2)[1])));
      listing.endedAtNanos = System.nanoTime();
      cursor = understood(() -> text(array(reply, 2)[0]));
      if (cursor.equals("0")) return listing;
    }
  }

  /** Reads all fields of a key whose name the cluster did not make. */
  Loaded read(String id, boolean isTouch) {
    return load(id, false, "", Collections.emptyMap(), isTouch, null);
  }

  /** Reads one field that is never sealed, without renewing the session. Null if it is absent. */
  byte[] field(String id, String field) {
    return understood(() -> (byte[]) call("HGET", keyOf(id), field));
  }

  /** What ids are made with; asked for once a minute. */
  IdKey idKey() {
    if (!idKey.isOld()) return idKey;
    synchronized (this) {
      if (idKey.isOld()) idKey = askForKey(idKey);
      return idKey;
    }
  }

  private IdKey askForKey(IdKey known) {
    try {
      Object[] reply = understood(() -> array(call("MESH.IDKEY"), 2));
      byte[] key = Base64.getUrlDecoder().decode((byte[]) reply[0]);
      return new IdKey(key, (Long) reply[1] - System.currentTimeMillis(), KEY_SECONDS);
    } catch (MeshUnavailableException error) {
      if (error.isRefusal()) return new IdKey(null, 0, KEY_SECONDS);
      return new IdKey(known.bytes, known.aheadMs, RETRY_SECONDS);
    }
  }

  /** Reads a session and marks it as used. The request's `versionCookies` are given by name. */
  Loaded load(
      String id, String version, Map<String, String> versionCookies, boolean isTouch, Lease lease) {
    boolean hasKey = idKey().bytes != null;
    try {
      return load(id, hasKey, version, versionCookies, isTouch, lease);
    } catch (MeshUnavailableException error) {
      if (!hasKey || !error.isRefusal()) throw error;
      // An older sidecar has taken its place, and does not know the word ID.
      idKey = new IdKey(null, 0, KEY_SECONDS);
      return load(id, false, version, versionCookies, isTouch, null);
    }
  }

  private Loaded load(
      String id,
      boolean hasKey,
      String version,
      Map<String, String> versionCookies,
      boolean isTouch,
      Lease lease) {
    List<byte[]> command = command("MESH.LOAD", id);
    if (hasKey) add(command, "ID", SessionIds.withoutRoute(id));
    if (!isTouch) add(command, "NOTOUCH");
    if (!version.isEmpty()) add(command, "VERSION", version);
    addVersionCookies(command, versionCookies);
    Loaded loaded = understood(() -> new Loaded(leasing(pool::call, command, lease), hasKey));
    if (loaded.fields != null) {
      loaded.fields.replaceAll((field, value) -> sealer.open(keyOf(id), field, value));
    }
    return loaded;
  }

  /**
   * Writes and waits for the acknowledgement. `versionCookies` is null once no cookie can be set.
   */
  Saved save(String id, Mode mode, SaveOptions options) {
    List<byte[]> command = command("MESH.SAVE", id);
    add(command, Long.toString(options.idleMs), mode.name().toLowerCase(Locale.ROOT));
    if (!options.version.isEmpty()) add(command, "VERSION", options.version);
    if (options.versionCookies == null) add(command, "NOTOKEN");
    else addVersionCookies(command, options.versionCookies);
    if (!options.change.set.isEmpty()) {
      add(command, "SET", Integer.toString(options.change.set.size()));
      for (Map.Entry<String, byte[]> each : options.change.set.entrySet()) {
        add(command, each.getKey());
        byte[] value = sealer.seal(keyOf(id), each.getKey(), each.getValue());
        if (value.length > LARGE_BYTES) checkLength(value.length);
        command.add(value);
      }
    }
    Collection<String> removed = options.change.removed;
    if (!removed.isEmpty()) {
      add(command, "DEL", Integer.toString(removed.size()));
      for (String each : removed) add(command, each);
    }
    return understood(() -> new Saved(leasing(pool::write, command, options.lease)));
  }

  /** The sidecar would close the connection in the middle of a longer value, as in an outage. */
  private void checkLength(int length) {
    Object reply = call("CONFIG", "GET", "proto-max-bulk-len");
    long max = Long.parseLong(understood(() -> text(array(reply, 2)[1])));
    if (length <= max) return;
    String reason = "a value has " + length + " bytes, above `redis.bulkBytesMax` of " + max;
    throw new AttributeException(
        Problem.SM_TOMCAT_SESSION_FULL.message(reason), new IOException(reason));
  }

  /** What SAVE needs beside id and mode. */
  static final class SaveOptions {
    /** 0: none. */
    long idleMs;

    String version = "";
    Map<String, String> versionCookies = Collections.emptyMap();
    Change change = new Change();

    /** Null: none is asked for. */
    Lease lease;
  }

  /**
   * Destroys for good, wherever the session is. `isRegenerated`: it lives on under another id.
   * Returns whether too few nodes confirmed it.
   */
  boolean destroy(String id, boolean isRegenerated) {
    List<byte[]> command = command("MESH.DESTROY", id);
    if (isRegenerated) add(command, "REGENERATED");
    return understood(() -> (Long) array(pool.call(command), 2)[1] != 0);
  }

  /** Sends LOAD or SAVE, and asks for `lease` unless that is null. */
  private static Object[] leasing(
      Function<List<byte[]>, Object> send, List<byte[]> command, Lease lease) {
    if (lease == null) return array(send.apply(command), 7);
    List<byte[]> extended = new ArrayList<>(command);
    add(extended, "LEASE", Integer.toString(lease.port));
    add(extended, Long.toString(lease.number), Long.toString(lease.previous));
    try {
      Object[] reply = array(send.apply(extended), 8);
      lease.durationMs = (Long) reply[7];
      return reply;
    } catch (MeshUnavailableException error) {
      // An older sidecar has just taken over, and does not know the word LEASE.
      boolean isOlder = error.isRefusal() && error.getCause().getMessage().startsWith("ERR syntax");
      if (!isOlder) throw error;
      return array(send.apply(command), 7);
    }
  }

  private Object call(String... words) {
    List<byte[]> command = new ArrayList<>();
    add(command, words);
    return pool.call(command);
  }

  private List<byte[]> command(String name, String id) {
    List<byte[]> command = new ArrayList<>();
    add(command, name, prefix + id);
    return command;
  }

  private static void addVersionCookies(List<byte[]> command, Map<String, String> versionCookies) {
    if (versionCookies.isEmpty()) return;
    add(command, "TOKENS", Integer.toString(versionCookies.size()));
    for (Map.Entry<String, String> each : versionCookies.entrySet()) {
      add(command, each.getKey() + "=" + each.getValue());
    }
  }

  private static void add(List<byte[]> command, String... arguments) {
    for (String each : arguments) command.add(each.getBytes(StandardCharsets.UTF_8));
  }

  private static Object[] array(Object reply, int lengthMin) {
    boolean isGood = reply instanceof Object[] && ((Object[]) reply).length >= lengthMin;
    if (isGood) return (Object[]) reply;
    throw new ClassCastException("not an array of " + lengthMin);
  }

  private static <T> T understood(Supplier<T> reply) {
    try {
      return reply.get();
    } catch (ClassCastException | NullPointerException error) {
      throw new MeshUnavailableException(Problem.SM_TOMCAT_REPLY.message(), error);
    }
  }

  private static Map<String, byte[]> fields(Object[] flat) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    for (int i = 0; i + 1 < flat.length; i += 2) fields.put(text(flat[i]), (byte[]) flat[i + 1]);
    return fields;
  }

  private static List<String> texts(Object array) {
    List<String> texts = new ArrayList<>();
    for (Object each : (Object[]) array) texts.add(text(each));
    return texts;
  }

  private static String text(Object bytes) {
    return bytes == null ? "" : new String((byte[]) bytes, StandardCharsets.UTF_8);
  }
}
