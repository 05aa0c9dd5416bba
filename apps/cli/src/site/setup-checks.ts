/** Judges whether the hosts make one site, and how its Apaches can be asked. No I/O. */
import { errorMessage } from "../errors.js";
import type { Site } from "../rollout/site-file.js";
import type { Check } from "./balancer.js";
import type { Port } from "./steps/apache-trial.js";
import type { HostFacts, SharedApp } from "./steps/inspect.js";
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

/** The only application that can be meant, or else the names to choose from. */
export function mainApps(facts: Facts): string[] {
  const apps = [...facts.values()].flatMap(({ tomcat }) => tomcat?.apps ?? []);
  const passedOn = [...facts.values()].flatMap(({ ports = [] }) => ports.flatMap((it) => it.apps));
  const tests = [
    ({ isStock }: SharedApp) => !isStock,
    ({ path }: SharedApp) => passedOn.includes(path),
  ];
  const narrowed = tests.reduce((all, test) => (all.some(test) ? all.filter(test) : all), apps);
  return [...new Set(narrowed.map(({ name }) => name))];
}

export function applicationProblems(facts: Facts, app: string): Problem[] {
  const named = app.includes("/") ? app.replace(/(?<=.)\/$|##.*/, "") : `/${app}`;
  const lacking = [...facts]
    .filter(([, { tomcat }]) => tomcat && !tomcat.apps.some(({ name }) => name === named))
    .map(([host]): Problem => [host, errorMessage("SM_SITE_NO_APP", { app })]);
  const differing = pairsOf(facts).flatMap(({ host, own, other, theirs }) => {
    // A connected site may be in the middle of a deploy.
    if (own.tomcat?.isConnected && theirs.tomcat?.isConnected) return [];
    return (own.tomcat?.apps ?? []).flatMap((ours): Problem[] => {
      const twin = theirs.tomcat?.apps.find(({ name }) => name === ours.name);
      const values = { app: ours.name, other };
      if (twin?.sharedName === ours.sharedName)
        return differ(ours, twin) ? [[host, errorMessage("SM_SITE_OTHER_WAR", values)]] : [];
      const isApart = twin && ours.name === named;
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

/** The `Host` header under which every port that serves users also has the route. */
export function checkOf(facts: Facts, site: Site): { check: Check; problems: Problem[] } {
  const all = [...facts].flatMap(([host, { ports = [] }]) => ports.map((it) => ({ host, ...it })));
  const used = all.filter(({ isUsed }) => isUsed);
  const given = site.site?.replace(/^https?:\/\/|:\d+$/g, "");
  const names = given ? [given] : ["", ...used.flatMap((port) => port.names)];
  const hidingFor = (name: string) => used.filter(({ openFor }) => !openFor.includes(name));
  const name = names.find((each) => hidingFor(each).length === 0);
  const hiding = name === undefined ? hidingFor(names[1] ?? names[0]!) : [];
  const problems = hiding.map(({ host, ...port }): Problem => [host, port.ifHidden]);
  const check = {
    name: name || undefined,
    hasTls: used.some(({ isTls }) => isTls),
    hasOtherPorts: new Set(all.map(({ port }) => port)).size > 1,
  };
  return { check, problems };
}

/** The values of `site` and `port` with which all hosts have the route, the best first. */
export function waysToAsk(facts: Facts): Pick<Site, "site" | "port">[] {
  const rank = ({ isUsed, isTls }: Port): number => (isUsed ? Number(isTls) : 2 + Number(isTls));
  const waysOf = ({ port, isTls, openFor, isOpenByAddress }: Port): string[] => {
    const names = openFor.filter(Boolean).map((name) => (isTls ? `https://${name}` : name));
    const own = port === (isTls ? 443 : 80) ? {} : { port };
    const sites = [...(isOpenByAddress && !isTls ? [undefined] : []), ...names];
    return sites.map((site) => JSON.stringify({ site, ...own }));
  };
  const [first = [], ...others] = [...facts.values()].flatMap(({ ports }) =>
    ports ? [ports.toSorted((a, b) => rank(a) - rank(b)).flatMap(waysOf)] : [],
  );
  return first
    .filter((way) => others.every((ways) => ways.includes(way)))
    .map((way) => JSON.parse(way) as Pick<Site, "site" | "port">);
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
