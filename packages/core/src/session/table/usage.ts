/**
 * Counts the memory of a table's sessions, for `sessionsBytesMax`.
 *
 * After a change, a session's size is only *estimated*: the change is added, and what it overwrote
 * may still count. *Measuring* makes the size exact, but needs an encoding, so a node with free
 * space puts it off. The fuller the node, the fewer bytes may be estimated. The count is therefore
 * nearly exact by the time a limit depends on it.
 */
import type { Limits } from "../../config.js";
import { type Bytes, type Millis, PARTITION_COUNT, type SessionId } from "../../ids.js";
import { type Category, markerKindOf, type HeldSession, type Writable } from "./held-session.js";

/**
 * Above this share of `sessionsBytesMax`, session sizes must be nearly exact, because a sidecar
 * starts evicting there.
 */
const EXACT_SHARE = 3 / 4;
/**
 * For each byte that is still free below `EXACT_SHARE`, this many bytes of sessions may have only
 * an estimated size. So no session needs measuring until the node is 60 % full.
 */
const ESTIMATED_PER_FREE_BYTE = 4;
/** This many bytes may always stay unmeasured, so that a burst of writes is measured only once. */
const SLACK_BYTES_MAX: Bytes = 1_024 * 1_024;
const SLACK_SHARE = 1 / 64;

/**
 * From this share of `sessionsBytesMax` on, changed sessions are queued for measuring. Those that
 * changed earlier are found by scanning the table.
 */
const QUEUEING_SHARE = 1 / 2;
/** The length limit of the measuring queue: over twice the sessions that fit `SLACK_BYTES_MAX`. */
const MEASURE_QUEUE_MAX = 16_384;

/**
 * Measuring a session's size takes time in proportion to that size, however small the change. So a
 * session this large is not measured again for a while, unless it grows by `DEFERRED_GROWTH` or a
 * write would be refused. A hash of 5,000 fields and 600 KB waits about 2 s.
 */
const DEFERRED_BYTES_MIN: Bytes = 32 * 1_024;
const DEFERRED_BYTES_PER_MS = 256;
const DEFERRED_GROWTH = 1 / 16;

/** The number and total size of the sessions in one category. */
export interface CategoryTotals {
  readonly count: number;
  readonly bytes: Bytes;
}

export class Usage {
  /** The memory that all sessions would take if they were packed. */
  bytes: Bytes = 0;
  readonly #limits: Limits;
  readonly #estimatedIn: (partition: number) => readonly SessionId[];
  readonly #totals = {
    deleted: { count: 0, bytes: 0 },
    cutoffs: { count: 0, bytes: 0 },
    estimated: { count: 0, bytes: 0 },
    deferred: { count: 0, bytes: 0 },
  };
  /** The queue of sessions to measure, oldest first. It may lack some with estimated sizes. */
  readonly #measureQueue = new Set<SessionId>();
  #nextPartition = 0;
  /** The large sessions that were measured lately. `sessionsBytesMax` bounds their number. */
  readonly #deferrals = new Map<SessionId, { untilMs: Millis; bytesMax: Bytes }>();

  constructor(limits: Limits, estimatedIn: (partition: number) => readonly SessionId[]) {
    this.#limits = limits;
    this.#estimatedIn = estimatedIn;
  }

  of(category: Category): CategoryTotals {
    return this.#totals[category];
  }

  /** What counts against `sessionsBytesMax`. */
  get bytesTowardLimit(): Bytes {
    return this.bytes - this.#totals.deleted.bytes - this.#totals.cutoffs.bytes;
  }

  /** Whether too many bytes are only estimated, given how full the node is. */
  get needsMeasuring(): boolean {
    const { sessionsBytesMax } = this.#limits;
    const slackBytes = Math.min(SLACK_BYTES_MAX, sessionsBytesMax * SLACK_SHARE);
    const freeBytes = sessionsBytesMax * EXACT_SHARE - this.bytesTowardLimit;
    return this.#totals.estimated.bytes > Math.max(slackBytes, freeBytes * ESTIMATED_PER_FREE_BYTE);
  }

  /** Counts a session that is new or has changed. */
  count(session: HeldSession): void {
    this.#tally(session, -1);
    storeCountedSize(session, this.#deferrals.get(session.id)?.bytesMax);
    this.#tally(session, 1);
    const listed = this.#measureQueue;
    const isListing = this.bytes > this.#limits.sessionsBytesMax * QUEUEING_SHARE;
    if (session.countedAs !== "estimated") this.#unlist(session);
    else if (isListing && listed.size < MEASURE_QUEUE_MAX) listed.add(session.id);
  }

  remove(session: HeldSession): void {
    this.#tally(session, -1);
    this.#unlist(session);
    this.#deferrals.delete(session.id);
  }

  /** Defers the next measuring of a session that has just been measured, if it is large. */
  defer({ id, packedBytes }: HeldSession, elapsedMs: Millis): void {
    if (packedBytes < DEFERRED_BYTES_MIN) return;
    const untilMs = elapsedMs + packedBytes / DEFERRED_BYTES_PER_MS;
    this.#deferrals.set(id, { untilMs, bytesMax: packedBytes * (1 + DEFERRED_GROWTH) });
  }

  /**
   * Makes deferred sessions due for measuring once their delay is over. `objectOf` looks one up.
   */
  endDeferrals(elapsedMs: Millis, objectOf: (id: SessionId) => HeldSession | undefined): void {
    for (const [id, { untilMs }] of this.#deferrals) {
      if (untilMs > elapsedMs) continue;
      this.#deferrals.delete(id);
      const session = objectOf(id);
      if (session?.countedAs === "deferred") this.count(session);
    }
  }

  /** The next session whose size should be measured, or undefined if none is due. */
  takeEstimated(): SessionId | undefined {
    const listed = this.#measureQueue;
    const { count } = this.#totals.estimated;
    if (count === 0) return undefined;
    // When few remain, scan gradually for unqueued ones, so that a full node need not scan all at
    // once.
    if (listed.size < count && count <= MEASURE_QUEUE_MAX / 2) this.#searchPartition();
    for (let i = 0; i < PARTITION_COUNT && listed.size === 0; i++) this.#searchPartition();
    const id = listed.values().next().value;
    if (id !== undefined) listed.delete(id);
    return id;
  }

  #searchPartition(): void {
    for (const id of this.#estimatedIn(this.#nextPartition)) this.#measureQueue.add(id);
    this.#nextPartition = (this.#nextPartition + 1) % PARTITION_COUNT;
  }

  #unlist({ id }: HeldSession): void {
    if (this.#measureQueue.size > 0) this.#measureQueue.delete(id);
  }

  #tally({ countedBytes, countedAs }: HeldSession, sign: 1 | -1): void {
    this.bytes += sign * countedBytes;
    if (!countedAs) return;
    this.#totals[countedAs].count += sign;
    this.#totals[countedAs].bytes += sign * countedBytes;
  }
}

/** Stores a session's current size and category on it, without changing the totals. */
export function storeCountedSize(session: HeldSession, deferredBytesMax: Bytes = 0): void {
  const counted: Writable<"countedBytes" | "countedAs"> = session;
  const bytes = session.packedBytes;
  const category = categoryOf(session);
  const isDeferred = bytes >= DEFERRED_BYTES_MIN && bytes <= deferredBytesMax;
  counted.countedBytes = bytes;
  counted.countedAs = category === "estimated" && isDeferred ? "deferred" : category;
}

export function categoryOf(session: HeldSession): Category | undefined {
  return markerKindOf(session.named) ?? (session.isEstimated ? "estimated" : undefined);
}
