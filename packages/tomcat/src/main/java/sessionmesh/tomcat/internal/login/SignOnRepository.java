package sessionmesh.tomcat.internal.login;

import java.security.Principal;
import org.apache.catalina.Container;
import org.apache.catalina.Context;
import sessionmesh.tomcat.internal.container.Application;
import sessionmesh.tomcat.internal.report.SidecarOutcomes;
import sessionmesh.tomcat.internal.sidecar.MeshClient;
import sessionmesh.tomcat.internal.users.SignOnIndex;

/** Loads and creates single sign-ons, using one application's connections and settings. */
public final class SignOnRepository {
  private final Context context;
  private final MeshClient client;
  private final String keyPrefix;
  private final LoginCodec loginCodec;
  private final SidecarOutcomes outcomes;

  public SignOnRepository(
      Context context,
      MeshClient client,
      String keyPrefix,
      LoginCodec loginCodec,
      SidecarOutcomes outcomes) {
    this.context = context;
    this.client = client;
    this.keyPrefix = keyPrefix;
    this.loginCodec = loginCodec;
    this.outcomes = outcomes;
  }

  /**
   * Loads a sign-on, and restarts its idle time.
   *
   * @param scope the Host or Engine whose applications share the sign-on
   */
  public SignOn read(Container scope, String id) {
    return signOn(scope, id).read();
  }

  public SignOn create(Container scope, String id, Principal user, String authType) {
    SignOn signOn = signOn(scope, id);
    signOn.create(user, authType, context.getSessionTimeout());
    return signOn;
  }

  public SignOnIndex index(Container scope) {
    return new SignOnIndex(clientOf(scope));
  }

  private SignOn signOn(Container scope, String id) {
    return new SignOn(
        id, clientOf(scope), loginCodec.forSignOn(Application.nameOf(scope)), outcomes);
  }

  private MeshClient clientOf(Container scope) {
    return client.withPrefix(keyPrefix + "-sso:" + Application.nameOf(scope) + ":");
  }
}
