/**
 * Runs the simulator's users and checkers on real processes. After the faults have ended, all nodes
 * must be equal and their queues empty.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Limits } from "@session-mesh/core";
import {
  type Comparison,
  difference,
  type NodePort,
  CheckedWorkload,
  type WorkloadOptions,
} from "@session-mesh/sim";
import { until } from "../../kit/until.js";
import { NamespaceNetwork } from "./namespaces.js";
import { ProcessCluster } from "./process-cluster.js";

/** What a busy machine may take until all nodes are equal; an idle one takes about two seconds. */
const EQUAL_WITHIN_MS = 40_000;
const COMPARING_INTERVAL_MS = 250;
const AUDIT_MS = 1_000;
const QUIET_AUDITS = 2;
const BOUNDS_INTERVAL_MS = 1_000;
/** Requests that have begun end within it: the longest deadline of a wait, and some. */
const LAST_REQUESTS_MS = 1_500;

/** What a run is like. */
export interface JudgedRunOptions {
  readonly machines: number;
  readonly limits: Partial<Limits>;
  readonly workload: WorkloadOptions;
  readonly seed: number;
}

/** A run. */
export class JudgedRun {
  readonly network: NamespaceNetwork;
  readonly cluster: ProcessCluster;
  readonly checked: CheckedWorkload;
  readonly #options: JudgedRunOptions;
  #isQuiet = false;

  private constructor(network: NamespaceNetwork, options: JudgedRunOptions) {
    this.network = network;
    this.#options = options;
    const { machines } = network;
    this.cluster = new ProcessCluster({ ...options, machines });
    const { course } = this.cluster;
    this.checked = new CheckedWorkload(course, { cluster: this.cluster }, options.workload);
    const { ledger } = this.checked;
    this.cluster.onSent = (from, to, frame) => ledger.sent(from, to, frame);
    this.cluster.onEvent((node, event) => {
      if (!this.#isQuiet || event.type !== "session-integrated") return;
      course.fail("quiet", `${node.machine} took in ${event.session} by ${event.path}`);
    });
  }

  /** Starts all processes; resolves when all see one another. */
  static async open(options: JudgedRunOptions): Promise<JudgedRun> {
    const run = new JudgedRun(await NamespaceNetwork.open(options.machines), options);
    try {
      const indexes = [...run.network.machines.keys()];
      await Promise.all(indexes.map((index) => run.cluster.start(index)));
      await run.#untilEqual();
    } catch (error) {
      await run.close();
      throw error;
    }
    return run;
  }

  /**
   * Lets users go about their business while something breaks, mends everything, and says which
   * promise was not kept; undefined where all were.
   */
  async brokenBy(fault: () => Promise<void>): Promise<string | undefined> {
    const { course } = this.cluster;
    course.step(() => this.checked.workload.start());
    this.#watchBounds();
    await fault();
    course.step(() => this.checked.workload.stop());
    await this.network.heal();
    await sleep(LAST_REQUESTS_MS);
    const { idleMs } = this.#options.workload;
    const { clockMarginMs } = this.cluster.limits;
    const isShortLived = idleMs < EQUAL_WITHIN_MS;
    // Each drops what has expired in its own time.
    await this.#untilEqual({ areFingerprintsCompared: !isShortLived });
    course.step(() => this.checked.converged());
    if (isShortLived) await sleep(idleMs * 2 + clockMarginMs * 2);
    await this.#untilEqual();
    await this.#restQuietly();
    course.step(() => this.checked.atRest());
    return this.#failed;
  }

  /** How many acknowledged writes were confirmed by a process that was killed, or made on it. */
  outlived(killed: readonly NodePort[]): number {
    const writes = [...this.checked.ledger.records()].flatMap((record) => record.writes);
    const isOutlived = ({ holders }: (typeof writes)[number]): boolean =>
      killed.some((node) => holders.has(node)) && [...holders].some(({ isAlive }) => isAlive);
    return writes.filter(isOutlived).length;
  }

  /** Ends all processes and removes the network. */
  async close(): Promise<void> {
    await this.cluster.close();
    await this.network.close();
  }

  get #failed(): string | undefined {
    const { failure } = this.cluster.course;
    if (!failure) return undefined;
    const { checker, detail, atMs } = failure;
    return `${checker}: ${detail} (after ${(atMs / 1_000).toFixed(3)} s)`;
  }

  #watchBounds(): void {
    this.cluster.course.after(BOUNDS_INTERVAL_MS, () => {
      this.#watchBounds();
      this.checked.moment();
    });
  }

  /** Nodes that are equal exchange no sessions any more. */
  async #restQuietly(): Promise<void> {
    // What is owed by one node to another may cross with the last audit round.
    await sleep(AUDIT_MS);
    this.#isQuiet = true;
    await sleep(QUIET_AUDITS * this.cluster.limits.auditIntervalMs);
    this.#isQuiet = false;
  }

  /** Resolves when all nodes are equal or the run is over anyway; rejects when they are never (P8). */
  async #untilEqual(comparison: Comparison = {}): Promise<void> {
    const { course } = this.cluster;
    const sessions = [...this.checked.ledger.records()].map(({ session }) => session);
    let differing: string | undefined = "nothing was compared";
    const areEqual = async (): Promise<boolean> => {
      course.step(() => {
        differing = "they could not be compared";
        differing = difference(this.cluster.runs(), sessions, comparison);
      });
      if (differing === undefined || course.failure) return true;
      await sleep(COMPARING_INTERVAL_MS);
      return false;
    };
    await until("all nodes are equal", areEqual, EQUAL_WITHIN_MS).catch((error: unknown) => {
      throw new Error(`P8: ${differing}`, { cause: error });
    });
  }
}
