package sessionmesh.tomcat.internal.users;

import java.util.Arrays;
import java.util.List;
import org.apache.catalina.Context;
import org.apache.tomcat.util.descriptor.web.LoginConfig;

/**
 * Whether an application has logins whose user can be told. If it has none, it may keep a login of
 * its own in any attribute, so finding no session of a user proves nothing. Thread-safe.
 */
public final class LoginEvidence {
  /** Spring Security's filter has the name of the bean to which it delegates. */
  private static final String SPRING_FILTER = "springSecurityFilterChain";

  private final boolean hasUserAttribute;
  private volatile boolean hasSeenLogin;
  private volatile boolean hasSeenUnreadableUser;
  private volatile boolean hasSeenAttribute;

  public LoginEvidence(String userAttribute) {
    hasUserAttribute = !userAttribute.isEmpty();
  }

  /** A call of {@code request.login} needs no configuration, and shows only in this way. */
  public void onLogin() {
    if (!hasSeenLogin) hasSeenLogin = true;
  }

  void onUnreadableUser() {
    hasSeenUnreadableUser = true;
  }

  void onAttribute() {
    hasSeenAttribute = true;
  }

  boolean hasSeenAttribute() {
    return hasSeenAttribute;
  }

  public boolean knowsUsers(Context context) {
    return hasSeenLogin || (!hasSeenUnreadableUser && (hasUserAttribute || declaresLogin(context)));
  }

  /** Returns the name and the value to send with {@code MESH.FACTS}. */
  public List<Object> facts(Context context) {
    String otherwise = hasSeenAttribute ? "unknown" : "unseen";
    return Arrays.asList("logins", knowsUsers(context) ? "known" : otherwise);
  }

  /** A valve for single sign-on belongs to the Host, and says nothing of one application. */
  private static boolean declaresLogin(Context context) {
    LoginConfig login = context.getLoginConfig();
    String method = login == null ? null : login.getAuthMethod();
    boolean hasMethod = method != null && !"NONE".equals(method);
    return hasMethod || context.findFilterDef(SPRING_FILTER) != null;
  }
}
