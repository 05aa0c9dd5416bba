package sessionmesh.tomcat;

import java.security.Principal;
import java.util.HashSet;
import java.util.Set;
import org.apache.catalina.Session;

/**
 * One single sign-on as the mesh has it: the user, and a field for each session that has joined. It
 * is valid while one of these sessions lives. Only a logout destroys it.
 */
final class SignOn {
  /** Followed by the session's key. */
  private static final String SESSION = "s:";

  /**
   * Followed by the name of an application with another Manager, which other Tomcats cannot ask.
   */
  private static final String LOCAL = "l:";

  final String id;
  private final MeshManager manager;
  private final MeshClient client;
  private final AttributeCodec codec;
  private final Set<String> fields = new HashSet<>();
  private String status = "absent";
  private Login login = Login.NONE;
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
      fields.addAll(loaded.fields.keySet());
      byte[] object = loaded.fields.get(Authentication.PRINCIPAL_OBJECT);
      login = Login.read(loaded.fields.get(Authentication.PRINCIPAL), object, manager, codec);
    } catch (MeshUnavailableException error) {
      manager.onOutage();
      if (manager.isFailing()) throw error;
      status = "unknown";
    }
    return this;
  }

  Login login() {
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
    save(MeshClient.Mode.CREATE, changeOfUser(principal, authType));
  }

  void setUser(Principal principal, String authType) {
    save(MeshClient.Mode.UPDATE, changeOfUser(principal, authType));
  }

  /** Lists a session, and lets the sign-on be idle for as long as that session may be. */
  void join(Session session) {
    long sessionIdleMs = Math.max(0, session.getMaxInactiveInterval()) * 1000L;
    boolean isLonger = idleMs != 0 && (sessionIdleMs == 0 || sessionIdleMs > idleMs);
    if (!fields.add(fieldOf(session)) && !isLonger) return;
    if (isLonger) idleMs = sessionIdleMs;
    MeshClient.Change change = new MeshClient.Change();
    change.set.put(fieldOf(session), new byte[] {'1'});
    save(MeshClient.Mode.UPDATE, change);
  }

  /** Also drops the sessions that it finds ended. */
  boolean hasLiveSession() {
    MeshClient.Change change = new MeshClient.Change();
    boolean isLive = fields.stream().anyMatch(field -> field.startsWith(LOCAL));
    for (String field : fields) {
      if (isLive || !field.startsWith(SESSION)) continue;
      MeshClient.Loaded loaded = client.under("").read(field.substring(SESSION.length()), false);
      isLive = "found".equals(loaded.status) || "unknown".equals(loaded.status);
      if (!isLive) change.removed.add(field);
    }
    if (!isLive || change.isEmpty()) return isLive;
    fields.removeAll(change.removed);
    save(MeshClient.Mode.UPDATE, change);
    return isFound();
  }

  /** Destroys it, and all its sessions but `ending`, which may be null. */
  void logOut(Session ending) {
    if (isLoggedOut()) return;
    // First, so that no request can start another session with it.
    client.destroy(id, false);
    status = "destroyed";
    if (ending != null) fields.remove(fieldOf(ending));
    for (String field : fields) {
      if (!field.startsWith(SESSION)) continue;
      client.under("").destroy(field.substring(SESSION.length()), false);
    }
  }

  private MeshClient.Change changeOfUser(Principal principal, String authType) {
    login = login.update(principal, authType, manager, codec);
    MeshClient.Change change = new MeshClient.Change();
    change.put(Authentication.PRINCIPAL, login.text);
    change.put(Authentication.PRINCIPAL_OBJECT, login.object);
    return change;
  }

  private void save(MeshClient.Mode mode, MeshClient.Change change) {
    MeshClient.SaveOptions options = new MeshClient.SaveOptions();
    options.idleMs = idleMs;
    options.change = change;
    // Without a token, the reply waits for all machines, and the next request finds it on any.
    options.tokens = null;
    try {
      String result = client.save(id, mode, options).status;
      status = "gone".equals(result) ? "destroyed" : "absent".equals(result) ? result : "found";
    } catch (MeshUnavailableException error) {
      Exchange exchange = Exchange.begin();
      if (exchange != null && manager.isFailing()) exchange.fail(error);
      manager.onUnsaved(error);
    }
  }

  private static String fieldOf(Session session) {
    if (!(session instanceof MeshSession))
      return LOCAL + session.getManager().getContext().getName();
    return SESSION + ((MeshSession) session).owner.client().keyOf(session.getIdInternal());
  }
}
