/**
 * Tomcats as an administrator runs them: from a server.xml, with one Manager line in the global
 * conf/context.xml.
 *
 *   main (127.0.0.1)   /  /counted   the probe, distributable
 *                      /greeting     the same, with a listener that sets up each new session
 *                      /plain        the probe, never meant to be clustered
 *                      /own          the same, with a Manager of its own
 *                      /examples  /manager  /host-manager   Debian's, unmodified
 *   localhost          /  /b         the probe, with another realm and single sign-on
 */
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { connectorXml, EAGER, freePort, writeFiles, writeTomcatBase } from "../../../kit/index.js";
import { JAVA_21, type Tomcat, type TomcatFactory } from "../../../kit/sites/tomcats.js";

/** Where test/systems/tomcat/fetch.sh unpacks Debian's applications. */
const DEBIAN = process.env.TOMCAT_APPS ?? join(homedir(), ".cache/session-mesh/tomcat10-apps");
const DEBIAN_APPS = {
  examples: "tomcat10-examples/examples",
  manager: "tomcat10-admin/manager",
  "host-manager": "tomcat10-admin/host-manager",
};
const DEFAULT_WEB_XML = "/usr/share/tomcat10/etc/web.xml";

export const PASSWORD = "open-sesame";

/** Two Tomcats that share their sessions. */
export type Site = readonly [Tomcat, Tomcat];

/** Why Debian's applications cannot run here; undefined if they can. */
export function missingDebianApps(): string | undefined {
  if (!existsSync(DEFAULT_WEB_XML)) return "no conf/web.xml: install tomcat10";
  return existsSync(join(DEBIAN, "usr"))
    ? undefined
    : "no applications: run test/systems/tomcat/fetch.sh";
}

/** All that differs between the two ways to share sessions. */
export interface Sharing {
  readonly manager: string;
  readonly signOnValve: string;
  readonly cluster?: string;
  /** Further files, by their paths in CATALINA_BASE. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Tomcat's own replication, which waits for the other Tomcat before it answers. */
function deltaManager(own: number, peer: number): Sharing {
  const tribes = "org.apache.catalina.tribes";
  const member = (port: number): string =>
    `<Member className="${tribes}.membership.StaticMember" host="127.0.0.1" port="${port}"
       uniqueId="{${port >> 8},${port & 255},0,0,0,0,0,0,0,0,0,0,0,0,0,0}"/>`;
  return {
    manager: `<Manager className="org.apache.catalina.ha.session.DeltaManager" processExpiresFrequency="1"/>`,
    signOnValve: "org.apache.catalina.ha.authenticator.ClusterSingleSignOn",
    cluster: `<Cluster className="org.apache.catalina.ha.tcp.SimpleTcpCluster" channelSendOptions="6">
      <Channel className="${tribes}.group.GroupChannel">
        <Membership className="${tribes}.membership.StaticMembershipService" expirationTime="60000">
          ${member(own)}${member(peer)}
        </Membership>
        <Receiver className="${tribes}.transport.nio.NioReceiver" address="127.0.0.1" port="${own}" autoBind="1"/>
        <Sender className="${tribes}.transport.ReplicationTransmitter">
          <Transport className="${tribes}.transport.nio.PooledParallelSender" timeout="30000"/>
        </Sender>
      </Channel>
      <Valve className="org.apache.catalina.ha.tcp.ReplicationValve" filter=""/>
    </Cluster>`,
  };
}

export async function startDeltaSite(factory: TomcatFactory, options = {}): Promise<Site> {
  const [own, peer] = [await freePort(), await freePort()];
  // A starting DeltaManager waits for the sessions of the other, which must be able to answer.
  const first = await startTomcat(factory, deltaManager(own, peer), options);
  return [first, await startTomcat(factory, deltaManager(peer, own), options)];
}

export async function startTomcat(
  factory: TomcatFactory,
  sharing: Sharing,
  { hasDebianApps = false, isVirtual = false, virtualJava = JAVA_21 } = {},
): Promise<Tomcat> {
  const base = factory.newBase();
  const port = await freePort();
  const probe = factory.compiledApp("probe");
  const descriptor = readFileSync(join(probe, "WEB-INF/web.xml"), "utf8");
  const context = (docBase: string, rest = "/>"): string => `<Context docBase="${docBase}" ${rest}`;
  const files: Record<string, string> = {
    "conf/catalina.properties": "common.loader=\n",
    "conf/users.xml": `<tomcat-users><user username="admin" password="${PASSWORD}"
      roles="tomcat,manager-gui,manager-script,admin-gui"/></tomcat-users>`,
    "plain/WEB-INF/web.xml": descriptor.replace("<distributable/>", ""),
    "conf/Catalina/main/ROOT.xml": context(probe, `>${realmOf("ada")}</Context>`),
    "conf/Catalina/main/counted.xml": context(probe),
    "conf/Catalina/main/greeting.xml": context(probe),
    "conf/Catalina/main/plain.xml": context(join(base, "plain")),
    "conf/Catalina/main/own.xml": context(join(base, "plain"), "><Manager/></Context>"),
    "conf/Catalina/localhost/ROOT.xml": context(probe),
    "conf/Catalina/localhost/b.xml": context(probe, 'sessionCookieName="B"/>'),
    ...(hasDebianApps ? debianFiles() : {}),
  };
  writeTomcatBase(base, {
    connectors: connectorXml(port, isVirtual ? 'useVirtualThreads="true"' : ""),
    editServer: (xml) => withTwoHosts(xml, sharing),
    inContext: sharing.manager,
    copies: { plain: probe },
  });
  for (const [path, text] of Object.entries({ ...files, ...sharing.files })) {
    writeFiles(base, { [path]: text.replaceAll("@PROBE@", probe) });
  }
  return factory.startCatalina(base, port, isVirtual ? virtualJava : undefined);
}

/** The descriptors that the packages install, pointed at the unpacked files. */
function debianFiles(): Record<string, string> {
  const files = { "conf/web.xml": readFileSync(DEFAULT_WEB_XML, "utf8") };
  const descriptors = Object.entries(DEBIAN_APPS).map(([name, folder]) => {
    const text = readFileSync(join(DEBIAN, `etc/tomcat10/Catalina/localhost/${name}.xml`), "utf8");
    const moved = text.replace(`/usr/share/${folder}`, join(DEBIAN, "usr/share", folder));
    return [`conf/Catalina/main/${name}.xml`, moved] as const;
  });
  return { ...files, ...Object.fromEntries(descriptors) };
}

export function realmOf(user: string): string {
  return `<Realm className="realm.StaffRealm" user="${user}"/>`;
}

function withTwoHosts(serverXml: string, { cluster = "", signOnValve }: Sharing): string {
  const users = `<Listener className="org.apache.catalina.mbeans.GlobalResourcesLifecycleListener"/>
    <GlobalNamingResources>
      <Resource name="UserDatabase" auth="Container" type="org.apache.catalina.UserDatabase"
        factory="org.apache.catalina.users.MemoryUserDatabaseFactory" pathname="conf/users.xml"/>
    </GlobalNamingResources>`;
  const engine = `<Engine name="Catalina" defaultHost="main" ${EAGER}>
      ${cluster}
      <Realm className="org.apache.catalina.realm.UserDatabaseRealm"/>
      <Host name="main" appBase="none" autoDeploy="false">
        <Valve className="org.apache.catalina.valves.CrawlerSessionManagerValve"/>
      </Host>
      <Host name="localhost" appBase="none" undeployOldVersions="true">
        ${realmOf("grace")}
        <Valve className="${signOnValve}"/>
      </Host>
    </Engine>`;
  return serverXml.replace("<Service", `${users}$&`).replace(/<Engine.*<\/Engine>/s, engine);
}

/** The same Tomcat, asked for its second host. */
export function otherHost(tomcat: Tomcat): Tomcat {
  return { ...tomcat, url: tomcat.url.replace("127.0.0.1", "localhost") };
}
