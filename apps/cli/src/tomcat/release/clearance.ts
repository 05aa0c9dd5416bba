/** Asks the local sidecar whether this Tomcat may be taken out, and waits if that can help. */
import { tomcatFactsOf } from "@session-mesh/sidecar";
import { askCluster, findLocalNodes } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import type { Obstacle, Server, Situation } from "../clearance/clearance.js";
import { textOf } from "../clearance/obstacles.js";
import {
  type ClusterState,
  clusterStateOf,
  type Place,
  situationOf,
} from "../clearance/servers.js";
import { awaitClearance, type Pace, SIDECAR_PACE, type Wait } from "../clearance/wait.js";
import { type Application, nameInMesh } from "../local/application.js";
import { realOf } from "../local/running-tomcat.js";
import { WAIT_SECONDS } from "./war-replacement.js";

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
      const look = async (): Promise<Situation | undefined> => {
        // Without its sidecar, Tomcat serves no users, and a restart may be the repair.
        const cluster = await askCluster(target).catch(() => undefined);
        return cluster && situationOf(clusterStateOf(cluster), place);
      };
      const isFree = await mayTakeOut(look, { seconds });
      if (!isFree) throw setupError("SM_RELEASE_LAST_RESTART", { app: name });
    }
  }
}

/** What the user has asked for. Tests replace the output and the pace. */
interface Waiting extends Pick<Wait, "signal" | "isForced"> {
  /** How long another deploy may take. */
  readonly seconds: number;
  readonly tell?: (line: string) => void;
  readonly pace?: Pace;
}

/** Waits until this Tomcat may be taken out, and returns whether it may. If not, it says why. */
export async function mayTakeOut(
  look: Wait["look"],
  { seconds, signal, isForced, tell = say, pace = SIDECAR_PACE }: Waiting,
): Promise<boolean> {
  let situation: Situation | undefined;
  let told = "";
  const onWait = ({ kind, causes }: Obstacle): void => {
    const line =
      kind === "deploying"
        ? `Waiting up to ${seconds} s for another deploy to end on ${causes.join(", ")}.`
        : `Waiting for the load balancer to use ${causes.join(", ")}.`;
    if (line !== told) tell(line);
    told = line;
  };
  const view = isForced ? forced(look) : { look: async () => (situation = await look()) };
  const wait = { ...view, deployMs: seconds * 1_000, onWait, signal };
  const { action, obstacles } = await awaitClearance(wait, pace);
  if (isForced || action === "go") return true;
  for (const line of obstacles.flatMap((each) => explain(each, situation!))) tell(line);
  return false;
}

/**
 * What a forced deploy sees and waits for. After a deploy on another Tomcat, HAProxy's word lags by
 * several checks. This Tomcat would count as the last, and keep its users while the release starts.
 */
function forced(look: Wait["look"]): Wait {
  return {
    async look() {
      // A sidecar that cannot be asked must not keep a forced deploy from repairing a site.
      const situation = await look().catch(() => undefined);
      const others = situation?.others.map((each) => ({ ...each, isDeploying: false })) ?? [];
      return situation && { ...situation, others };
    },
    isAwaited: ({ kind }) => kind === "drained",
  };
}

/** The error that follows says that no other Tomcat serves. */
function explain(obstacle: Obstacle, { others }: Situation): string[] {
  if (obstacle.kind === "last" || obstacle.kind === "deploying")
    return others.flatMap(whyNotServing);
  const text = textOf(obstacle).replace(/^./, (first) => first.toUpperCase());
  return [
    ["drained", "idle", "slow"].includes(obstacle.kind) ? `${text} To go on, pass --alone.` : text,
  ];
}

function whyNotServing({ name, state }: Server): string[] {
  if (state === "unready") return [`The Tomcat on ${name} or its sidecar is not ready.`];
  if (state !== "unreachable") return [];
  return [
    `This machine's sidecar cannot reach the sidecar ${name}, so the Tomcat there cannot share its sessions, even if it serves. If that machine is on, run \`session-mesh status\` on both, and reconnect the sidecars. If it is off, its applications are unknown: pass --alone if this one runs only here.`,
  ];
}
