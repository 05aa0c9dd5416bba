/** `session-mesh apache`: prints the configuration that puts Apache before the cluster's Tomcats. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { isIP, isIPv6 } from "node:net";
import { addressesToCheck, knownPeersOf } from "@session-mesh/sidecar";
import { hostPort } from "session-mesh/internal";
import { CONFIG_FILE } from "../host/layout.js";
import { readMachineConfig } from "../machine/machine.js";
import { setupError } from "../host/setup-error.js";

/** Where a Tomcat listens. */
interface Member {
  readonly host: string;
  readonly port: number;
}

interface ApacheFlags {
  readonly port: string;
  /** The paths of the applications that a ready Tomcat must serve. */
  readonly app?: readonly string[];
  /** The public addresses or networks of load balancers. */
  readonly balancer?: readonly string[];
  /** For how many seconds a stopping Apache waits for its load balancer. */
  readonly notice?: number;
  readonly sticky?: boolean;
}

/** deploy/systemd/stop-apache creates this file, if the configuration defines MESH_MEMBER. */
const STOPPING_FILE = "/run/session-mesh-apache/stopping";

const READY = "/META-INF/session-mesh/ready";

/** Apache refuses a longer `hcuri`. */
const CHECK_LENGTH_MAX = 63;

/** 10/8, 127/8, 192.168/16, 172.16/12, 100.64/10, fc00::/7 and ::1. */
const PRIVATE = String.raw`^(10|127|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.|^f[cd]\w\w:|^::1$`;

const STICKY = `
  # A user stays on one Tomcat for as long as it is ready.
  ProxySet stickysession=mesh-route
  Header add Set-Cookie "mesh-route=.%{BALANCER_WORKER_ROUTE}e; Path=/; HttpOnly" env=BALANCER_ROUTE_CHANGED`;

const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d+)$/i;

const log = (line: string): void => void process.stderr.write(`${line}\n`);

/** Without addresses, it takes the machines that this one's sidecar knows. */
export function printApache(addresses: readonly string[], flags: ApacheFlags): void {
  const given = addresses.length > 0 ? addresses : clusterHosts();
  const members = given.map((address) => parseMember(address, flags.port));
  const names = new Map(members.map((each) => [hostPort(each.host, each.port), each]));
  const sorted = [...names].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  process.stdout.write(
    configuration(
      sorted.map(([, member]) => member),
      flags,
    ),
  );
  if (addresses.length === 0 && names.size === 1) {
    log("session-mesh: This is the only machine so far. Run this again when others have joined.");
  }
}

function parseMember(given: string, defaultPort: string): Member {
  const place = isIPv6(given) ? `[${given}]` : given;
  const address = /:\d+$/.test(place) ? place : `${place}:${defaultPort}`;
  const [, bracketed, host = bracketed, digits] = ADDRESS.exec(address) ?? [];
  const port = Number(digits);
  const isValid = bracketed === undefined || isIPv6(bracketed);
  if (host && isValid && port >= 1 && port <= 65_535) return { host, port };
  throw setupError("SM_SETUP_TOMCAT_ADDRESS", { address: JSON.stringify(address) });
}

function clusterHosts(): string[] {
  if (!existsSync(CONFIG_FILE)) throw setupError("SM_SETUP_NO_MACHINES", { file: CONFIG_FILE });
  const config = readMachineConfig();
  const { advertise, listen } = config;
  const peers = knownPeersOf(config, log)?.addresses ?? [];
  const own = advertise ?? hostPort(listen.host, listen.port);
  return [own, ...addressesToCheck(config, () => {}), ...peers].map((address) => {
    const [place = ""] = address.replace(/^wss?:\/\//, "").split("/");
    return place.replace(/:\d+$/, "");
  });
}

function checkOf(apps: readonly string[]): string {
  const query = apps.map((app) => `app=/${app.replace(/^\/|\/$/g, "")}`).join("&");
  const path = query ? `${READY}?${query}` : READY;
  if (apps.every((app) => /^[\w./~-]+$/.test(app)) && path.length <= CHECK_LENGTH_MAX) return path;
  throw setupError("SM_SETUP_APACHE_APP", { path: JSON.stringify(path), limit: CHECK_LENGTH_MAX });
}

/** The condition that a connection comes from no load balancer. mod_remoteip does not change it. */
function fromVisitor(balancers: readonly string[]): string {
  const others = balancers.map((network) => {
    const [, address = "", bits = "1"] = /^([\da-f:.]+)(?:\/([1-9]\d*))?$/i.exec(network) ?? [];
    if (isIP(address) === 0 || Number(bits) > (isIPv6(address) ? 128 : 32)) {
      throw setupError("SM_SETUP_APACHE_BALANCER", { address: JSON.stringify(network) });
    }
    return ` && !(%{CONN_REMOTE_ADDR} -ipmatch '${network}')`;
  });
  return `%{CONN_REMOTE_ADDR} !~ /${PRIVATE}/${others.join("")}`;
}

/** It is the same on every Apache, and stays when other machines come or go. */
const routeOf = (place: string): string =>
  createHash("sha256").update(place).digest("hex").slice(0, 8);

const memberLine = (place: string, options: string): string =>
  `  BalancerMember http://${place} \${MESH_MEMBER} ${options}`;

function configuration(members: readonly Member[], flags: ApacheFlags): string {
  const { app = [], balancer = [], notice = 7, sticky = true } = flags;
  const places = members.map(({ host, port }) => hostPort(host, port));
  const checked = places.map((place) =>
    memberLine(place, `hctemplate=mesh status=+C retry=300 route=${routeOf(place)}`),
  );
  // These have no route, because Apache would follow it to a Tomcat that is not ready.
  const spare = places.map((place) => memberLine(place.replace(/\d+$/, "0$&"), "lbset=1 retry=1"));
  return `# From "session-mesh apache". Print it again when the cluster gains or loses a machine.
# Include it in the <VirtualHost> of your site. It needs Apache 2.4.55 or later.

# A new connection for each request finds out within a second that a machine is dead.
Define MESH_MEMBER "connectiontimeout=1 disablereuse=on timeout=300 upgrade=websocket"
# Only 503 means "not ready": a Tomcat without the route answers 404.
ProxyHCExpr mesh_ready {%{REQUEST_STATUS} != 503}
ProxyHCTemplate mesh hcmethod=GET hcuri=${checkOf(app)} hcinterval=1 hcexpr=mesh_ready

<Proxy balancer://session-mesh>
  # A Tomcat counts as ready from its first good check on, and after an error from its next.
${checked.join("\n")}
  # If no Tomcat is ready, use any that answers. The 0 makes these separate members.
${spare.join("\n")}
  # A Tomcat that hangs gets no new users.
  <IfModule lbmethod_bybusyness_module>
    ProxySet lbmethod=bybusyness
  </IfModule>${sticky ? STICKY : ""}
  # Only a load balancer may say that a request came by https.
  RequestHeader unset X-Forwarded-Proto "expr=${fromVisitor(balancer)}"
  RequestHeader set X-Forwarded-Proto https "expr=%{HTTPS} == 'on'"
  ProxyPreserveHost On
</Proxy>

# A cached response must not give one user's cookies to the next.
<IfModule cache_module>
  CacheIgnoreHeaders Set-Cookie
</IfModule>

ProxyPass /.well-known/acme-challenge/ !
ProxyPass /META-INF/session-mesh/ !
ProxyPass / balancer://session-mesh/

# For a load balancer before this Apache: 204, and 503 for so many seconds before Apache stops.
Define MESH_NOTICE_SECONDS ${Math.ceil(notice)}
<Location /META-INF/session-mesh/apache>
  Require all granted
  Redirect 204
  <If "-f '${STOPPING_FILE}'">
    Redirect 503
  </If>
</Location>
`;
}
