package sessionmesh.tomcat;

import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.catalina.Session;

/**
 * One single sign-on as the mesh has it: the user, and a field for each session that has joined. It
 * is valid while one of these sessions lives. Only a logout destroys it.
 */
final class SignOn {
  /** Followed by the session's key. */
  private static final String SESSION = "s:";

  /** Followed by a hash of the session's key. The key itself is the sealed value. */
  private static final String SEALED_SESSION = "t:";

  /**
   * Followed by the name of an application with another Manager, which other Tomcats cannot ask.
   */
  private static final String LOCAL = "l:";

  final String id;
  private final MeshManager manager;
  private final MeshClient client;
  private final AttributeCodec codec;
  private final Map<String, byte[]> fields = new HashMap<>();
  private String status = "absent";

  /** Null until it is needed: a logout runs under a lock, where no principal may be decoded. */
  private Login login;

  private long idleMs;

  /** `scope` names the Host or Engine. `manager` lends its connection and its rules for classes. */
  SignOn(MeshManager manager, String scope, String id) {
    this.id = id;
    this.manager = manager;
    client = manager.client().under(manager.keyPrefix + "-sso:" + scope + ":");
    codec = manager.codec().forPrincipals("sso:" + scope);
  }

  /** Reads and renews it. */
  SignOn read() {
    try {
      MeshClient.Loaded loaded = client.read(id, true);
      status = loaded.status;
      idleMs = loaded.idleMs;
      fields.putAll(loaded.fields);
    } catch (MeshUnavailableException error) {
      manager.onOutage();
      if (manager.isFailing()) throw error;
      status = "unknown";
    }
    return this;
  }

  Login login() {
    if (login == null) login = Authentication.readUser(fields, client.keyOf(id), manager, codec);
    return login;
  }

  boolean isFound() {
    return "found".equals(status);
  }

  /** It may be on a machine that cannot be reached. */
  boolean isUnknown() {
    return "unknown".equals(status);
  }

  boolean isLoggedOut() {
    return "destroyed".equals(status);
  }

  void create(Principal principal, String authType) {
    idleMs = Math.max(0, manager.getContext().getSessionTimeout()) * 60_000L;
    MeshClient.Change change = changeOfUser(principal, authType);
    // With this field, a full sidecar takes it from its reserve, like the session after a login.
    change.set.put(Renames.FORMER_IDS, bytesOf(""));
    save(MeshClient.Mode.CREATE, change);
  }

  void setUser(Principal principal, String authType) {
    save(MeshClient.Mode.UPDATE, changeOfUser(principal, authType));
  }

  /** Lists a session, and lets the sign-on be idle for as long as that session may be. */
  void join(Session session) {
    long sessionIdleMs = Math.max(0, session.getMaxInactiveInterval()) * 1000L;
    boolean isLonger = idleMs != 0 && (sessionIdleMs == 0 || sessionIdleMs > idleMs);
    String field = fieldOf(session);
    byte[] value = field.startsWith(SEALED_SESSION) ? bytesOf(keyOf(session)) : bytesOf("1");
    if (fields.put(field, value) != null && !isLonger) return;
    if (isLonger) idleMs = sessionIdleMs;
    MeshClient.Change change = new MeshClient.Change();
    change.set.put(field, value);
    save(MeshClient.Mode.UPDATE, change);
  }

  /** Also drops the sessions that it finds ended. */
  boolean hasLiveSession() {
    MeshClient.Change change = new MeshClient.Change();
    boolean isLive = fields.keySet().stream().anyMatch(field -> field.startsWith(LOCAL));
    for (String field : fields.keySet()) {
      String key = sessionIn(field);
      if (isLive || key == null) continue;
      MeshClient.Loaded loaded = client.under("").read(key, false);
      isLive = "found".equals(loaded.status) || "unknown".equals(loaded.status);
      if (!isLive) change.removed.add(field);
    }
    if (!isLive || change.isEmpty()) return isLive;
    fields.keySet().removeAll(change.removed);
    save(MeshClient.Mode.UPDATE, change);
    return isFound();
  }

  /** Destroys it, and all its sessions but `ending`, which may be null. */
  void logOut(Session ending) {
    if (isLoggedOut()) return;
    // First, so that no request can start another session with it.
    manager.destroy(client, id, false);
    status = "destroyed";
    String kept = ending instanceof MeshSession ? keyOf(ending) : null;
    for (String field : fields.keySet()) {
      String key = sessionIn(field);
      if (key != null && !key.equals(kept)) manager.destroy(client.under(""), key, false);
    }
  }

  private MeshClient.Change changeOfUser(Principal principal, String authType) {
    login = login().update(principal, authType, manager, codec);
    Map<String, byte[]> user = new HashMap<>();
    Authentication.putUser(user, login, client.keyOf(id), manager);
    MeshClient.Change change = new MeshClient.Change();
    user.forEach(change::put);
    return change;
  }

  private void save(MeshClient.Mode mode, MeshClient.Change change) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = idleMs;
    options.change = change;
    // Without a version cookie, the reply waits for all machines, and the next request finds it on
    // any.
    options.versionCookies = null;
    try {
      String result = client.save(id, mode, options).status;
      status = "gone".equals(result) ? "destroyed" : "absent".equals(result) ? result : "found";
    } catch (MeshUnavailableException error) {
      Exchange exchange = Exchange.begin();
      if (exchange != null && manager.isFailing()) exchange.fail(error);
      manager.onUnsaved(error);
    }
  }

  /** The key of the session that a field lists; null if it lists none. */
  private String sessionIn(String field) {
    if (field.startsWith(SESSION)) return field.substring(SESSION.length());
    return field.startsWith(SEALED_SESSION) ? Sealer.textOf(fields.get(field)) : null;
  }

  private String fieldOf(Session session) {
    if (!(session instanceof MeshSession)) {
      return LOCAL + session.getManager().getContext().getName();
    }
    if (!client.isSealing()) return SESSION + keyOf(session);
    byte[] hash = Digest.sha256(bytesOf(keyOf(session)));
    return SEALED_SESSION + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
  }

  private static String keyOf(Session session) {
    return ((MeshSession) session).owner.client().keyOf(session.getIdInternal());
  }

  private static byte[] bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
