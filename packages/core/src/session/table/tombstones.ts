/**
 * The tombstones: records of destroyed sessions, which keep them from coming back. There can be
 * millions, so each is seven words in the hash table of its partition, with linear probing.
 *
 *   words 0 to 3   30 bits of the id each, and 2 bits of its last two characters
 *   words 4 and 5  the low 32 bits of the session's end, and of the time of its destruction
 *   word 6         their 13 and 11 high bits, the last 4 bits of the id, and three flags
 */
import {
  type Bytes,
  type Millis,
  PARTITION_COUNT,
  partitionOf,
  type SessionId,
  sessionIdFrom,
  wordsOfSessionId,
} from "../../ids.js";
import type { Tombstone } from "../../messages.js";
import { tombstoneForgottenAtMs } from "../life/expiry.js";

/** A tombstone with the time of its destruction. */
export type DatedTombstone = Tombstone & { readonly destroyedAtMs: Millis };

const WORDS = 7;
const LOAD_MAX = 0.84;
/** The hash table's load factor right after it was resized. */
const LOAD_MIN = 0.7;
const LOAD_TO_SHRINK = 0.55;
const SLOTS_MIN = 4;

/** The memory of one tombstone at the lowest usual load. */
export const TOMBSTONE_BYTES: Bytes = (4 * WORDS) / LOAD_MIN;

const TWO_32 = 2 ** 32;
const END_MS_MAX = 2 ** 45 - 1;
const DATE_MS_MAX = 2 ** 43 - 1;
const ID_BITS = 0xf << 24;
const IS_USED = 1 << 28;
const IS_REGENERATED = 1 << 29;
/** Marks a tombstone that does not fit a slot exactly, as with fractional times. A map holds it. */
const IS_OVERFLOW = 1 << 30;

/** The approximate extra memory of a tombstone that is held in the overflow map. */
const OVERFLOW_BYTES: Bytes = 160;

/** How many tombstones are looked at to find the age of the oldest ones. */
const SAMPLE_COUNT = 4_096;

interface TombstonePartition {
  words: Uint32Array;
  count: number;
  /** Lower bounds on the expiry and destruction times, so that a search can skip this partition. */
  endMsMin: Millis;
  dateMsMin: Millis;
}

/**
 * Whether a tombstone is exempt from early collection. Some stored keys have a tombstone for each
 * DEL, and the sidecar counts these to find the key, so dropping one would hide a live key. They
 * are recognized by an absolute expiry on a full minute.
 */
export function isPinned(absoluteExpiresAtMs: Millis): boolean {
  return absoluteExpiresAtMs % 60_000 === 0;
}

export class Tombstones {
  count = 0;
  pinnedCount = 0;
  readonly #partitions: readonly TombstonePartition[] = Array.from(
    { length: PARTITION_COUNT },
    () => ({
      words: NO_WORDS,
      count: 0,
      endMsMin: Infinity,
      dateMsMin: Infinity,
    }),
  );
  readonly #overflow = new Map<SessionId, DatedTombstone>();
  #nextSampled = 0;

  /** The memory that all tombstones take. */
  get bytes(): Bytes {
    const overflowBytes = this.#overflow.size * OVERFLOW_BYTES;
    return this.#partitions.reduce((sum, { words }) => sum + words.byteLength, overflowBytes);
  }

  countOf(partition: number): number {
    return this.#partitionAt(partition).count;
  }

  get(session: SessionId): DatedTombstone | undefined {
    const { words, count } = this.#partitionAt(partitionOf(session));
    if (count === 0) return undefined;
    const at = probe(words, keyOf(session), 0);
    return words[at + 6] === 0 ? undefined : this.#read(words, at);
  }

  /** Adds a tombstone, or merges it with the existing one. Returns whether anything changed. */
  add(session: SessionId, tombstone: DatedTombstone): boolean {
    const known = this.get(session);
    const joined = known ? join(known, tombstone) : tombstone;
    if (joined === known) return false;
    if (known) this.remove(session);
    const partition = this.#partitionAt(partitionOf(session));
    if ((partition.count + 1) * WORDS > partition.words.length * LOAD_MAX) resize(partition);
    const key = keyOf(session);
    const at = probe(partition.words, key, 0);
    if (!write(partition.words, at, key, joined)) this.#overflow.set(session, joined);
    partition.count += 1;
    this.count += 1;
    if (isPinned(joined.absoluteExpiresAtMs)) this.pinnedCount += 1;
    else partition.dateMsMin = Math.min(partition.dateMsMin, joined.destroyedAtMs);
    partition.endMsMin = Math.min(partition.endMsMin, joined.absoluteExpiresAtMs);
    return true;
  }

  remove(session: SessionId): void {
    const partition = this.#partitionAt(partitionOf(session));
    const { words } = partition;
    const at = partition.count === 0 ? 0 : probe(words, keyOf(session), 0);
    if (!words[at + 6]) return;
    if (isPinned(this.#read(words, at).absoluteExpiresAtMs)) this.pinnedCount -= 1;
    this.#overflow.delete(session);
    closeGap(words, at);
    partition.count -= 1;
    this.count -= 1;
    const isSparse = partition.count * WORDS < words.length * LOAD_TO_SHRINK;
    if (isSparse && words.length > 2 * SLOTS_MIN * WORDS) resize(partition);
  }

  /** Calls `visit` for each tombstone of one partition. It must not change them. */
  visit(partition: number, visit: (session: SessionId, tombstone: DatedTombstone) => void): void {
    const { words } = this.#partitionAt(partition);
    for (let at = 0; at < words.length; at += WORDS) {
      if (words[at + 6] !== 0) visit(sessionIn(words, at), this.#read(words, at));
    }
  }

  /** The tombstones of one hash partition whose sessions have expired on every node's clock. */
  collectable(index: number, nowMs: Millis, clockMarginMs: Millis): SessionId[] {
    const partition = this.#partitionAt(index);
    if (tombstoneForgottenAtMs(partition.endMsMin, clockMarginMs) > nowMs) return [];
    const { words } = partition;
    const due: SessionId[] = [];
    partition.endMsMin = Infinity;
    for (let at = 0; at < words.length; at += WORDS) {
      if (words[at + 6] === 0) continue;
      const endMs = this.#endIn(words, at);
      if (tombstoneForgottenAtMs(endMs, clockMarginMs) <= nowMs) due.push(sessionIn(words, at));
      partition.endMsMin = Math.min(partition.endMsMin, endMs);
    }
    return due;
  }

  /**
   * One hash partition's collectable tombstones from before `horizonMs`. The caller must remove
   * them.
   */
  before(index: number, horizonMs: Millis): SessionId[] {
    const partition = this.#partitionAt(index);
    if (partition.dateMsMin >= horizonMs) return [];
    const { words } = partition;
    const due: SessionId[] = [];
    partition.dateMsMin = Infinity;
    for (let at = 0; at < words.length; at += WORDS) {
      if (words[at + 6] === 0) continue;
      const dateMs = destroyedAtIn(words, at);
      if (dateMs >= horizonMs) partition.dateMsMin = Math.min(partition.dateMsMin, dateMs);
      else if (!isPinned(this.#endIn(words, at))) due.push(sessionIn(words, at));
    }
    return due;
  }

  /** Estimates, from a sample, the time before which `count` collectable tombstones are dated. */
  horizonFor(count: number): Millis {
    const dates: Millis[] = [];
    for (let i = 0; i < PARTITION_COUNT && dates.length < SAMPLE_COUNT; i++) {
      const { words } = this.#partitionAt(this.#nextSampled);
      this.#nextSampled = (this.#nextSampled + 1) % PARTITION_COUNT;
      for (let at = 0; at < words.length; at += WORDS) {
        if (words[at + 6] !== 0 && !isPinned(this.#endIn(words, at)))
          dates.push(destroyedAtIn(words, at));
      }
    }
    const rank = Math.ceil((count * dates.length) / (this.count - this.pinnedCount));
    const lastMs = Float64Array.from(dates).sort()[Math.min(rank, dates.length) - 1];
    return lastMs === undefined ? 0 : lastMs + 1;
  }

  #partitionAt(partition: number): TombstonePartition {
    return this.#partitions[partition] ?? NO_PARTITION;
  }

  #endIn(words: Uint32Array, at: number): Millis {
    const high = words[at + 6] as number;
    if (high & IS_OVERFLOW) return this.#read(words, at).absoluteExpiresAtMs;
    return (high & 0x1fff) * TWO_32 + (words[at + 4] as number);
  }

  #read(words: Uint32Array, at: number): DatedTombstone {
    const high = words[at + 6] as number;
    if (high & IS_OVERFLOW) return this.#overflow.get(sessionIn(words, at)) as DatedTombstone;
    const destroyedAtMs = destroyedAtIn(words, at);
    const regeneratedAtMs = high & IS_REGENERATED ? destroyedAtMs : 0;
    return { absoluteExpiresAtMs: this.#endIn(words, at), regeneratedAtMs, destroyedAtMs };
  }
}

const NO_WORDS = new Uint32Array(0);
/** An empty partition, returned when a peer sends a partition number that is out of range. */
const NO_PARTITION: TombstonePartition = {
  words: NO_WORDS,
  count: 0,
  endMsMin: Infinity,
  dateMsMin: Infinity,
};

/** Merges two tombstones by taking the later of each time. Returns `a` if `b` adds nothing. */
function join(a: DatedTombstone, b: DatedTombstone): DatedTombstone {
  const absoluteExpiresAtMs = Math.max(a.absoluteExpiresAtMs, b.absoluteExpiresAtMs);
  const regeneratedAtMs = Math.max(a.regeneratedAtMs, b.regeneratedAtMs);
  const destroyedAtMs = Math.max(a.destroyedAtMs, b.destroyedAtMs);
  const isSame =
    absoluteExpiresAtMs === a.absoluteExpiresAtMs &&
    regeneratedAtMs === a.regeneratedAtMs &&
    destroyedAtMs === a.destroyedAtMs;
  return isSame ? a : { absoluteExpiresAtMs, regeneratedAtMs, destroyedAtMs };
}

const ID = new Uint32Array(5);
const KEY = new Uint32Array(WORDS);

/**
 * Encodes a session id in a slot's layout, for lookups. The buffer is valid until the next call.
 */
function keyOf(session: SessionId): Uint32Array {
  wordsOfSessionId(session, ID);
  const tail = ID[4] as number;
  for (let i = 0; i < 4; i++) KEY[i] = (ID[i] as number) | ((tail >> (2 * i)) << 30);
  KEY[6] = (tail >> 8) << 24;
  return KEY;
}

function sessionIn(words: Uint32Array, at: number): SessionId {
  const id = [0, 0, 0, 0, ((words[at + 6] as number) & ID_BITS) >> 16];
  for (let i = 0; i < 4; i++) {
    const word = words[at + i] as number;
    id[i] = word & 0x3fff_ffff;
    id[4] = (id[4] as number) | ((word >>> 30) << (2 * i));
  }
  return sessionIdFrom(id);
}

function destroyedAtIn(words: Uint32Array, at: number): Millis {
  return (((words[at + 6] as number) >> 13) & 0x7ff) * TWO_32 + (words[at + 5] as number);
}

/** Fills a slot. Returns whether the slot holds the tombstone exactly. */
function write(words: Uint32Array, at: number, key: Uint32Array, of: DatedTombstone): boolean {
  const endMs = Math.min(Math.floor(of.absoluteExpiresAtMs), END_MS_MAX);
  const dateMs = Math.min(Math.floor(of.destroyedAtMs), DATE_MS_MAX);
  const isExact =
    endMs === of.absoluteExpiresAtMs &&
    dateMs === of.destroyedAtMs &&
    (of.regeneratedAtMs === 0 || of.regeneratedAtMs === dateMs);
  const flags =
    IS_USED | (of.regeneratedAtMs > 0 ? IS_REGENERATED : 0) | (isExact ? 0 : IS_OVERFLOW);
  const highBits = Math.floor(endMs / TWO_32) | (Math.floor(dateMs / TWO_32) << 13);
  words.set(key, at);
  words[at + 4] = endMs;
  words[at + 5] = dateMs;
  words[at + 6] = (key[6] as number) | highBits | flags;
  return isExact;
}

/**
 * Finds the slot in `words` that has the id at `keyAt` in `key`, or else the free slot for that id.
 */
function probe(words: Uint32Array, key: Uint32Array, keyAt: number): number {
  for (let at = firstSlot(words, key, keyAt); ; at = after(words, at)) {
    const high = words[at + 6] as number;
    if (high === 0) return at;
    let differs = (high ^ (key[keyAt + 6] as number)) & ID_BITS;
    for (let i = 0; i < 4 && differs === 0; i++) {
      differs = (words[at + i] as number) ^ (key[keyAt + i] as number);
    }
    if (differs === 0) return at;
  }
}

/**
 * The first slot to probe. It is a remainder, so that ids which arrive in the order of a peer's
 * table do not pile up in a smaller table.
 */
function firstSlot(words: Uint32Array, key: Uint32Array, keyAt: number): number {
  let hash = (key[keyAt + 6] as number) & ID_BITS;
  for (let i = 0; i < 4; i++) {
    hash = Math.imul(hash ^ (key[keyAt + i] as number), 0x85eb_ca6b);
    hash ^= hash >>> 15;
  }
  return ((hash >>> 1) % (words.length / WORDS)) * WORDS;
}

function after(words: Uint32Array, at: number): number {
  return at + WORDS === words.length ? 0 : at + WORDS;
}

/** Empties a slot, and moves up the entries that probing would no longer reach. */
function closeGap(words: Uint32Array, from: number): void {
  const { length } = words;
  let gap = from;
  for (let at = after(words, gap); words[at + 6] !== 0; at = after(words, at)) {
    const fromHome = (at - firstSlot(words, words, at) + length) % length;
    if (fromHome < (at - gap + length) % length) continue;
    words.copyWithin(gap, at, at + WORDS);
    gap = at;
  }
  words[gap + 6] = 0;
}

function resize(partition: TombstonePartition): void {
  const former = partition.words;
  const slots = Math.max(SLOTS_MIN, Math.ceil((partition.count + 1) / LOAD_MIN));
  const words = new Uint32Array(slots * WORDS);
  for (let from = 0; from < former.length; from += WORDS) {
    if (former[from + 6] === 0) continue;
    const to = probe(words, former, from);
    for (let i = 0; i < WORDS; i++) words[to + i] = former[from + i] as number;
  }
  partition.words = words;
}
