/**
 * The nemesis: draws one fault after another, undoes each in time, and counts what really happened.
 */
import type { Millis, Prng } from "@session-mesh/core";
import type { Ledger } from "../model/ledger.js";
import type { FaultKind } from "../trace/evidence.js";
import type { Cluster } from "../world/cluster.js";
import type { Network } from "../world/network.js";
import type { Simulator } from "../world/simulator.js";
import { CLOCK_FAULTS } from "./clock-faults.js";
import { DEPLOY_FAULTS } from "./deploy-faults.js";
import { DISK_FAULTS } from "./disk-faults.js";
import type { Fault, FaultBounds, FaultContext, InjectedFault } from "./fault.js";
import { LINK_FAULTS } from "./link-faults.js";
import { NETWORK_FAULTS } from "./network-faults.js";
import { NODE_FAULTS } from "./node-faults.js";

const FAULTS_BY_KIND: Readonly<Partial<Record<FaultKind, readonly Fault[]>>> = {
  "partitions and slow networks": NETWORK_FAULTS,
  "broken connections": LINK_FAULTS,
  "crashes and other node failures": NODE_FAULTS,
  deploys: DEPLOY_FAULTS,
  "wrong clocks": CLOCK_FAULTS,
  "disk faults": DISK_FAULTS,
};

export const FAULTS: readonly Fault[] = Object.values(FAULTS_BY_KIND).flat();

/** Which faults are injected, and how often. */
export interface NemesisOptions extends FaultBounds {
  /** The weight of each fault, by name. A fault without a weight is never drawn. */
  readonly weights: Readonly<Record<string, number>>;
  /** Draws just these faults, equally often, whatever the weights. */
  readonly only?: readonly string[];
  /** Injects these faults once, in this order, and no others. */
  readonly sequence?: readonly string[];
  /** The mean pause between two faults. */
  readonly pauseMs: Millis;
}

export class Nemesis {
  /** How often each fault really happened. */
  readonly counts: Map<string, number> = new Map();
  readonly #simulator: Simulator;
  readonly #network: Network;
  readonly #cluster: Cluster;
  readonly #ledger: Ledger | undefined;
  readonly #options: NemesisOptions;
  readonly #random: Prng;
  readonly #context: FaultContext;
  readonly #bag: readonly Fault[];
  readonly #sequence: string[] | undefined;
  readonly #undos = new Set<() => void>();
  #newNames = 0;
  #isRunning = false;

  constructor(
    simulator: Simulator,
    parts: { network: Network; cluster: Cluster; ledger?: Ledger },
    options: NemesisOptions,
  ) {
    this.#simulator = simulator;
    this.#network = parts.network;
    this.#cluster = parts.cluster;
    this.#ledger = parts.ledger;
    this.#options = options;
    this.#random = simulator.fork();
    this.#context = this.#createContext();
    const { sequence, only = sequence, weights } = options;
    this.#sequence = sequence && [...sequence];
    this.#bag = only
      ? FAULTS.filter(({ name }) => only.includes(name))
      : FAULTS.flatMap((fault) => Array.from({ length: weights[fault.name] ?? 0 }, () => fault));
  }

  start(): void {
    this.#isRunning = true;
    if (this.#bag.length > 0) this.#next();
  }

  /** Undoes what can be undone: paths, pauses, clocks, and nodes that are down. */
  heal(): void {
    this.#isRunning = false;
    this.#simulator.note("-", "heals");
    for (const undo of this.#undos) undo();
    this.#undos.clear();
    this.#network.heal();
    for (const name of this.#cluster.names) {
      if (this.#cluster.runOn(name)?.isPaused) this.#cluster.resume(name);
      if (!this.#cluster.runOn(name)) this.#cluster.start(name);
    }
  }

  /** Injects no further faults, and leaves the active ones in place. */
  stop(): void {
    this.#isRunning = false;
    this.#undos.clear();
    for (const run of this.#cluster.runs()) run.cancelCrash();
  }

  #next(): void {
    this.#simulator.after(this.#random.range(1, this.#options.pauseMs * 2), () => {
      if (!this.#isRunning) return;
      const next = this.#sequence?.shift();
      const fault = this.#sequence
        ? this.#bag.find(({ name }) => name === next)
        : this.#random.pick(this.#bag);
      if (!fault) return;
      this.#inject(fault);
      this.#next();
    });
  }

  #inject(fault: Fault): void {
    const injected = fault.inject(this.#context);
    if (!injected) return;
    this.#simulator.note("-", `${fault.name} ${injected.targets}`);
    if (injected.isCountedLater !== true) this.#count(fault.name);
    if (injected.undo) this.#undoLater(injected.undo, injected);
  }

  #undoLater(undo: () => void, { lastsMs }: InjectedFault): void {
    this.#undos.add(undo);
    this.#simulator.after(lastsMs ?? this.#durationMs(), () => {
      if (this.#undos.delete(undo)) undo();
    });
  }

  #durationMs(): Millis {
    return this.#random.range(100, this.#options.durationMsMax);
  }

  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    for (const [kind, faults] of Object.entries(FAULTS_BY_KIND)) {
      if (faults.some((fault) => fault.name === name)) this.#simulator.injected(kind as FaultKind);
    }
  }

  #createContext(): FaultContext {
    return {
      simulator: this.#simulator,
      network: this.#network,
      cluster: this.#cluster,
      random: this.#random,
      bounds: this.#options,
      durationMs: () => this.#durationMs(),
      isRunning: () => this.#isRunning,
      happened: (name) => this.#count(name),
      damaged: (disk) => this.#ledger?.diskLost(disk),
      newName: () => `m${(this.#newNames += 1)}`,
    };
  }
}
