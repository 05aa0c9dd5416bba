package sessionmesh.tomcat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.catalina.realm.GenericPrincipal;

/**
 * A logged-in user, and the three fields that carry it. `text` has the name and roles of a
 * GenericPrincipal, and every release reads it. `object` has the serialized principal if there is
 * more to it. It includes the text, so that it does not outlast a logout by a jar that only knows
 * the text. A signature binds both to their session.
 */
final class Login {
  static final Login NONE = new Login(null, null, null, null, false);

  /** What the MAC calls the second field. */
  private static final String SIGNED_AS = "principal";

  private static final Constructor<GenericPrincipal> NEW_PRINCIPAL = principalConstructor();

  final Principal principal;
  final String authType;
  final byte[] text;
  final byte[] object;
  private final boolean isRead;

  /** False for a login that was read without a signature. This Tomcat does not vouch for it. */
  private boolean isVouched = true;

  /** The signature that was read or last made, and for which place. */
  private byte[] signature;

  private String signedFor;

  private Login(Principal principal, String authType, byte[] text, byte[] object, boolean isRead) {
    this.principal = principal;
    this.authType = authType;
    this.text = text;
    this.object = object;
    this.isRead = isRead;
  }

  /**
   * This one if it is still that principal's, so that an unchanged login is never written again.
   */
  Login update(Principal now, String type, MeshManager manager, AttributeCodec codec) {
    boolean isSame = now == principal && Objects.equals(type, authType);
    if (isSame && (isRead || now == null)) return this;
    // The roles of a UserDatabase can change.
    byte[] newText = textOf(now, type);
    if (isSame && Arrays.equals(newText, text)) return this;
    if (now == null || isPlain(now)) return new Login(now, type, newText, null, false);
    try {
      Object[] parts = {newText, type, withoutPassword(now, codec)};
      return new Login(now, type, newText, codec.sign(SIGNED_AS, codec.encode(parts)), false);
    } catch (IOException | ReflectiveOperationException | RuntimeException error) {
      manager.warnOnce(Problem.SM_TOMCAT_PRINCIPAL, now.getClass().getName(), error);
      return new Login(now, type, newText, null, false);
    }
  }

  /** The third field, for `place`, which names the session and the field. Null if it has none. */
  synchronized byte[] signature(String place, MeshManager manager) {
    if (text == null && object == null) return null;
    if (isVouched && !place.equals(signedFor)) {
      signature = manager.loginSigner().sign(place, text, object);
      signedFor = place;
    }
    return signature;
  }

  /** Any field may be null. A login that is refused has no principal. */
  static Login read(
      String place,
      byte[] text,
      byte[] object,
      byte[] signature,
      MeshManager manager,
      AttributeCodec codec) {
    if (text == null && object == null) return NONE;
    LoginSigner.Verdict verdict = manager.loginSigner().check(place, text, object, signature);
    boolean isSigned = verdict == LoginSigner.Verdict.SIGNED;
    boolean isAccepted =
        isSigned || (verdict == LoginSigner.Verdict.UNSIGNED && manager.acceptsUnsigned());
    if (!isAccepted) manager.warnOnce(Problem.SM_TOMCAT_LOGIN_UNSIGNED, manager.application().name);
    Login login =
        isAccepted
            ? decode(text, object, manager, codec)
            : new Login(null, null, text, object, true);
    login.isVouched = isSigned;
    login.signature = signature;
    login.signedFor = place;
    return login;
  }

  private static Login decode(
      byte[] text, byte[] object, MeshManager manager, AttributeCodec codec) {
    try {
      Object[] parts = object == null ? null : (Object[]) codec.decode(SIGNED_AS, object);
      if (parts != null && Arrays.equals((byte[]) parts[0], text)) {
        return new Login((Principal) parts[2], (String) parts[1], text, object, true);
      }
    } catch (IOException | ClassNotFoundException | RuntimeException | LinkageError error) {
      manager.warnOnce(Problem.SM_TOMCAT_PRINCIPAL, "another server", error);
    }
    String[] parts = (text == null ? "" : new String(text, StandardCharsets.UTF_8)).split("\0", -1);
    if (parts.length < 2) return new Login(null, null, text, object, true);
    return new Login(principalOf(parts), parts[0].isEmpty() ? null : parts[0], text, object, true);
  }

  /** Whether its name and roles are all that Tomcat itself would replicate. */
  private static boolean isPlain(Principal principal) {
    boolean isTomcats = principal.getClass().getName().startsWith("org.apache.catalina.");
    if (!isTomcats || !(principal instanceof GenericPrincipal)) return false;
    GenericPrincipal generic = (GenericPrincipal) principal;
    if (generic.getUserPrincipal() != generic) return false;
    try {
      return !generic.getAttributeNames().hasMoreElements();
    } catch (NoSuchMethodError inEarlyTomcat9) {
      return true;
    }
  }

  /** In Tomcat 9, a GenericPrincipal holds the user's password. */
  private static Principal withoutPassword(Principal principal, AttributeCodec codec)
      throws IOException, ReflectiveOperationException {
    if (NEW_PRINCIPAL.getParameterCount() == 2 || !(principal instanceof GenericPrincipal)) {
      return principal;
    }
    Principal copy = (Principal) codec.copy(principal);
    Field password = GenericPrincipal.class.getDeclaredField("password");
    password.setAccessible(true);
    password.set(copy, null);
    return copy;
  }

  private static byte[] textOf(Principal principal, String authType) {
    if (!(principal instanceof GenericPrincipal)) return null;
    List<String> parts = new ArrayList<>();
    parts.add(authType == null ? "" : authType);
    parts.add(principal.getName());
    parts.addAll(Arrays.asList(((GenericPrincipal) principal).getRoles()));
    return String.join("\0", parts).getBytes(StandardCharsets.UTF_8);
  }

  private static Principal principalOf(String[] parts) {
    List<String> roles = new ArrayList<>(Arrays.asList(parts).subList(2, parts.length));
    try {
      return NEW_PRINCIPAL.getParameterCount() == 2
          ? NEW_PRINCIPAL.newInstance(parts[1], roles)
          : NEW_PRINCIPAL.newInstance(parts[1], null, roles);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(MeshManager.UNSUPPORTED, error);
    }
  }

  /** Tomcat 9 has only the constructor with a password, and Tomcat 11 only the one without. */
  private static Constructor<GenericPrincipal> principalConstructor() {
    try {
      return GenericPrincipal.class.getConstructor(String.class, List.class);
    } catch (NoSuchMethodException onTomcat9) {
      try {
        return GenericPrincipal.class.getConstructor(String.class, String.class, List.class);
      } catch (NoSuchMethodException error) {
        throw new IllegalStateException(MeshManager.UNSUPPORTED, error);
      }
    }
  }
}
