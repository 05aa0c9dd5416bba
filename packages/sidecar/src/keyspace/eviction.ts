/**
 * Evicts the keys that match `keys.cache`, so that a cache never takes the space of sessions.
 *
 * Like Redis, it takes a sample and evicts its oldest keys, and the writes that fill the node pay
 * for the search. A key's age is that of its last write, which all nodes know.
 */
import type { Millis, SessionId } from "session-mesh";
import { PARTITION_COUNT, type SessionRecords } from "session-mesh/internal";
import { matchesGlob } from "../runtime/glob.js";
import { type KeyId, nameOf } from "./key.js";

/** Eviction begins below the warning at 80 %, which then means that sessions fill the node. */
const FILL_MAX = 0.75;

const SAMPLE_SIZE = 16;
const EVICTED_OF_SAMPLE = 4;

/**
 * How many sessions a write checks, and how many if it would otherwise be refused. Each takes 10
 * µs.
 */
const CHECKS_PER_WRITE = 64;
const CHECKS_PER_REFUSAL = 10_000;

/** After a full scan finds nothing to evict, eviction pauses for ten times the scan's cost. */
const PAUSE_MS_PER_CHECK: Millis = 0.1;

/** A live key that a session holds. */
export interface HeldKey {
  readonly id: KeyId;
  /** Higher for a later write. */
  readonly clock: number;
}

export interface EvictionParts {
  readonly records: SessionRecords;
  elapsedMs(): Millis;
  /** Undefined if the session holds no key, or one that a transaction has reserved. */
  keyOf(session: SessionId): HeldKey | undefined;
  evict(id: KeyId, session: SessionId): void;
}

export class Eviction {
  evictedCount = 0;
  readonly #patterns: readonly Buffer[];
  readonly #parts: EvictionParts;
  /** What is left of the partition that is being searched. */
  #sessions: SessionId[] = [];
  #partition = 0;
  /** How far the search has gone since it last found a key. */
  #sinceLastHit = { partitions: 0, checks: 0 };
  #pausedUntilMs: Millis = 0;

  constructor(patterns: readonly string[], parts: EvictionParts) {
    this.#patterns = patterns.map((pattern) => Buffer.from(pattern));
    this.#parts = parts;
  }

  /** Makes space for a write to this key, which is itself spared. */
  beforeWrite(id: KeyId): void {
    if (this.#patterns.length === 0) return;
    if (this.#pausedUntilMs > 0 && this.#isCache(id)) this.#pausedUntilMs = 0;
    this.#evictDownTo(FILL_MAX, CHECKS_PER_WRITE, id);
    this.#evictDownTo(1, CHECKS_PER_REFUSAL, id);
  }

  #evictDownTo(fillMax: number, checksMax: number, spared: KeyId): void {
    const budget = { checks: checksMax };
    while (budget.checks > 0 && this.#fill >= fillMax) {
      const sample = this.#sample(budget, spared).sort((a, b) => a.clock - b.clock);
      if (sample.length === 0) return;
      for (const { id, session } of sample.slice(0, EVICTED_OF_SAMPLE)) {
        this.#parts.evict(id, session);
        this.evictedCount += 1;
        if (this.#fill < fillMax) return;
      }
    }
  }

  get #fill(): number {
    const { sessionsMax, sessionsBytesMax } = this.#parts.records.fill;
    return Math.max(sessionsMax, sessionsBytesMax);
  }

  #sample(budget: { checks: number }, spared: KeyId): (HeldKey & { session: SessionId })[] {
    const sample = new Map<SessionId, HeldKey & { session: SessionId }>();
    if (this.#parts.elapsedMs() < this.#pausedUntilMs) return [];
    for (; budget.checks > 0 && sample.size < SAMPLE_SIZE; budget.checks--) {
      const session = this.#next();
      if (session === undefined || sample.has(session)) break;
      const key = this.#parts.keyOf(session);
      if (!key || key.id === spared || !this.#isCache(key.id)) continue;
      sample.set(session, { ...key, session });
      this.#sinceLastHit = { partitions: 0, checks: 0 };
    }
    return [...sample.values()];
  }

  /** The next session to check. Undefined after a whole round that found no key of the cache. */
  #next(): SessionId | undefined {
    while (this.#sessions.length === 0) {
      if (this.#sinceLastHit.partitions++ > PARTITION_COUNT) {
        this.#pausedUntilMs =
          this.#parts.elapsedMs() + this.#sinceLastHit.checks * PAUSE_MS_PER_CHECK;
        this.#sinceLastHit = { partitions: 0, checks: 0 };
        return undefined;
      }
      this.#partition = (this.#partition + 1) % PARTITION_COUNT;
      this.#sessions = this.#parts.records.held(this.#partition);
    }
    this.#sinceLastHit.checks += 1;
    return this.#sessions.pop();
  }

  #isCache(id: KeyId): boolean {
    const name = nameOf(id);
    return this.#patterns.some((pattern) => matchesGlob(pattern, name));
  }
}
