package sessionmesh.tomcat.internal.login;

import java.security.Principal;

/**
 * A logged-in user, and the three session fields that store the login.
 *
 * <p>{@code text} holds the auth type, name and roles of a GenericPrincipal, and every version of
 * this jar can read it. {@code serialized} holds the serialized principal, if name and roles do not
 * describe it fully. It embeds a copy of {@code text}, so that it becomes invalid when an older
 * jar, which knows only {@code text}, logs the user out. The signature binds both to their session.
 *
 * <p>This object's monitor guards the signature state.
 */
public final class Login {
  static final Login NONE = new Login(null, null, null, null, false);

  public final Principal principal;
  public final String authType;
  final byte[] text;
  final byte[] serialized;
  final boolean isLoaded;

  /** False if the login was loaded without a valid signature. This Tomcat then never signs it. */
  private boolean isTrusted = true;

  /** The signature that was loaded or last computed. It applies to {@code signedLocation}. */
  private byte[] signature;

  private String signedLocation;

  Login(Principal principal, String authType, byte[] text, byte[] serialized, boolean isLoaded) {
    this.principal = principal;
    this.authType = authType;
    this.text = text;
    this.serialized = serialized;
    this.isLoaded = isLoaded;
  }

  /**
   * Returns the signature to store with this login, or null if there is none.
   *
   * @param location the field name and session key under which the login is stored
   */
  synchronized byte[] signature(String location, LoginSigner signer) {
    if (text == null && serialized == null) return null;
    if (isTrusted && !location.equals(signedLocation)) {
      signature = signer.sign(location, text, serialized);
      signedLocation = location;
    }
    return signature;
  }

  /** Records the signature that was loaded with this login, which may be null. */
  synchronized void setLoadedSignature(String location, byte[] stored, boolean isValid) {
    isTrusted = isValid;
    signature = stored;
    signedLocation = location;
  }
}
