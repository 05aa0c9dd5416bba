/**
 * Decides which new keys may use the reserve of a full node (P14). The reserve is for users who
 * already have a session.
 *
 * The Redis protocol does not say which user a key belongs to, and PHP reconnects to change an id.
 * So the decision rests on the node's recent reads and deletions. A wrong guess only lets a new
 * visitor in.
 */
import type { Bytes, Millis } from "session-mesh";
import type { SessionRecords } from "session-mesh/internal";
import type { KeyId, Purpose } from "./key.js";

/** Below this share of its limits, a node does not track reads and deletions. */
const FILL_MIN = 0.95;

/** A key within both bounds is a lock or a counter, and soon frees its space. */
const BRIEF_BYTES_MAX: Bytes = 256;
const BRIEF_MS_MAX: Millis = 300_000;

/** PHP's lock lasts for `max_execution_time`. Only its name tells it from an empty session. */
const LOCK_NAME = /lock/i;

/**
 * A successor is the key that continues a session under a new id, as after a login. These limits
 * bound how long after a read or deletion one is expected, and for how many sessions.
 */
const AWAITED_MS: Millis = 60_000;
const AWAITED_MAX = 1_024;

/**
 * A successor is recognized by containing the start of the old value near its own start. A shorter
 * start would match by chance.
 */
const HEAD_BYTES_MIN: Bytes = 16;
const HEAD_BYTES_MAX: Bytes = 256;
const SEARCHED_BYTES_MAX: Bytes = 1_024;

/** A key that is created, read or deleted. */
export interface KeyShape {
  readonly size: Bytes;
  /** Undefined if it never expires. */
  readonly ttlMs: Millis | undefined;
  /** The value, if the key is a string. */
  readonly bytes?: Uint8Array | undefined;
}

interface Predecessor {
  /** The start of the session's value. Undefined once its successor has come. */
  head: Buffer | undefined;
  readonly untilMs: Millis;
}

export class Reserve {
  readonly #records: SessionRecords;
  readonly #elapsedMs: () => Millis;
  /** The sessions that were read or deleted, oldest first. */
  readonly #predecessors = new Map<KeyId, Predecessor>();
  /** Each deleted session lets one arbitrary new key in until this deadline. Oldest first. */
  readonly #freedSlots = new Map<KeyId, { readonly untilMs: Millis }>();
  /** The successors that other sidecars have announced. */
  readonly #expected = new Map<KeyId, true>();

  constructor(records: SessionRecords, elapsedMs: () => Millis) {
    this.#records = records;
    this.#elapsedMs = elapsedMs;
  }

  /** Whether the node is nearly full, so that reads and deletions must be tracked. */
  get isNearlyFull(): boolean {
    const { sessionsMax, sessionsBytesMax } = this.#records.fill;
    return sessionsMax >= FILL_MIN || sessionsBytesMax >= FILL_MIN;
  }

  /** Django, and PHP by default, copy a session to its new id while the old one exists. */
  noteRead(id: KeyId, key: KeyShape): void {
    if (isSmallAndShortLived(key) || !key.bytes || key.size < HEAD_BYTES_MIN) return;
    const head = Buffer.from(key.bytes.subarray(0, HEAD_BYTES_MAX));
    keep(this.#predecessors, id, { head, untilMs: this.#elapsedMs() + AWAITED_MS });
  }

  noteDeletion(id: KeyId, key: KeyShape): void {
    const predecessor = this.#predecessors.get(id);
    if (isSmallAndShortLived(key) || (predecessor && !predecessor.head)) return;
    // A new visitor may take the freed place first, so the successor is also recognized by its
    // content.
    this.noteRead(id, key);
    keep(this.#freedSlots, id, { untilMs: this.#elapsedMs() + AWAITED_MS });
  }

  /** Admits a key whose predecessor another sidecar has seen. */
  expect(id: KeyId): void {
    keep(this.#expected, id, true);
  }

  /** Whether a new key may use the reserve. Each read or deleted session admits one successor. */
  admits(id: KeyId, key: KeyShape, purpose: Purpose | undefined): boolean {
    if (purpose === "successor" || isSmallAndShortLived(key) || this.#expected.delete(id))
      return true;
    const isLock = purpose === "lock" && (key.ttlMs === undefined || LOCK_NAME.test(id));
    return (isLock && key.size <= BRIEF_BYTES_MAX) || this.takeSuccessor(key.bytes);
  }

  /** Whether a new key with these bytes follows a session that was just read or deleted here. */
  takeSuccessor(bytes: Uint8Array | undefined): boolean {
    if (this.#predecessors.size + this.#freedSlots.size === 0) return false;
    const nowMs = this.#elapsedMs();
    forgetUntil(this.#predecessors, nowMs);
    forgetUntil(this.#freedSlots, nowMs);
    const searched = Buffer.from(bytes?.subarray(0, SEARCHED_BYTES_MAX) ?? []);
    for (const [id, predecessor] of this.#predecessors) {
      if (!predecessor.head || !searched.includes(predecessor.head)) continue;
      predecessor.head = undefined;
      this.#freedSlots.delete(id);
      return true;
    }
    const [oldest] = this.#freedSlots.keys();
    return oldest !== undefined && this.#freedSlots.delete(oldest);
  }
}

function isSmallAndShortLived({ size, ttlMs }: KeyShape): boolean {
  return size <= BRIEF_BYTES_MAX && ttlMs !== undefined && ttlMs <= BRIEF_MS_MAX;
}

function keep<V>(recent: Map<KeyId, V>, id: KeyId, value: V): void {
  recent.delete(id);
  recent.set(id, value);
  if (recent.size > AWAITED_MAX) recent.delete(recent.keys().next().value as KeyId);
}

function forgetUntil(recent: Map<KeyId, { readonly untilMs: Millis }>, nowMs: Millis): void {
  for (const [id, { untilMs }] of recent) {
    if (untilMs > nowMs) return;
    recent.delete(id);
  }
}
