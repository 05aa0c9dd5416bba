/** Counts the keys of each database for INFO, without unpacking or scanning all of them. */
import type { Millis } from "session-mesh";
import { PARTITION_COUNT } from "session-mesh/internal";
import type { Steps } from "../runtime/slices.js";
import { dbOf, MEMCACHED_DB } from "./key.js";
import type { LocalKeys } from "./local-keys.js";
import type { MeshKeys } from "./mesh-keys.js";

/** Many clients send INFO as they connect, so it looks at no more keys than this. */
const SAMPLE_SIZE = 1_000;

/** Results from more keys than this are cached, for about twenty times the time spent counting. */
const UNCACHED_SIZE_MAX = 100;
const REUSED_MS_PER_KEY: Millis = 0.2;

export interface DatabaseCount {
  keys: number;
  /** The keys that have a time to live, and the sum of those times. */
  expiring: number;
  ttlSumMs: Millis;
}

type Counts = Map<number, DatabaseCount>;

export class KeyCounter {
  readonly #keys: MeshKeys;
  readonly #local: LocalKeys;
  #last: { readonly counts: Counts; readonly untilMs: Millis } | undefined;

  constructor(keys: MeshKeys, local: LocalKeys) {
    this.#keys = keys;
    this.#local = local;
  }

  /** Exact up to `SAMPLE_SIZE` keys. The counts are not rounded. */
  *estimate(): Steps<Counts> {
    const { clock } = this.#keys;
    if (this.#last && clock.elapsedMs() < this.#last.untilMs) return this.#last.counts;
    const { counts, seenCount } = yield* this.#count(SAMPLE_SIZE);
    const reusedMs = seenCount > UNCACHED_SIZE_MAX ? seenCount * REUSED_MS_PER_KEY : 0;
    this.#last = { counts, untilMs: clock.elapsedMs() + reusedMs };
    return counts;
  }

  /** Takes as long as DBSIZE. */
  *exact(): Steps<Counts> {
    return (yield* this.#count(Infinity)).counts;
  }

  *#count(sampleSize: number): Steps<{ counts: Counts; seenCount: number }> {
    const { records } = this.#keys;
    const nowMs = this.#keys.nowMs();
    const counts: Counts = new Map();
    let seenCount = 0;
    const add = (db: number, endMs: Millis | undefined, weight: number): void => {
      if (db === MEMCACHED_DB) return;
      const count = counts.get(db) ?? { keys: 0, expiring: 0, ttlSumMs: 0 };
      counts.set(db, count);
      count.keys += weight;
      if (endMs === undefined) return;
      count.expiring += weight;
      count.ttlSumMs += weight * (endMs - nowMs);
    };
    // A session's id is a hash, so the first ones are a random sample.
    const weight = Math.max(1, records.heldCount / sampleSize);
    const wantedCount = weight > 1 ? sampleSize : Infinity;
    for (let partition = 0; partition < PARTITION_COUNT && seenCount < wantedCount; partition++) {
      for (const session of records.held(partition).slice(0, wantedCount - seenCount)) {
        const id = this.#keys.keyIn(session, undefined);
        const copy = records.get(session, "envelope");
        if (id !== undefined && copy.status === "held") add(dbOf(id), copy.exactEndMs, weight);
        seenCount += 1;
        yield;
      }
    }
    for (const id of this.#local.ids(nowMs)) {
      add(dbOf(id), this.#local.get(id, nowMs)?.endMs, 1);
      seenCount += 1;
      yield;
    }
    return { counts, seenCount };
  }
}
