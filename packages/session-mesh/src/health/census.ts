/** Counts a node's sessions without unpacking them. */
import { setImmediate } from "node:timers/promises";
import { type Bytes, type Millis, PARTITION_COUNT, type SessionId } from "@session-mesh/core";
import type { SessionRecords } from "../sessions/session-records.js";

/** A census yields to requests after this long. */
const SLICE_MS: Millis = 5;

/** Up to this many sessions are counted anew for each report, which takes a few slices. */
const COUNTED_AT_ONCE_MAX = 5_000;

/** Above that, a report uses a census that is repeated at most this often. */
const CENSUS_AGE_MS_MAX: Millis = 30_000;

/** The answer of `/census`. */
export interface Census {
  readonly node: string;
  readonly live: number;
  readonly expired: number;
  readonly bytes: Bytes;
  readonly ageMs: { newest: Millis; median: Millis; oldest: Millis };
}

interface CountedMesh {
  readonly node: string;
  readonly records: SessionRecords;
  health(): { readonly sessions: { hot: number; cold: number; bytes: Bytes } };
}

interface Tally {
  readonly ages: Millis[];
  expired: number;
  held: number;
}

/** Takes the census of one node. */
export class SessionCounter {
  readonly #mesh: CountedMesh;
  readonly #isSession: (name: SessionId) => boolean;
  #running: Promise<Census> | undefined;
  #last = { notLive: 0, atMs: Number.NEGATIVE_INFINITY };

  /** `isSession` is false for records that only serve the node's bookkeeping. */
  constructor(mesh: CountedMesh, isSession: (name: SessionId) => boolean) {
    this.#mesh = mesh;
    this.#isSession = isSession;
  }

  /** Concurrent callers share one pass. */
  census(): Promise<Census> {
    return (this.#running ??= this.#count().finally(() => (this.#running = undefined)));
  }

  /** The number of live sessions. On a large node, recently expired ones may be among them. */
  liveCount(): number {
    const { hot, cold } = this.#mesh.health().sessions;
    try {
      if (hot + cold <= COUNTED_AT_ONCE_MAX) return this.#add(newTally(), undefined).ages.length;
    } catch {
      // A node that has closed or failed reads no session, but still reports.
      return hot + cold;
    }
    if (performance.now() - this.#last.atMs > CENSUS_AGE_MS_MAX) this.census().catch(() => {});
    return Math.max(0, hot + cold - this.#last.notLive);
  }

  async #count(): Promise<Census> {
    const tally = newTally();
    let yieldedAtMs = performance.now();
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      this.#add(tally, partition);
      if (performance.now() - yieldedAtMs < SLICE_MS) continue;
      await setImmediate();
      yieldedAtMs = performance.now();
    }
    const { ages, expired, held } = tally;
    this.#last = { notLive: held - ages.length, atMs: performance.now() };
    const sorted = Float64Array.from(ages).sort();
    const at = (index: number): Millis => Math.round(sorted.at(index) ?? 0);
    const ageMs = { newest: at(0), median: at(ages.length >> 1), oldest: at(-1) };
    const { bytes } = this.#mesh.health().sessions;
    return { node: this.#mesh.node, live: ages.length, expired, bytes, ageMs };
  }

  /** Adds one partition, or all. */
  #add(tally: Tally, partition: number | undefined): Tally {
    const { records } = this.#mesh;
    const nowMs = records.nowMs();
    for (const name of records.held(partition)) {
      tally.held += 1;
      if (!this.#isSession(name)) continue;
      const copy = records.get(name, "envelope");
      if (copy.status === "held" && copy.lifetime === "live" && !copy.isDeleted) {
        tally.ages.push(Math.max(0, nowMs - copy.createdAtMs));
      } else tally.expired += 1;
    }
    return tally;
  }
}

function newTally(): Tally {
  return { ages: [], expired: 0, held: 0 };
}
