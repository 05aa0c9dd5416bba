/** Runs a seed: to its end, or up to a moment at which others take it over. */
import type { Millis } from "@session-mesh/core";
import type { Report } from "./trace/report.js";
import { type RunOptions, SwarmRun } from "./swarm.js";
import type { Cluster } from "./world/cluster.js";
import type { Network } from "./world/network.js";
import type { Failure, Simulator } from "./world/simulator.js";

/** The state of a run that was stopped early. */
export interface StoppedRun {
  readonly simulator: Simulator;
  readonly network: Network;
  readonly cluster: Cluster;
  /** The promise that was broken before the stop, if any. */
  readonly failure: Failure | undefined;
}

/** Runs one seed to its end or its first broken promise. */
export function runSeed(seed: number, options: RunOptions = {}): Report {
  const run = new SwarmRun(seed, options);
  return run.report(run.play());
}

/**
 * Runs a seed up to a given time, so that the caller can continue from there. Active faults stay,
 * and no new ones start. The users and what is owed to them are removed. Bounds are still checked.
 */
export function runSeedUntil(seed: number, untilMs: Millis, options: RunOptions = {}): StoppedRun {
  const run = new SwarmRun(seed, options);
  const { simulator, network, cluster } = run;
  simulator.haltAtMs = untilMs;
  const failure = run.play();
  simulator.haltAtMs = Number.POSITIVE_INFINITY;
  run.retire();
  return { simulator, network, cluster, failure };
}
