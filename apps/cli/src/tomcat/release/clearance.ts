/** Asks the local sidecar whether this Tomcat may be taken out, and waits if that can help. */
import { setTimeout as sleep } from "node:timers/promises";
import { tomcatFactsOf } from "@session-mesh/sidecar";
import { askCluster, findLocalNodes } from "session-mesh/internal";
import {
  type ClusterState,
  clusterStateOf,
  type Place,
  situationOf,
} from "../clearance/servers.js";
import { clearanceOf, type Obstacle, type Server, type Situation } from "../clearance/clearance.js";
import { say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { type Application, nameInMesh } from "../local/application.js";
import { realOf } from "../local/running-tomcat.js";
import { WAIT_SECONDS } from "./war-replacement.js";

const POLL_MS = 500;

/** Returns undefined if no sidecar accessible to this user knows the application. */
export async function askClusterState(
  app: Application,
): Promise<{ state: ClusterState; place: Place } | undefined> {
  const name = app.facts?.name ?? nameInMesh(app);
  const { nodes } = await findLocalNodes();
  const factsIn = ({ report }: (typeof nodes)[number]) =>
    tomcatFactsOf(report).find((each) => realOf(each.catalinaBase) === app.tomcat.base);
  const node =
    nodes.find(factsIn) ??
    nodes.find(({ report }) => report.applications?.some((each) => each.name === name));
  if (!node) return undefined;
  const cluster = await askCluster(node.target);
  const tomcat = factsIn(node)?.tomcat;
  const place = { name, node: cluster.node, ...(tomcat && { tomcat }) };
  return { state: clusterStateOf(cluster), place };
}

/** Throws if a restart of the Tomcat in `base` would leave one of its applications no server. */
export async function requireSubstitutes(
  base: string,
  seconds: number = WAIT_SECONDS,
): Promise<void> {
  const { nodes } = await findLocalNodes();
  for (const { target, report } of nodes) {
    const own = tomcatFactsOf(report).filter((each) => realOf(each.catalinaBase) === base);
    for (const { name, tomcat } of own) {
      const place = { name, node: report.node, ...(tomcat && { tomcat }) };
      const poll = async (): Promise<Situation | undefined> => {
        // Without its sidecar, Tomcat serves no users, and a restart may be the repair.
        const cluster = await askCluster(target).catch(() => undefined);
        return cluster && situationOf(clusterStateOf(cluster), place);
      };
      const isFree = await awaitClearance(waiterFor(poll, new AbortController().signal), seconds);
      if (!isFree) throw setupError("SM_RELEASE_LAST_RESTART", { app: name });
    }
  }
}

/** The polling, output and clock used while waiting for the other Tomcats. */
export interface Waiter {
  /** Undefined if nothing is known of the others. */
  poll(): Promise<Situation | undefined>;
  say(line: string): void;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  readonly signal: AbortSignal;
}

export function waiterFor(poll: Waiter["poll"], signal: AbortSignal): Waiter {
  return { poll, say, sleep, signal, nowMs: () => performance.now() };
}

/** Returns whether this Tomcat may be taken out. It waits up to `seconds` for other deploys. */
export async function awaitClearance(waiter: Waiter, seconds: number): Promise<boolean> {
  let [awaited, sinceMs] = ["", 0];
  for (const beganAtMs = waiter.nowMs(); !waiter.signal.aborted; await waiter.sleep(POLL_MS)) {
    const situation = await waiter.poll();
    if (!situation) return true;
    const nowMs = waiter.nowMs();
    const [first] = clearanceOf(situation, { waitedMs: 0 }).obstacles;
    if (!first) return true;
    // The balancer's time to take a Tomcat back begins when that Tomcat's deploy has ended.
    if (first.kind === "deploying") sinceMs = nowMs - beganAtMs;
    const waitedMs = nowMs - beganAtMs - (first.kind === "deploying" ? 0 : sinceMs);
    const { action, obstacles } = clearanceOf(situation, { waitedMs, deployMs: seconds * 1_000 });
    if (action !== "wait") {
      for (const line of obstacles.flatMap((each) => explain(each, situation))) waiter.say(line);
      return false;
    }
    const names = first.causes.join(", ");
    const line =
      first.kind === "deploying"
        ? `Waiting up to ${seconds} s for another deploy to end on ${names}.`
        : waitingFor(first);
    if (line !== awaited) waiter.say(line);
    awaited = line;
  }
  return false;
}

/**
 * The only wait of a forced deploy. After a deploy on another Tomcat, HAProxy's word lags by several
 * checks. This Tomcat would count as the last, and keep its users while the release starts.
 */
export async function awaitBalancer(waiter: Waiter): Promise<void> {
  let hasSaid = false;
  for (const beganAtMs = waiter.nowMs(); !waiter.signal.aborted; await waiter.sleep(POLL_MS)) {
    // A sidecar that cannot be asked must not keep a forced deploy from repairing a site.
    const situation = await waiter.poll().catch(() => undefined);
    if (!situation) return;
    const others = situation.others.map((each) => ({ ...each, isDeploying: false }));
    const waitedMs = waiter.nowMs() - beganAtMs;
    const { action, obstacles } = clearanceOf({ ...situation, others }, { waitedMs });
    const drained = obstacles.find(({ kind }) => kind === "drained");
    if (action !== "wait" || !drained) return;
    if (!hasSaid) waiter.say(waitingFor(drained));
    hasSaid = true;
  }
}

const waitingFor = ({ causes }: Obstacle): string =>
  `Waiting for the load balancer to use ${causes.join(", ")}.`;

function explain({ kind, causes }: Obstacle, { others }: Situation): string[] {
  const names = causes.join(", ");
  switch (kind) {
    case "maintenance":
      return causes.map(
        (name) =>
          `The health checks of ${name} have stopped, so the balancer sends it no users. Start its proxy, or end its maintenance.`,
      );
    case "drained":
      return [
        `HAProxy reports that it uses only one server, so either this one or ${names} is drained. End the drain, or pass --alone if this is the drained one. HAProxy shows a backup like a drained server, so also pass --alone if one of them is a backup.`,
      ];
    case "servlet":
      return [
        `A servlet that works here has failed on ${names}, which would get the users. Repair that Tomcat first, or deploy there first.`,
      ];
    default:
      return others.flatMap(whyNotServing);
  }
}

function whyNotServing({ name, state }: Server): string[] {
  if (state === "unready") return [`The Tomcat on ${name} or its sidecar is not ready.`];
  if (state !== "unreachable") return [];
  return [
    `This machine's sidecar cannot reach the sidecar ${name}, so the Tomcat there cannot share its sessions, even if it serves. If that machine is on, run \`session-mesh status\` on both, and reconnect the sidecars. If it is off, its applications are unknown: pass --alone if this one runs only here.`,
  ];
}
