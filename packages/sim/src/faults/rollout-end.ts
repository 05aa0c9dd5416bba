/**
 * Finishes a deploy that changes the digests, as an operator would. Nodes with different digests
 * cannot compare, so a change that a crash left half delivered is repaired only afterwards.
 */
import { DIGEST_VERSION, type Millis } from "@session-mesh/core";
import type { Cluster } from "../world/cluster.js";
import type { Simulator } from "../world/simulator.js";

/** How long one node may take to drain and to serve again. */
const NODE_DEADLINE_MS: Millis = 30_000;

const POLL_MS: Millis = 200;

/** The machines whose nodes compute other digests than the first one's. */
function others(cluster: Cluster): string[] {
  const versions = cluster.runs().map(({ machine, dialect }) => {
    return { machine, version: dialect?.digestVersion ?? DIGEST_VERSION };
  });
  const [first] = versions;
  return versions.filter(({ version }) => version !== first?.version).map(({ machine }) => machine);
}

/** Whether nodes compute digests in more than one way. */
export function isHalfDeployed(cluster: Cluster): boolean {
  return others(cluster).length > 0;
}

/** Deploys the first node's version to the others in turn, each with a drain. */
export function finishRollout(simulator: Simulator, cluster: Cluster): void {
  for (const machine of others(cluster)) {
    const before = cluster.runOn(machine);
    const [first] = cluster.runs();
    if (!before || !first) continue;
    cluster.install(machine, first.dialect);
    cluster.deploy(machine, { downMs: POLL_MS });
    const untilMs = simulator.nowMs + NODE_DEADLINE_MS;
    const isBack = (): boolean => {
      const run = cluster.runOn(machine);
      return run !== before && run?.isServing === true;
    };
    while (!isBack() && simulator.nowMs < untilMs) simulator.runFor(POLL_MS);
  }
}
