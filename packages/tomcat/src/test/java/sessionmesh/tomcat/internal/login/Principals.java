package sessionmesh.tomcat.internal.login;

import java.security.Principal;
import java.util.List;
import org.apache.catalina.realm.GenericPrincipal;
import sessionmesh.tomcat.internal.report.Warnings;
import sessionmesh.tomcat.internal.value.AttributeCodec;
import sessionmesh.tomcat.internal.value.ClassAllowList;

/** Makes principals, and the codec that stores them. */
final class Principals {
  static final String PASSWORD = "the-password";

  private Principals() {}

  static LoginCodec codec(List<String> keys, boolean acceptsUnsigned, Warnings warnings) {
    AttributeCodec values =
        new AttributeCodec(
            new ClassAllowList("", false), keys, "shop", Principals.class.getClassLoader());
    return new LoginCodec(
        values.forPrincipals("shop"), new LoginSigner(keys), acceptsUnsigned, "shop", warnings);
  }

  /** `inner` is the application's own principal, or null. */
  @SuppressWarnings("deprecation") // reason: Tomcat 9 has no constructor without a password
  static GenericPrincipal generic(String name, Principal inner, String... roles) {
    return new GenericPrincipal(name, PASSWORD, List.of(roles), inner);
  }
}
