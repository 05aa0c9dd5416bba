package realm;

import java.security.Principal;
import java.util.List;
import org.apache.catalina.realm.GenericPrincipal;
import org.apache.catalina.realm.RealmBase;

/** Knows one user, and wraps its own principal as Tomcat's JAASRealm does. */
public final class StaffRealm extends RealmBase {
  private static final String PASSWORD = "open-sesame";

  private String user;

  public void setUser(String user) {
    this.user = user;
  }

  @Override
  protected String getPassword(String name) {
    return name.equals(user) ? PASSWORD : null;
  }

  /** Tomcat 11 has no constructor with a password, and Tomcat 9 none without. */
  @Override
  protected Principal getPrincipal(String name) {
    try {
      try {
        return GenericPrincipal.class
            .getConstructor(String.class, List.class, Principal.class)
            .newInstance(name, List.of("user"), new Staff(name));
      } catch (NoSuchMethodException onTomcat9) {
        return GenericPrincipal.class
            .getConstructor(String.class, String.class, List.class, Principal.class)
            .newInstance(name, PASSWORD, List.of("user"), new Staff(name));
      }
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
