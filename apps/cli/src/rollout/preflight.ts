/**
 * Checks all hosts before a deploy changes the first. It refuses only what a later
 * host is known to refuse. Each host still decides for itself when the loop reaches it.
 */
import { lookup } from "node:dns/promises";
import { askCluster, type ClusterReport, findLocalNodes, placeOf } from "session-mesh/internal";
import type { Obstacle, Situation } from "../tomcat/clearance/clearance.js";
import { textOf } from "../tomcat/clearance/obstacles.js";
import { clusterStateOf, situationOf } from "../tomcat/clearance/servers.js";
import { awaitClearance } from "../tomcat/clearance/wait.js";
import { addressOf } from "./ssh.js";
import type { Host } from "./host.js";
import { Stop } from "./progress.js";
import type { Site } from "./site-file.js";
import { situationAt, SiteProbe, twinsIn } from "./site-probe.js";

/** A site before a deploy. */
interface View {
  readonly situation: Situation;
  /** The hosts that are known to be off, or to have no Tomcat running. */
  readonly off: readonly string[];
  /** Those, and the hosts where Tomcat may be stopped. */
  readonly silent: readonly string[];
}

/**
 * `app` is the application's path. With `isAlone`, a host needs no other to take its users. Returns
 * the hosts where Tomcat may be stopped, which only a login can tell from a firewall.
 */
export async function requireWholeSite(
  hosts: readonly Host[],
  site: Site,
  app: string,
  isAlone: boolean,
): Promise<readonly string[]> {
  if (hosts.length === 1) return [];
  const names = hosts.map(({ name }) => name);
  const probe = probeForDeploy(hosts, site, app);
  let view!: View;
  const look = async (): Promise<Situation> => {
    view = await viewOf(names, app, probe);
    const { situation, off } = view;
    // If the first host fails, nothing has changed yet.
    const later = off.filter((host) => host !== names[0]);
    if (later.length > 0) {
      throw new Stop(
        `the deploy could not finish: ${later.join(" ")} is off, cut off, or has no Tomcat running. Repair it, or name only the other machines with --hosts. If that leaves one, add --alone.`,
      );
    }
    return isAlone ? { here: situation.here, others: [] } : situation;
  };
  const { obstacles } = await awaitClearance({ look, isAwaited: isBalancers });
  const obstacle = obstacles.find(isBalancers);
  if (obstacle) throw new Stop(`${textOf(obstacle)} To go on anyway, add --alone.`);
  return view.silent;
}

/** The other obstacles depend on how each host deploys. */
const isBalancers = ({ kind }: Obstacle): boolean => kind === "maintenance" || kind === "drained";

/** The account of a deploy may have sudo for nothing else, and a deploy in place stops no proxy. */
export function probeForDeploy(hosts: readonly Host[], site: Site, app: string): SiteProbe {
  const { page: _page, proxy: _proxy, ...others } = site;
  return new SiteProbe(hosts, { ...others, app, sudo: false });
}

async function viewOf(hosts: readonly string[], app: string, probe: SiteProbe): Promise<View> {
  const known = await viewOfSidecar(hosts, app);
  if (known?.isComplete) return known;
  const view = await viewOfTomcats(hosts, probe);
  return { ...view, silent: view.silent.filter((host) => known?.silent.includes(host) ?? true) };
}

/** Undefined unless this machine has a sidecar that knows all hosts, and the application. */
async function viewOfSidecar(
  hosts: readonly string[],
  name: string,
): Promise<(View & { readonly isComplete: boolean }) | undefined> {
  const cluster = await askLocalCluster();
  if (!cluster) return undefined;
  const state = clusterStateOf(cluster);
  const nodes = await Promise.all(hosts.map((host) => nodeOf(host, cluster)));
  const rows = nodes.flatMap(
    (node) => state.rows.find((row) => row.name === name && row.node === node) ?? [],
  );
  // Without regular checks, only Tomcat may know that they have stopped.
  const isTold = rows.some(({ checkIntervalMs }) => checkIntervalMs !== undefined);
  const [first, ...later] = rows;
  // Only a request tells a stopped application, which a deploy replaces, from a stopped Tomcat.
  const hasGone = rows.some((row) => row.state === "gone");
  if (!first || rows.length < hosts.length) return undefined;
  return {
    situation: { ...situationOf(state, first), later: later.map(placeOf) },
    off: hosts.filter((_, index) => !state.answering.includes(rows[index]!.node)),
    silent: hosts.filter((_, index) => ["gone", "unknown"].includes(rows[index]!.state)),
    isComplete: isTold && !hasGone,
  };
}

/** Undefined unless this machine has a sidecar that answers. */
async function askLocalCluster(): Promise<ClusterReport | undefined> {
  const [local] = (await findLocalNodes()).nodes;
  return local && askCluster(local.target).catch(() => undefined);
}

async function nodeOf(host: string, { members }: ClusterReport): Promise<string | undefined> {
  const name = addressOf(host);
  const found = await lookup(name, { all: true }).catch(() => []);
  const names = [name, ...found.map(({ address }) => address)];
  const matching = members.filter(
    ({ node, address }) =>
      node === name || names.includes(address.replace(/^\w+:\/\/|:\d+\/?$|[[\]]/g, "")),
  );
  return matching.length === 1 ? matching[0]!.node : undefined;
}

/** A host that does not answer may only be behind a firewall, so silence alone proves nothing. */
async function viewOfTomcats(hosts: readonly string[], probe: SiteProbe): Promise<View> {
  const states = await probe.askAll();
  // One server answers for several hosts, so the answers say nothing about any of them.
  if (twinsIn(states))
    return {
      situation: { here: { name: hosts[0]!, state: "down" }, others: [] },
      off: [],
      silent: [],
    };
  const peers = states.flatMap(({ main }) => main.peers ?? []);
  const lacksMachine = peers.length > 0 && Math.max(...peers) < hosts.length - 1;
  const silent = states.filter(({ hasFacts, verdict }) => !hasFacts && verdict === "down");
  const off = silent.filter(({ status }) => (status ? peers.length > 0 : lacksMachine));
  const situation = situationAt(hosts[0]!, states, hosts.slice(1));
  const hasUnlisted = situation.hasUnlisted === true || states.some(({ hasFacts }) => !hasFacts);
  return {
    situation: { ...situation, hasUnlisted },
    off: off.map(({ host }) => host),
    silent: silent.map(({ host }) => host),
  };
}
