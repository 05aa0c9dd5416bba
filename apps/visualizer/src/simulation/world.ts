/**
 * The cluster that a visitor plays with: a new one, or one that a run of the suite has brought into
 * trouble.
 */
import type { Millis } from "@session-mesh/core";
import {
  Cluster,
  Network,
  type NetworkOptions,
  type Override,
  type Recorder,
  runSeedUntil,
  Simulator,
  type StoppedRun,
  type SwarmOptions,
} from "@session-mesh/sim";
import type { Plan } from "./plan.js";

/** Slow enough to be seen, fast enough for an acknowledgement within its deadline. */
const NETWORK: NetworkOptions = {
  latencyMs: 15,
  jitterMs: 10,
  dialFailureRate: 0,
  bytesPerMs: 100_000,
};

/** How many nodes a visitor may have. */
export const NODES_MAX = 20;

/** Everything that happens in it is recorded from its beginning on. */
export function worldOf({ nodes, seed, suite }: Plan, record: Recorder): StoppedRun {
  if (suite) {
    const override = (suite.override ?? {}) as Override<SwarmOptions>;
    const run = runSeedUntil(seed, suite.untilMs, { override, record });
    // A visitor can slow it down again, and sees how slow it is.
    run.network.options = NETWORK;
    return run;
  }
  const simulator = new Simulator(seed);
  simulator.recorder = record;
  const network = new Network(simulator, NETWORK);
  const options = { limits: {}, keepsNodeIds: true, seedsMax: NODES_MAX };
  const cluster = new Cluster(simulator, network, options);
  for (let i = 1; i <= nodes; i++) cluster.add(`n${i}`);
  for (const name of cluster.names) cluster.start(name);
  return { simulator, network, cluster, failure: undefined };
}

/** Gives the network another speed. */
export function slow(network: Network, latencyMs: Millis, lossRate: number): void {
  network.options = { ...NETWORK, latencyMs, jitterMs: latencyMs / 2, lossRate };
}
