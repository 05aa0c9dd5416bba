/** Creates the visitor's cluster: a new one, or one from the middle of a run of the suite. */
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
import { NODES_MAX, type Plan } from "./plan.js";

/** Slow enough to be seen, fast enough for an acknowledgement within its deadline. */
const NETWORK: NetworkOptions = {
  latencyMs: 15,
  jitterMs: 10,
  dialFailureRate: 0,
  bytesPerMs: 100_000,
};

/** Creates a cluster that records all its events. */
export function worldOf({ nodes, seed, suite }: Plan, record: Recorder): StoppedRun {
  if (suite) {
    const override = (suite.override ?? {}) as Override<SwarmOptions>;
    const run = runSeedUntil(seed, suite.untilMs, { override, record });
    // Reset the latency, so that it matches the visitor's slider.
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

/** Sets the network's latency and loss. */
export function slow(network: Network, latencyMs: Millis, lossRate: number): void {
  network.options = { ...NETWORK, latencyMs, jitterMs: latencyMs / 2, lossRate };
}
