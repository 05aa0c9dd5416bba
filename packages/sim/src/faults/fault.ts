/** A fault has a name, a way to inject it and a way to undo it. */
import type { Millis, Prng } from "@session-mesh/core";
import type { Cluster } from "../world/cluster.js";
import type { Disk } from "../world/disk.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";
import type { Simulator } from "../world/simulator.js";

/** What a fault can act on. */
export interface FaultContext {
  readonly simulator: Simulator;
  readonly network: Network;
  readonly cluster: Cluster;
  readonly random: Prng;
  readonly bounds: FaultBounds;
  /** Draws how long a fault lasts. */
  durationMs(): Millis;
  /** False once the heal has begun. A fault with several steps then stops. */
  isRunning(): boolean;
  /** Counts a fault that took effect some time after it was injected. */
  happened(name: string): void;
  /** A fault changed a disk, so its data is no longer required to survive. */
  damaged(disk: Disk): void;
  /** A name that no machine had before. */
  newName(): string;
}

/** How far faults may go. */
export interface FaultBounds {
  /** How long a cut, or a node that is down, lasts at most. */
  readonly durationMsMax: Millis;
  readonly pauseMsMax: Millis;
  /** How far a clock may be off, so that it stays within the margin. */
  readonly jumpMsMax: Millis;
  /** Whether clocks may also leave the margin: no session then expires within the run. */
  readonly areClocksFarOff: boolean;
  /** Whether frames are sealed, so that a damaged one reaches no replica. */
  readonly isSealed: boolean;
  /** To how many machines the cluster may grow. */
  readonly nodesMax: number;
}

/** An active fault. */
export interface InjectedFault {
  /** The affected machines or paths, for the trace. */
  readonly targets: string;
  /** Absent if the fault ends by itself. */
  readonly undo?: () => void;
  /** How long it lasts. Default: a random duration. */
  readonly lastsMs?: Millis;
  /** It is counted only when it calls {@link FaultContext.happened}. */
  readonly isCountedLater?: boolean;
}

export interface Fault {
  readonly name: string;
  /** It takes up much of a run, so it is drawn rarely. */
  readonly isRare?: boolean;
  /** Applies the fault, unless it has no target. */
  inject(context: FaultContext): InjectedFault | undefined;
}

/** A random machine on which a node runs that is neither paused nor about to leave. */
export function pickRun({ cluster, random }: FaultContext): NodeRun | undefined {
  const runs = cluster.runs().filter((run) => !run.isPaused && !run.isDraining);
  return runs.length > 0 ? random.pick(runs) : undefined;
}

/** Starts a machine that is down. */
export function revive({ cluster }: FaultContext, name: string): void {
  if (cluster.has(name) && !cluster.runOn(name)) cluster.start(name);
}
