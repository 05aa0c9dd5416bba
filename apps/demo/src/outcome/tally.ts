/** The counters of a run, and the ledgers of its sessions. */
import type { Ended, Ledger } from "../users/ledger.js";

/** Collects durations in milliseconds, for percentiles. */
export class Durations {
  readonly #all: number[] = [];

  add(durationMs: number): void {
    this.#all.push(durationMs);
  }

  get count(): number {
    return this.#all.length;
  }

  /** The smallest duration that `share` (0 to 1) of all do not exceed; null when there are none. */
  percentile(share: number): number | null {
    const sorted = this.#all.toSorted((a, b) => a - b);
    const found = sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)];
    return found === undefined ? null : Math.round(found * 10) / 10;
  }
}

/** How many examples of failures are kept to be printed. */
const EXAMPLES_MAX = 12;

/** The counts of one run. */
export class Tally {
  requests = 0;
  failedRequests = 0;
  /** Requests that were in flight on a killed process, and could not be retried. */
  interrupted = 0;
  sessions = 0;
  acknowledgedWrites = 0;
  logouts = 0;
  /** Logouts that were sent while another request of the same session was under way. */
  logoutsInFlight = 0;
  /** Reads that were stale although a reachable node had the data (P5). */
  staleReads = 0;
  /** Reads that were marked stale while no reachable node had the data. */
  staleDeclared = 0;
  deploys = 0;
  kills = 0;
  partitions = 0;
  /** Sessions written on both sides of a partition while it lasted. */
  writtenOnBothSides = 0;
  /** Users that changed sides during a cut. */
  crossings = 0;
  joins = 0;
  /** Deployed processes that did not exit with code 0. */
  badExits = 0;
  /** The number of degraded responses. */
  degraded = 0;
  /** Values that are duplicated, were never written, or differ between processes. */
  mergeFaults = 0;
  /** Sessions that were not the same on all processes in the end. */
  unequalAtEnd = 0;
  readonly requestMs: Durations = new Durations();
  /** From the acknowledgement of a write until a read on every process has shown it. */
  readonly convergenceMs: Durations = new Durations();
  readonly ledgers: Ledger[] = [];
  /** The ids that a login has replaced (M13). */
  readonly retired: Ended[] = [];
  readonly #examples: string[] = [];

  /** The first few failures, as examples. */
  get examples(): readonly string[] {
    return this.#examples;
  }

  /** Keeps an example for people to read. */
  note(example: string): void {
    if (this.#examples.length < EXAMPLES_MAX) this.#examples.push(example);
  }

  fail(example: string): void {
    this.failedRequests += 1;
    this.note(`failed request: ${example}`);
  }
}
