/** Checks that a node which has stored everything would have the same sessions after a power cut. */
import { createPrng, Replica, type Runtime } from "@session-mesh/core";
import type { ClusterPort, Timeline } from "../users/node-port.js";
import { NodeRun } from "../world/node-run.js";

/** Returns how many disks it has compared with their nodes. */
export function checkDisks(simulator: Timeline, cluster: ClusterPort): number {
  let count = 0;
  for (const run of cluster.runs()) {
    if (!(run instanceof NodeRun) || !run.disk || run.dialect) continue;
    if (run.replica.health().storage.waiting > 0) continue;
    count += 1;
    const restarted = new Replica(run.config, withoutOutputs(run));
    restarted.restore(run.disk.records(), run.disk.journal());
    const stored = restarted.inspect().copies;
    const held = run.input((replica) => replica.inspect()).copies;
    // A node may not have read all of its disk yet.
    const sessions = run.isReadingGradually ? held.keys() : [...held.keys(), ...stored.keys()];
    for (const session of sessions) {
      simulator.checked("P10");
      if (held.get(session)?.digest === stored.get(session)?.digest) continue;
      simulator.fail("P10 disks", `${run.machine} has stored all, but not its copy of ${session}`);
    }
  }
  return count;
}

function withoutOutputs(run: NodeRun): Runtime {
  const ignore = (): void => {};
  return {
    wallMs: () => run.wallMs(),
    elapsedMs: () => run.elapsedMs(),
    random: createPrng(0),
    send: ignore,
    closeLink: ignore,
    dial: ignore,
    schedule: ignore,
    settle: ignore,
    emit: ignore,
    persist: ignore,
  };
}
