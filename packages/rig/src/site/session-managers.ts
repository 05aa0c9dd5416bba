/** The session managers that the demo compares, and the Tomcat configuration of each. */
import type { Machine } from "./machines.js";

/** The session managers that the demo can run. */
export const MANAGERS = ["mesh", "delta", "delta-sync", "filestore"] as const;

/** One of {@link MANAGERS}. */
export type ManagerName = (typeof MANAGERS)[number];

/** A site can also have Tomcat's StandardManager, which shares nothing. */
export type SiteManager = ManagerName | "standard";

/** What a session manager adds to Tomcat's configuration. */
export interface ManagerXml {
  /** In `server.xml`, within `<Engine>`. */
  readonly engine: string;
  /** In `context.xml`, within `<Context>`. */
  readonly context: string;
}

/** A session manager that the caller brings. */
export interface CustomManager {
  /** In `context.xml`, within `<Context>`. */
  readonly context: string;
  /** For Tomcat's `lib`. */
  readonly jars: readonly string[];
}

/** A description for the demo's output. */
export const MANAGER_TITLES: Readonly<Record<ManagerName, string>> = {
  mesh: "session-mesh: a Manager in Tomcat and a sidecar on each machine, with default settings",
  delta: "Tomcat's DeltaManager, with its default settings (asynchronous)",
  "delta-sync": "Tomcat's DeltaManager, synchronous with acknowledgement",
  filestore: "Tomcat's PersistentManager with a FileStore in a directory that both share",
};

/** Channel options: 8 asynchronous; 6 = 2 acknowledged + 4 synchronised, as Tomcat numbers them. */
const SEND_OPTIONS = { delta: 8, "delta-sync": 6 } as const;

/** Since Tomcat 10, StandardManager keeps its sessions through a restart only with a `pathname`. */
const SAVES_AT_A_STOP = `  <Manager pathname="SESSIONS.ser"/>\n`;

/** Loads a session from its store before each request, and saves it afterwards. */
export const PERSISTENT_VALVE = `  <Valve className="org.apache.catalina.valves.PersistentValve"/>\n`;

/** The Manager that `session-mesh tomcat install` adds. */
export function meshXml({ ports }: Machine, secretFile: string): ManagerXml {
  return {
    engine: "",
    context: `  <Manager className="sessionmesh.tomcat.MeshManager" port="${ports.redis}"
      allow="*" keyFile="${secretFile}" passwordFile="${secretFile}" sealed="true"/>
`,
  };
}

/** The configuration for a manager other than session-mesh. */
export function ownManagerXml(
  name: Exclude<SiteManager, "mesh"> | CustomManager,
  machine: Machine,
  { others, sharedFolder }: { others: readonly Machine[]; sharedFolder: string },
): ManagerXml {
  if (typeof name !== "string") return { engine: "", context: name.context };
  if (name === "standard") return { engine: "", context: SAVES_AT_A_STOP };
  if (name === "filestore")
    return { engine: "", context: PERSISTENT_VALVE + fileStore(sharedFolder) };
  return { engine: cluster(SEND_OPTIONS[name], machine, others), context: "" };
}

/** A Manager that keeps its sessions in this folder. */
export function fileStore(folder: string): string {
  return `  <Manager className="org.apache.catalina.session.PersistentManager" saveOnRestart="false">
    <Store className="org.apache.catalina.session.FileStore" directory="${folder}"/>
  </Manager>
`;
}

/** Members are named, not found by multicast, which few networks carry. */
function cluster(sendOptions: number, machine: Machine, others: readonly Machine[]): string {
  const tribes = "org.apache.catalina.tribes";
  const interceptor = (name: string, inside = ""): string =>
    `<Interceptor className="${tribes}.group.interceptors.${name}">${inside}</Interceptor>`;
  const members = others.map((other) => memberXml("Member", other)).join("");
  return `<Cluster className="org.apache.catalina.ha.tcp.SimpleTcpCluster"
      channelSendOptions="${sendOptions}" channelStartOptions="3">
    <Manager className="org.apache.catalina.ha.session.DeltaManager"
        expireSessionsOnShutdown="false" notifyListenersOnReplication="true"/>
    <Channel className="${tribes}.group.GroupChannel">
      <Receiver className="${tribes}.transport.nio.NioReceiver"
          address="${machine.address}" port="${machine.ports.cluster}" autoBind="0"/>
      <Sender className="${tribes}.transport.ReplicationTransmitter">
        <Transport className="${tribes}.transport.nio.PooledParallelSender"/>
      </Sender>
      ${interceptor("TcpPingInterceptor")}
      ${interceptor("TcpFailureDetector")}
      ${interceptor("MessageDispatchInterceptor")}
      ${interceptor("StaticMembershipInterceptor", memberXml("LocalMember", machine) + members)}
    </Channel>
    <Valve className="org.apache.catalina.ha.tcp.ReplicationValve"/>
    <ClusterListener className="org.apache.catalina.ha.session.ClusterSessionListener"/>
  </Cluster>
`;
}

function memberXml(kind: "LocalMember" | "Member", machine: Machine): string {
  const { number, address, ports } = machine;
  const where = kind === "Member" ? ` host="${address}" port="${ports.cluster}"` : "";
  const id = `{${"0,".repeat(15)}${number}}`;
  return `
        <${kind} className="org.apache.catalina.tribes.membership.StaticMember"
            domain="shop" uniqueId="${id}"${where}/>`;
}
