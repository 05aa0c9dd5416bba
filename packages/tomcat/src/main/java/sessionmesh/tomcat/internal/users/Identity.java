package sessionmesh.tomcat.internal.users;

import java.lang.reflect.Method;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * The user that is logged in to a session. Spring Security is loaded by the application's class
 * loader, so its objects are read by reflection.
 */
public final class Identity {
  public static final String SECURITY_CONTEXT = "SPRING_SECURITY_CONTEXT";

  private static final String SPRING = "org.springframework.security.";

  private static final String SWITCHED = "web.authentication.switchuser.SwitchUserGrantedAuthority";

  static final Identity NOBODY = new Identity(null, Collections.emptyList(), null);

  /** The user's name, or null if nobody is logged in. */
  public final String user;

  /** The OpenID provider's identifiers for this login, in the form of {@link #aliasOf}. */
  final List<String> aliases;

  /**
   * The user who impersonates this one through Spring's SwitchUserFilter, or else this identity.
   */
  public final Identity actor;

  Identity(String user, List<String> aliases, Identity actor) {
    this.user = user == null || user.isEmpty() ? null : user;
    this.aliases = aliases;
    this.actor = actor == null || actor.user == null ? this : actor;
  }

  /** Returns the identity of the named user, with any OpenID aliases of the Spring principal. */
  public static Identity of(String user, Object principal) {
    return new Identity(user, aliasesOf(principal), null);
  }

  /**
   * Determines a session's user: Spring Security's user, or else the one in the attribute {@code
   * userAttribute}, or else the container's principal. Runs application code, and throws if that
   * code fails or if the attribute's value cannot serve as a user name.
   */
  public static Identity of(
      Function<String, Object> attributes, String userAttribute, Principal container) {
    Object authentication = authenticationIn(attributes);
    if (authentication != null) {
      Object source = sourceOf(authentication);
      return ofAuthentication(
          authentication, source == null ? null : ofAuthentication(source, null));
    }
    Object named = userAttribute.isEmpty() ? null : attributes.apply(userAttribute);
    if (named != null && nameOf(named) == null) {
      throw new IllegalArgumentException(userAttribute + " is a " + named.getClass().getName());
    }
    return new Identity(nameOf(named == null ? container : named), Collections.emptyList(), null);
  }

  static boolean isRemembered(Function<String, Object> attributes) {
    String type = "authentication.RememberMeAuthenticationToken";
    return call(authenticationIn(attributes), type, "getPrincipal") != null;
  }

  private static Object authenticationIn(Function<String, Object> attributes) {
    Object context = attributes.apply(SECURITY_CONTEXT);
    return call(context, "core.context.SecurityContext", "getAuthentication");
  }

  private static Identity ofAuthentication(Object authentication, Identity actor) {
    Object principal = call(authentication, "core.Authentication", "getPrincipal");
    return new Identity(nameOf(authentication), aliasesOf(principal), actor);
  }

  /** Returns the original Authentication of a user switch, or null if there was no switch. */
  public static Object sourceOf(Object authentication) {
    Object authorities = call(authentication, "core.Authentication", "getAuthorities");
    if (authorities == null) return null;
    for (Object each : (Collection<?>) authorities) {
      Object source = call(each, SWITCHED, "getSource");
      if (source != null) return source;
    }
    return null;
  }

  /**
   * Returns the user name for a Principal, text, number or UUID. Returns null for other types,
   * whose {@code toString} may differ between servers.
   */
  public static String nameOf(Object user) {
    if (user instanceof Principal) return ((Principal) user).getName();
    boolean isText = user instanceof CharSequence || user instanceof Number || user instanceof UUID;
    return isText ? user.toString() : null;
  }

  /**
   * Builds the alias by which an OpenID logout finds its sessions, from the token's issuer, the
   * client, and the value of {@code claim} ("sub" or "sid").
   */
  public static String aliasOf(Map<?, ?> claims, Object client, String claim) {
    return claims.get("iss") + "\0" + client + "\0" + claim + "\0" + claims.get(claim);
  }

  private static List<String> aliasesOf(Object principal) {
    Map<?, ?> claims = (Map<?, ?>) call(principal, "oauth2.core.oidc.user.OidcUser", "getClaims");
    List<String> aliases = new ArrayList<>();
    if (claims == null) return aliases;
    // Spring accepts a token with several audiences only if its "azp" claim names the client.
    Object client = claims.get(claims.containsKey("azp") ? "azp" : "aud");
    if (client instanceof Collection) client = ((Collection<?>) client).iterator().next();
    for (String claim : Arrays.asList("sub", "sid")) {
      if (claims.get(claim) != null) aliases.add(aliasOf(claims, client, claim));
    }
    return aliases;
  }

  /** Calls a getter of a Spring Security type. Returns null if the target is not of that type. */
  private static Object call(Object target, String type, String getter) {
    Class<?> declaring = target == null ? null : find(target.getClass(), SPRING + type);
    if (declaring == null) return null;
    try {
      Method method = declaring.getMethod(getter);
      return method.invoke(target);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(getter + " has failed", error);
    }
  }

  private static Class<?> find(Class<?> type, String name) {
    if (type == null || type.getName().equals(name)) return type;
    for (Class<?> each : type.getInterfaces()) {
      Class<?> found = find(each, name);
      if (found != null) return found;
    }
    return find(type.getSuperclass(), name);
  }
}
