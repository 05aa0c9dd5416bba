/** Finds the oldest unused sessions of a full node, in steps that do not hold up requests. */
import type { Context } from "../context.js";
import { type Millis, PARTITION_COUNT, type SessionId } from "../ids.js";
import { lifetimeAt, type Lifetimes } from "../session/life/expiry.js";
import { isUnused, mayBeUnused, RETURN_MS_MIN } from "../session/life/unused.js";
import type { SessionTable } from "../session/table/table.js";

/**
 * One search reads the lifetimes of about this many sessions, or of one partition. Each read misses
 * the processor's cache, and the first searches run before they are compiled (bench: full).
 */
const CHECKS_PER_SEARCH = 3_000;
/** Decoding a session's metadata costs as much as this many checks. */
const CHECKS_PER_DECODING = 10;
/** After a search in vain, the next waits so long that they take about 5 % of the node's time. */
const CHECKS_PER_MS = 200;

interface Candidate {
  readonly id: SessionId;
  readonly sinceMs: Millis;
}

export class UnusedSearch {
  readonly #context: Context;
  readonly #table: SessionTable;
  #nextPartition = 0;
  #dueAtMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context, table: SessionTable) {
    this.#context = context;
    this.#table = table;
  }

  /** Up to `countMax` live, unused sessions that are a day old: the oldest of those that it checks. */
  next(countMax: number, nowMs: Millis): SessionId[] {
    const elapsedMs = this.#context.elapsedMs();
    if (elapsedMs < this.#dueAtMs) return [];
    const oldest: Candidate[] = [];
    let beforeMs = nowMs - RETURN_MS_MIN;
    let checks = 0;
    const isCandidate = (lifetimes: Lifetimes): boolean => {
      checks += 1;
      if (lifetimes.touchedAtMs >= beforeMs || !mayBeUnused(lifetimes)) return false;
      return lifetimeAt(lifetimes, nowMs) === "live";
    };
    const consider = (id: SessionId): void => {
      checks += CHECKS_PER_DECODING;
      const session = this.#table.get(id);
      if (!session || !isUnused(session)) return;
      const sinceMs = session.createdAtMs;
      const at = oldest.findLastIndex((other) => other.sinceMs <= sinceMs) + 1;
      oldest.splice(at, 0, { id, sinceMs });
      if (oldest.length > countMax) oldest.pop();
      if (oldest.length === countMax) beforeMs = (oldest.at(-1) as Candidate).sinceMs;
    };
    for (let i = 0; i < PARTITION_COUNT && checks < CHECKS_PER_SEARCH; i++) {
      this.#table.visitIf(this.#nextPartition, isCandidate, consider);
      this.#nextPartition = (this.#nextPartition + 1) % PARTITION_COUNT;
    }
    if (oldest.length === 0) this.#dueAtMs = elapsedMs + checks / CHECKS_PER_MS;
    return oldest.map(({ id }) => id);
  }
}
