/** Judges whether the hosts make one site, and what its proxies need. No I/O. */
import { errorMessage } from "../errors.js";
import type { Site } from "../rollout/site-file.js";
import type { Check } from "./balancer.js";
import type { ApacheRoute, Port } from "./steps/apache-probe.js";
import type { HostFacts, SharedApp } from "./steps/inspect.js";
import type { LocalProxy } from "./steps/local-proxy.js";
import type { Machine } from "./steps/machine-facts.js";

/** Clocks that differ by more have no NTP, and will drift until the sidecars refuse each other. */
const SKEW_MS_MAX = 5_000;

/** Without a host, the problem is the site's. */
export type Problem = readonly [host: string | undefined, text: string];

type Facts = ReadonlyMap<string, HostFacts>;

/** Each host with each one before it. */
function pairsOf<Value>(all: ReadonlyMap<string, Value>) {
  return [...all].flatMap(([host, own], at) =>
    [...all].slice(0, at).map(([other, theirs]) => ({ host, own, other, theirs })),
  );
}

/** A host that is listed twice would count as its own substitute. */
export function whyNotBeside(
  { id, node, cluster }: Machine,
  others: ReadonlyMap<string, Machine>,
): string | undefined {
  for (const [other, theirs] of others) {
    if (id === theirs.id || (node && node === theirs.node))
      return errorMessage("SM_SITE_SAME_MACHINE", { other });
    if (cluster && theirs.cluster && cluster !== theirs.cluster)
      return errorMessage("SM_SITE_CLUSTERS", { other });
  }
  return undefined;
}

/** The members of the cluster that are none of these machines. */
export function unlistedNodes(machines: ReadonlyMap<string, Machine>): string {
  const all = [...machines.values()];
  const members = new Set(all.flatMap((each) => each.members));
  return [...members].filter((member) => all.every(({ node }) => node !== member)).join(" ");
}

/** `aheadMs` compares each host's clock with this machine's, which may itself be wrong. */
export function clockProblems(aheadMs: ReadonlyMap<string, number>): Problem[] {
  const [[other, slowestMs] = ["", 0]] = [...aheadMs].sort((a, b) => a[1] - b[1]);
  return [...aheadMs].flatMap(([host, ms]): Problem[] => {
    const values = { seconds: Math.round((ms - slowestMs) / 1_000), other };
    return ms - slowestMs > SKEW_MS_MAX ? [[host, errorMessage("SM_SITE_CLOCK", values)]] : [];
  });
}

/** The only application that can be meant. Without one, a host serves when all its applications do. */
export function mainApp(facts: Facts): string | undefined {
  const apps = [...facts.values()].flatMap(({ tomcat }) => tomcat?.apps ?? []);
  const own = apps.filter(({ isStock }) => !isStock);
  const [name = "/", other] = new Set((own.length > 0 ? own : apps).map((each) => each.name));
  return other === undefined ? name : undefined;
}

export function applicationProblems(facts: Facts, app: string | undefined): Problem[] {
  const named = app && (app.includes("/") ? app.replace(/(?<=.)\/$|##.*/, "") : `/${app}`);
  const lacking = [...facts].flatMap(([host, { tomcat }]): Problem[] => {
    const lacks = app && tomcat && !tomcat.apps.some(({ name }) => name === named);
    return lacks ? [[host, errorMessage("SM_SITE_NO_APP", { app })]] : [];
  });
  const differing = pairsOf(facts).flatMap(({ host, own, other, theirs }) => {
    // A connected site may be in the middle of a deploy.
    if (own.tomcat?.isConnected && theirs.tomcat?.isConnected) return [];
    return (own.tomcat?.apps ?? []).flatMap((ours): Problem[] => {
      const twin = theirs.tomcat?.apps.find(({ name }) => name === ours.name);
      const values = { app: ours.name, other };
      if (twin?.sharedName === ours.sharedName)
        return differ(ours, twin) ? [[host, errorMessage("SM_SITE_OTHER_WAR", values)]] : [];
      const isApart = twin && (named ? ours.name === named : !ours.isStock);
      return isApart ? [[host, errorMessage("SM_SITE_OTHER_INSTANCE", values)]] : [];
    });
  });
  return [...lacking, ...differing, ...spreadProblems(facts)];
}

/** An earlier run may have broken an application, which must not happen on the next host too. */
function spreadProblems(facts: Facts): Problem[] {
  const working = [...facts.values()].flatMap(({ tomcat }) => {
    const runs = ({ name }: SharedApp) => tomcat?.running?.some((it) => it.split("##")[0] === name);
    return tomcat && !tomcat.isConnected ? tomcat.apps.filter((app) => runs(app) ?? true) : [];
  });
  return [...facts].flatMap(([host, { tomcat }]) =>
    (tomcat?.failed ?? [])
      .filter((app) => working.some(({ sharedName }) => sharedName === app))
      .map((app): Problem => [host, errorMessage("SM_SITE_APP_FAILED", { app })]),
  );
}

function differ(a: SharedApp, b: SharedApp): boolean {
  if (a.isStock && b.isStock) return false;
  if (a.war && b.war) return a.war !== b.war;
  return a.code !== b.code;
}

/** The `Host` header under which most ports have the route, and the ports that hide it even so. */
export function checkOf(
  site: Site,
  routes: ReadonlyMap<string, ApacheRoute>,
): { check: Check; hidden: (Port & { host: string })[] } {
  const all = [...routes].flatMap(([host, { ports }]) => ports.map((it) => ({ host, ...it })));
  const given = site.site?.replace(/^https?:\/\/|:\d+$/g, "");
  const hidingFor = (name: string) => all.filter(({ openFor }) => !openFor.includes(name));
  const [name = ""] = (given ? [given] : ["", ...all.flatMap(({ openFor }) => openFor)]).sort(
    (a, b) => hidingFor(a).length - hidingFor(b).length,
  );
  const check = { name: name || undefined, hasTls: all.some(({ isTls }) => isTls) };
  return { check, hidden: hidingFor(name) };
}

/** The values of `site` and `port` with which all these Apaches have the route. HTTP comes first. */
export function wayToAsk(routes: readonly ApacheRoute[]): Pick<Site, "site" | "port"> {
  const waysOf = ({ port, isTls, openFor }: Port): string[] =>
    openFor.flatMap((name) => {
      const site = isTls ? `https://${name}` : name || undefined;
      return isTls && !name
        ? []
        : JSON.stringify({ site, ...(port !== (isTls ? 443 : 80) && { port }) });
    });
  const [first = [], ...others] = routes.map(({ ports }) =>
    ports.toSorted((a, b) => Number(a.isTls) - Number(b.isTls)).flatMap(waysOf),
  );
  const way = first.find((each) => others.every((ways) => ways.includes(each)));
  return JSON.parse(way ?? "{}") as Pick<Site, "site" | "port">;
}

/** The proxy that may stand in front of the hosts' Tomcats. One that balances on any host does not. */
export function frontProxyOf(hosts: readonly (readonly LocalProxy[])[]): LocalProxy | undefined {
  const all = hosts.flat();
  const balancers = all.filter(({ leads }) => leads === "balances").map(({ unit }) => unit);
  const others = all.filter(({ unit }) => !balancers.includes(unit));
  return (
    others.find(({ leads }) => leads === "here") ?? (balancers.length > 0 ? undefined : others[0])
  );
}

/** Each version works beside the one before it. Returns the version to take first, if one is needed. */
export function versionBetween(installed: string, wanted: string): string | undefined {
  const [[major = 0, from = 0], [otherMajor, to = 0]] = [installed, wanted].map((version) =>
    version.split(".").map((part) => Number.parseInt(part)),
  ) as [number[], number[]];
  if (major === otherMajor && Math.abs(to - from) <= 1) return undefined;
  const isUp = major === otherMajor ? to > from : otherMajor! > major;
  return `${major}.${Math.max(0, from + (isUp ? 1 : -1))}`;
}
