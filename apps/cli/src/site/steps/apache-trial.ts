/** Tries the readiness route in the running Apache, and finds the ports by which users reach Tomcat. */
import { lookup } from "node:dns/promises";
import { errorMessage } from "../../errors.js";
import { hasContent } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { listenProblem } from "../../machine/address.js";
import type { Site } from "../../rollout/site-file.js";
import { ROUTE } from "../stage.js";
import { findListeners, inTrial, type Listener, type Mapping, probe } from "./apache-probe.js";
import {
  APACHE,
  type Connector,
  isActive,
  mendingLines,
  ROUTE_FILE,
  routeText,
} from "./apache-route.js";

/** With more virtual hosts, `--site` must name the right one. */
const NAMES_MAX = 100;

/** What one port of Apache does with the route. */
export interface Port {
  readonly port: number;
  readonly isTls: boolean;
  /** Whether users reach this host's Tomcat through it, and under which names. */
  readonly isUsed: boolean;
  readonly names: readonly string[];
  /** The paths of the applications that it passes on. */
  readonly apps: readonly string[];
  /** The `Host` headers with which the route reaches Tomcat. The empty one stands for none. */
  readonly openFor: readonly string[];
  readonly isOpenByAddress: boolean;
  /** What Tomcat has answered there. */
  readonly statuses: readonly number[];
  /** The problem and the lines that mend it, in case the check needs another name. */
  readonly ifHidden: string;
}

interface Reach {
  readonly names: string[];
  readonly apps: string[];
  /** It passes one of the paths to a balancer, or to another Tomcat. */
  readonly leadsElsewhere: boolean;
}

/** `paths` are those of the applications. Throws unless some port leads to this Tomcat. */
export async function tryApache(
  connectors: readonly Connector[],
  paths: readonly string[],
  { site, port }: Site,
): Promise<Port[]> {
  if (!isActive(APACHE)) throw setupError("SM_SITE_NO_APACHE", {});
  const given = site?.replace(/^https?:\/\/|:\d+$/g, "");
  const givenPort = port ?? (site?.startsWith("https:") ? 443 : 80);
  const route = routeText(connectors[0]!);
  return inTrial(hasContent(ROUTE_FILE, route) ? "" : route, async () => {
    const found = new Map<Listener, Reach>();
    for (const listener of await findListeners()) {
      const names = given ? [given] : ["", ...listener.files.keys()].slice(0, NAMES_MAX);
      found.set(listener, await reachOf(listener, names, paths, connectors));
    }
    const reaches = [...found.values()];
    const isUnseen = reaches.every(({ names }) => names.length === 0);
    if (isUnseen && reaches.some(({ leadsElsewhere }) => leadsElsewhere))
      throw setupError("SM_SITE_APACHE_BALANCES", {});
    const names = [...new Set(given ? [given] : reaches.flatMap((each) => each.names))];
    const ports: Port[] = [];
    for (const [listener, reach] of found) {
      // Apache may pass on only some pages, such as *.do. Then the administrator's word counts.
      const isNamed = isUnseen && (given ?? port) !== undefined && listener.port === givenPort;
      const isUsed = reach.names.length > 0 || isNamed;
      ports.push({ ...(await tryRoute(listener, names, reach, connectors)), isUsed });
    }
    if (!ports.some(({ isUsed }) => isUsed)) throw setupError("SM_SITE_APACHE_NO_SITE", {});
    return ports;
  });
}

async function reachOf(
  listener: Listener,
  candidates: readonly string[],
  paths: readonly string[],
  connectors: readonly Connector[],
): Promise<Reach> {
  const fronts = [...new Set([...paths, "/"].map((path) => encodeURI(path.replace(/\/?$/, "/"))))];
  // A balancer that ends TLS sends this, and Apache may redirect a request without it.
  const headers = ["X-Forwarded-Proto: https"];
  const [names, apps] = [new Set<string>(), new Set<string>()];
  let leadsElsewhere = false;
  for (const name of candidates) {
    for (const path of fronts) {
      const ask = async (end: string): Promise<Mapping | undefined> => {
        const found = await probe(listener, { method: "HEAD", path: path + end, name, headers });
        return found?.target || found?.isJk ? found : undefined;
      };
      // Tomcat refuses the first path itself, so no application makes a session for it.
      const mapping = (await ask("META-INF/")) ?? (await ask(""));
      if (!mapping) continue;
      if (!(await isOwnTomcat(mapping, connectors))) {
        leadsElsewhere = true;
        continue;
      }
      names.add(name);
      const reached = mapping.target?.pathname.replace(/META-INF\/$/, "") ?? path;
      for (const app of paths) if (encodeURI(app.replace(/\/?$/, "/")) === reached) apps.add(app);
    }
  }
  return { names: [...names], apps: [...apps], leadsElsewhere };
}

async function isOwnTomcat(
  { target, isJk, isBalanced }: Mapping,
  connectors: readonly Connector[],
): Promise<boolean> {
  if (isBalanced || !target) return isJk && !isBalanced;
  const usual = { "http:": 80, "https:": 443, "ajp:": 8_009 }[target.protocol];
  if (!connectors.some(({ port }) => port === (Number(target.port) || usual))) return false;
  const found = await lookup(target.hostname.replace(/^\[|\]$/g, "")).catch(() => undefined);
  return found !== undefined && (await listenProblem(found.address, 0)) === undefined;
}

async function tryRoute(
  listener: Listener,
  names: readonly string[],
  reach: Reach,
  connectors: readonly Connector[],
): Promise<Omit<Port, "isUsed">> {
  const { address, port, isTls, files } = listener;
  const open = new Map<string, number>();
  let hidden: Mapping | undefined;
  for (const name of new Set([address, "", ...names])) {
    const mapping = await probe(listener, { method: "GET", path: ROUTE, name });
    const isMapped =
      mapping?.target?.pathname === ROUTE && (await isOwnTomcat(mapping, connectors));
    // A plain Tomcat lets its root application answer, which may redirect or ask for a password.
    const isTomcats = mapping?.isPassedOn && mapping.status < 500;
    if (isMapped && (isTomcats || [200, 404].includes(mapping.status)))
      open.set(name, mapping.status);
    else hidden = mapping ?? hidden;
  }
  const file = files.get(hidden?.virtualHost ?? "");
  const place = file ? `the <VirtualHost> at ${file}` : "Apache's configuration";
  const values = { port, obstacle: obstacleOf(hidden), place };
  return {
    port,
    isTls,
    names: reach.names.filter(Boolean),
    apps: reach.apps,
    openFor: [...open.keys()].filter((name) => name !== address),
    isOpenByAddress: open.has(address),
    statuses: [...open.values()],
    ifHidden: `${errorMessage("SM_SITE_ROUTE_HIDDEN", values)}\n${mendingLines(connectors[0]!)}`,
  };
}

function obstacleOf(mapping: Mapping | undefined): string {
  if (!mapping) return "a refused connection";
  const { status, target } = mapping;
  if (status === 401) return "a password";
  if (status === 403) return "an access rule";
  if (status >= 300 && status < 400) return "a redirect";
  if (target?.pathname === ROUTE) return `an answer of ${status} from ${target.host}`;
  return "a Location or a RewriteRule";
}
