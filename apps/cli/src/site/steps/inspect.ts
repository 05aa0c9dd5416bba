/** The checks of `setup` on one host. It finds as many problems as it can, and changes nothing. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "../../errors.js";
import { CONFIG_FILE } from "../../host/layout.js";
import { setupError } from "../../host/setup-error.js";
import { query } from "../../host/system.js";
import { readMachineConfig } from "../../machine/machine.js";
import { placeOf, refuseFirstInstall } from "../../tomcat/install/install.js";
import { stopAdvice } from "../../tomcat/install/review.js";
import { findUnit } from "../../tomcat/local/units.js";
import { previewKeeping } from "../../tomcat/keep/keep-sessions.js";
import { type Application, applicationsOf, isAdminPath } from "../../tomcat/local/application.js";
import { nameInMesh, takesGlobalManager } from "../../tomcat/local/application.js";
import { zipIn } from "../../tomcat/local/archive.js";
import { inspectLive, type LiveFacts } from "../../tomcat/live/inspect.js";
import { liveStateOf } from "../../tomcat/live/state.js";
import { findVersion } from "../../tomcat/local/find.js";
import { findOverrides } from "../../tomcat/local/overrides.js";
import { findRunningTomcat, type RunningTomcat } from "../../tomcat/local/running-tomcat.js";
import { checksumOf } from "../../tomcat/release/release-name.js";
import { refuseSharedLogins } from "../../tomcat/shared-logins.js";
import { type Connector, connectorsOf, ROUTE_FILE } from "./apache-route.js";
import { findLocalProxies, type LocalProxy } from "./local-proxy.js";
import { ownAddresses, requireUnit, sidecarReport } from "./machine-facts.js";
import { installedVersion, isInstalled, requireInstallable } from "./package.js";

/** What Tomcat's archive has in `webapps`, besides its two admin applications. */
const STOCK_PATHS = ["/docs", "/examples"];

const NO_HTTP =
  "`session-mesh deploy` needs an HTTP Connector, which may listen on 127.0.0.1. Add one after the setup, and restart with `session-mesh roll`.";
const CACHE =
  "Apache has mod_cache. Unless it ignores Set-Cookie, it can log a visitor in as another user. See docs/guides/PROXIES.md#caches";

export interface Question {
  readonly tomcat: string | undefined;
  readonly restart: "never" | "if needed" | "always";
  readonly acceptsLosses: boolean;
  readonly discardsSessions: boolean;
}

/** An application whose sessions will be shared. */
export interface SharedApp {
  /** As `--app` names it. */
  readonly name: string;
  readonly path: string;
  readonly sharedName: string;
  /** It came with Tomcat, or has no code. */
  readonly isStock: boolean;
  /** A checksum of its WAR's entries, if it has one, and a digest of its unpacked code. */
  readonly war: string | undefined;
  readonly code: string | undefined;
}

export interface TomcatToConnect {
  readonly base: string;
  readonly version: string;
  readonly apps: readonly SharedApp[];
  /** Its best Connector besides AJP. */
  readonly connector: Omit<Connector, "secret"> | undefined;
  /** False while sessions are still being moved. */
  readonly isConnected: boolean;
  /** An earlier run has begun to move them. */
  readonly hasBegun?: boolean;
  /** Why it is not connected while it runs, as a clause. */
  readonly whyRestart?: string | undefined;
  readonly live?: LiveFacts | undefined;
  /** The load balancer's health checks reach it already. */
  readonly isChecked: boolean;
  /** The sessions that must be kept, and whether one of them holds anything. */
  readonly sessions: number;
  readonly hasUsers: boolean;
  /** The applications that run in a plain Tomcat, if they were looked at. */
  readonly running?: readonly string[];
  /** What the survey of its sessions has found. */
  readonly warnings?: readonly string[];
  /** The shared names of the applications that have failed in a connected Tomcat. */
  readonly failed?: readonly string[];
}

export interface HostFacts {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
  readonly lacksPackage: boolean;
  readonly isInCluster: boolean;
  /** Undefined only with a problem. */
  readonly tomcat: TomcatToConnect | undefined;
  readonly proxies: readonly LocalProxy[];
  /** Whether Debian's Apache should have our file, and whether it has one. */
  readonly needsRoute: boolean;
  readonly hasRoute: boolean;
}

export async function inspect(question: Question): Promise<HostFacts> {
  const problems: string[] = [];
  const attempt = async <Value>(check: () => Value | Promise<Value>) => {
    try {
      return await check();
    } catch (error) {
      return void problems.push((error as Error).message);
    }
  };
  const isInCluster = existsSync(CONFIG_FILE);
  const running = await attempt(() => findRunningTomcat(question.tomcat, "setup"));
  const tomcat = running && (await attempt(() => inspectTomcat(running, question, attempt)));
  // The package of a sidecar that has users is replaced only by `upgrade`.
  const lacksPackage = isInCluster ? installedVersion() === undefined : !isInstalled("own");
  if (lacksPackage) await attempt(() => requireInstallable("own"));
  if (isInCluster) await attempt(() => placeOf(readMachineConfig().redis));
  if (ownAddresses().length === 0)
    problems.push(errorMessage("SM_SETUP_WHICH_ADDRESS", { addresses: "none" }));

  const connectors = running && tomcat ? connectorsOf(running) : [];
  const proxies = await findLocalProxies(connectors.map(({ port }) => port));
  // An Apache that balances gets no checks for this Tomcat, and must keep visitors from the route.
  const apache = proxies.find(({ unit }) => unit === "apache2");
  const needsRoute = Boolean(
    apache && apache.leads !== "balances" && connectors[0] && !tomcat?.isChecked,
  );
  const isPlain = tomcat && !tomcat.isConnected;
  const warnings = [
    ...(tomcat?.warnings ?? []),
    ...(connectors.every(({ scheme }) => scheme === "ajp") ? [NO_HTTP] : []),
    ...(isPlain && apache && / cache_module /.test(query("apache2ctl", "-M") ?? "") ? [CACHE] : []),
    ...(isPlain ? stopAdvice(tomcat.base, findUnit(tomcat.base)) : []),
  ];
  const hasRoute = existsSync(ROUTE_FILE);
  return { problems, warnings, lacksPackage, isInCluster, tomcat, proxies, needsRoute, hasRoute };
}

async function inspectTomcat(
  tomcat: RunningTomcat,
  { restart, acceptsLosses, discardsSessions }: Question,
  attempt: <Value>(check: () => Value | Promise<Value>) => Promise<Value | undefined>,
): Promise<TomcatToConnect> {
  const { base } = tomcat;
  const { version } = findVersion(base);
  const apps = applicationsOf(tomcat)
    .filter((app) => takesGlobalManager(app) && !isAdminPath(app.path) && !app.hasLaterVersion)
    .map(describeApp);
  const [connector] = connectorsOf(tomcat)
    .filter(({ scheme }) => scheme !== "ajp")
    .map(({ scheme, host, port }) => ({ scheme, host, port }));
  const facts = { base, version, apps, connector, sessions: 0, hasUsers: false };
  const state = liveStateOf(base);
  if (state === "connected") {
    const isChecked = tomcat.facts.some(({ uncheckedMs }) => uncheckedMs === 0);
    const reported = (await sidecarReport())?.applications ?? [];
    const failed = reported.filter(({ state: each }) => each === "failed").map(({ name }) => name);
    return { ...facts, isConnected: true, isChecked, failed };
  }
  const plain = {
    ...facts,
    isConnected: false,
    hasBegun: state === "connecting",
    isChecked: false,
  };
  await attempt(() => requireUnit(base));
  await attempt(() => refuseSharedLogins(base));
  await attempt(() => refuseFirstInstall(base));
  // A move that has begun must end, because a restart would keep only the moved sessions.
  const isAsked = restart === "always" && state === "plain";
  const found = await attempt(async () => {
    const cluster = findOverrides(base).find(({ kind }) => kind === "cluster");
    if (cluster) throw setupError("SM_SITE_CLUSTER_ELEMENT", cluster);
    // --restart must also work where the agent fails.
    const live = await inspectLive(tomcat).catch((error: Error) => {
      if (!isAsked || !error.message.includes("SM_LIVE_FAILED")) throw error;
      return undefined;
    });
    return { live };
  });
  if (!found) return plain;
  const { live } = found;
  const whyRestart = live?.obstacle ?? (isAsked ? "you have passed --restart" : undefined);
  const kept = await attempt(() => {
    if (whyRestart && restart === "never")
      throw setupError("SM_SITE_NEEDS_RESTART", { reason: whyRestart });
    return whyRestart && !discardsSessions ? previewKeeping(tomcat, acceptsLosses) : undefined;
  });
  const { sessions = 0, hasUsers = false, running, warnings } = kept ?? live ?? {};
  // A JVM without an agent has named no applications.
  const known = running?.length ? { running } : {};
  return { ...plain, sessions, hasUsers, ...known, warnings: warnings ?? [], live, whyRestart };
}

function describeApp(app: Application): SharedApp {
  const code = codeDigestOf(app.folder);
  const war = existsSync(app.war) ? checksumOf(zipIn(readFileSync(app.war))) : undefined;
  return {
    name: app.name.replace(/^.*@/, ""),
    path: app.path,
    sharedName: nameInMesh(app),
    isStock: !war && (!code || STOCK_PATHS.includes(app.path)),
    war,
    code,
  };
}

/** Leaves out settings and uploads, which may differ between the machines. */
function codeDigestOf(folder: string | undefined): string | undefined {
  if (folder === undefined) return undefined;
  const pages = existsSync(folder) ? readdirSync(folder).filter((it) => it.endsWith(".jsp")) : [];
  const inside = join(folder, "WEB-INF");
  const code = (
    existsSync(inside) ? readdirSync(inside, { recursive: true, encoding: "utf8" }) : []
  )
    .filter((name) => /\.(class|jar|jsp)$/.test(name))
    .map((name) => join("WEB-INF", name));
  // The welcome page of Tomcat's archive changes with Tomcat's version.
  if (code.length === 0 && existsSync(join(folder, "tomcat.css"))) return undefined;
  const hash = createHash("sha256");
  for (const name of [...pages, ...code].sort())
    hash.update(name).update(readFileSync(join(folder, name)));
  return pages.length + code.length > 0 ? hash.digest("hex") : undefined;
}
