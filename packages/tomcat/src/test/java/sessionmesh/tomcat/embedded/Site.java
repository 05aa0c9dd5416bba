package sessionmesh.tomcat.embedded;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Consumer;
import sessionmesh.kit.Browser;
import sessionmesh.kit.Link;
import sessionmesh.kit.Patience;
import sessionmesh.kit.Sidecar;
import sessionmesh.tomcat.MeshManager;

/** Starts the Tomcats of one test. They share their sessions with each other, and no other. */
public final class Site {
  private final String keyPrefix = UUID.randomUUID().toString();
  private final Consumer<MeshManager> options;
  private int count;
  private boolean isSmall;

  Site() {
    this(manager -> {});
  }

  /** `options` are those of all its Managers. */
  public Site(Consumer<MeshManager> options) {
    this.options = options;
  }

  /** All its Tomcats use {@link Sidecar#small}. */
  static Site small() {
    Site site = new Site();
    site.isSmall = true;
    return site;
  }

  /** A running Tomcat with a root application. The two shared sidecars take turns. */
  Server start() throws Exception {
    return start(manager -> {});
  }

  Server start(Consumer<MeshManager> own) throws Exception {
    Server server = prepare(own);
    server.add("");
    return server.start();
  }

  /** The options of a Tomcat that gives up at once when the test cuts `link`. */
  static Consumer<MeshManager> behind(Link link, String onError) {
    return manager -> {
      manager.setPort(link.port());
      manager.setReconnectMs(0);
      manager.setOnError(onError);
    };
  }

  /** The text of a context.xml whose Manager joins this site, with further attributes. */
  public byte[] contextXml(int port, String attributes) {
    return "<Context><Manager className='%s' port='%d' keyPrefix='%s' allow='%s' timeoutMs='%d' noticeMs='0' %s/></Context>"
        .formatted(
            MeshManager.class.getName(),
            port,
            keyPrefix,
            Site.class.getPackageName(),
            Patience.MS,
            attributes)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** The sidecar's key of a user's session in the root application. */
  String keyOf(Browser user) {
    return keyPrefix + ":/:" + user.id();
  }

  /** As `start`, but without an application, and not started. */
  public Server prepare(Consumer<MeshManager> own) throws Exception {
    Sidecar sidecar = isSmall ? Sidecar.small() : Sidecar.shared(count++ % 2);
    Consumer<MeshManager> patient =
        manager -> {
          manager.setPort(sidecar.port);
          manager.setKeyPrefix(keyPrefix);
          manager.setAllow("sessionmesh.tomcat.embedded");
          manager.setConnectTimeoutMs(Patience.MS);
          manager.setTimeoutMs(Patience.MS);
          manager.setDrainMs(Patience.FOREVER_MS);
          manager.setHoldMs(Patience.FOREVER_MS);
          manager.setNoticeMs(0);
          // A request that a test holds at a gate outlasts any wait, and then merges.
          manager.setHandOverMs(200);
        };
    return new Server(sidecar, patient.andThen(options).andThen(own));
  }
}
