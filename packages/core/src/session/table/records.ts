/**
 * Compact memory for sessions at rest. A million of them are a few large buffers,
 * which give the garbage collector no work.
 */
import { assert } from "../../errors.js";
import {
  type Bytes,
  type Millis,
  PARTITION_COUNT,
  partitionOf,
  SESSION_ID_LENGTH,
  type SessionId,
} from "../../ids.js";
import type { RecordView } from "../document/bytes.js";

// Records by session id
//
// Each partition is a hash table of addresses with linear probing, so anti-entropy can list one
// without walking the others. An entry costs its id and about 23 bytes, where a Map of objects
// costs 200.

/** The hash table of one partition. Each slot holds a record's address plus one, or 0 if empty. */
interface RecordPartition {
  slots: Uint32Array;
  /**
   * For each slot, the hash of its id, so that probing need not read the records that it passes.
   */
  hashes: Uint32Array;
  /** For each slot, the time at which its session expires, in whole seconds. */
  expirySeconds: Uint32Array;
  /** For each slot, the milliseconds part of the expiry time, or `NEVER_LIVE`. */
  expiryMillis: Uint16Array;
  /**
   * A lower bound on `expirySeconds`, so that a search can skip a partition where nothing has
   * expired.
   */
  expirySecondMin: number;
  count: number;
}

const LOAD_MAX = 0.8;
const GROWTH = 1.25;
const SLOTS_MIN = 8;
/** A record is overwritten in place if that wastes no more than this. */
const SPARE_BYTES_MAX = 256;
/** A record that grew is likely to grow again, so it gets this share as extra space. */
const SPARE_SHARE = 1 / 4;
const NO_EXPIRY_SECOND = 2 ** 32 - 1;
const NEVER_LIVE = 2 ** 16 - 1;

/** A compact map from session id to bytes, with one hash table per hash partition. */
export class RecordMap {
  readonly #slab = new Slab((from, to) => this.#moved(from, to));
  readonly #partitions: readonly RecordPartition[] = Array.from(
    { length: PARTITION_COUNT },
    () => ({
      slots: NO_SLOTS,
      hashes: NO_SLOTS,
      expirySeconds: NO_SLOTS,
      expiryMillis: NO_MILLIS,
      expirySecondMin: NO_EXPIRY_SECOND,
      count: 0,
    }),
  );
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** All memory taken for records. */
  get totalBytes(): Bytes {
    return this.#slab.totalBytes;
  }

  has(session: SessionId): boolean {
    return this.#slotOf(this.#partition(session), session) >= 0;
  }

  /** A session's record, possibly followed by padding. Valid until the map next changes. */
  get(session: SessionId): RecordView | undefined {
    const partition = this.#partition(session);
    const slot = this.#slotOf(partition, session);
    return slot < 0 ? undefined : this.#recordAt(addressIn(partition, slot));
  }

  /**
   * Stores a copy of `record`, which expires at `dueAtMs`. Until then it counts as live, unless
   * `isMarkerOnly` says that it only records a deletion or a revocation.
   */
  set(session: SessionId, record: Uint8Array, dueAtMs: Millis = 0, isMarkerOnly = false): void {
    const partition = this.#partition(session);
    const slot = this.#put(partition, session, record);
    const due = secondOf(dueAtMs);
    partition.expirySeconds[slot] = due;
    partition.expiryMillis[slot] = isMarkerOnly ? NEVER_LIVE : Math.max(0, dueAtMs) % 1_000;
    partition.expirySecondMin = Math.min(partition.expirySecondMin, due);
  }

  /** Stores a record, in place if it fits, and returns its slot in the hash table. */
  #put(partition: RecordPartition, session: SessionId, record: Uint8Array): number {
    let slot = this.#slotOf(partition, session);
    if (slot >= 0) {
      const address = addressIn(partition, slot);
      const oldBytes = this.#slab.capacityOf(address) - SESSION_ID_LENGTH;
      const spareBytes = oldBytes - record.length;
      if (spareBytes >= 0 && spareBytes <= (record.length > 0 ? SPARE_BYTES_MAX : UNIT_BYTES - 1)) {
        const { bytes, fromInclusive } = this.#slab.viewOf(address);
        bytes.set(record, fromInclusive + SESSION_ID_LENGTH);
        return slot;
      }
      const hasGrown = spareBytes < 0 && oldBytes >= UNIT_BYTES;
      const extraBytes = hasGrown ? Math.min(SPARE_BYTES_MAX, record.length * SPARE_SHARE) : 0;
      partition.slots[slot] = this.#store(session, record, Math.floor(extraBytes)) + 1;
      this.#slab.free(address);
      return slot;
    }
    if (partition.count + 1 > partition.slots.length * LOAD_MAX) this.#grow(partition);
    const address = this.#store(session, record, 0);
    slot = occupySlot(partition, hashOf(session), address);
    partition.count += 1;
    this.#count += 1;
    return slot;
  }

  remove(session: SessionId): void {
    const partition = this.#partition(session);
    const slot = this.#slotOf(partition, session);
    if (slot < 0) return;
    const address = addressIn(partition, slot);
    this.#closeGap(partition, slot);
    partition.count -= 1;
    this.#count -= 1;
    this.#slab.free(address);
  }

  /** Calls `visit` for each record of one partition. It must not change the map. */
  visit(partition: number, visit: (record: RecordView) => void): void {
    for (const slot of this.#partitions[partition]?.slots ?? NO_SLOTS) {
      if (slot > 0) visit(this.#recordAt(slot - 1));
    }
  }

  /** Like {@link visit}, but only for records that expire in or before the second of `atMs`. */
  visitExpired(index: number, atMs: Millis, visit: (record: RecordView) => void): void {
    const partition = this.#partitions[index];
    const second = secondOf(atMs);
    if (!partition || partition.expirySecondMin > second) return;
    const { slots, expirySeconds } = partition;
    let expirySecondMin = NO_EXPIRY_SECOND;
    for (let slot = 0; slot < slots.length; slot++) {
      if (slots[slot] === 0) continue;
      const due = expirySeconds[slot] as number;
      if (due < expirySecondMin) expirySecondMin = due;
      if (due <= second) visit(this.#recordAt(addressIn(partition, slot)));
    }
    partition.expirySecondMin = expirySecondMin;
  }

  /** How many records are live at `atMs`. Reads only the index (benchmark: `scrape`). */
  liveCount(atMs: Millis): number {
    let count = 0;
    for (const partition of this.#partitions) count += liveCountIn(partition, atMs);
    return count;
  }

  /** Whether {@link liveCount} includes this session. */
  isLive(session: SessionId, atMs: Millis): boolean {
    const partition = this.#partition(session);
    const slot = this.#slotOf(partition, session);
    return slot >= 0 && liveCountIn(partition, atMs, slot, slot + 1) === 1;
  }

  /** The sessions of one partition. */
  sessionsOf(partition: number): SessionId[] {
    const sessions: SessionId[] = [];
    for (const slot of this.#partitions[partition]?.slots ?? NO_SLOTS) {
      if (slot > 0) sessions.push(this.#sessionAt(slot - 1));
    }
    return sessions;
  }

  /** How many records one partition has. */
  countOf(partition: number): number {
    return this.#partitions[partition]?.count ?? 0;
  }

  #partition(session: SessionId): RecordPartition {
    const partition = this.#partitions[partitionOf(session)];
    assert(partition !== undefined, "a session is in no partition", session);
    return partition;
  }

  #slotOf({ slots, hashes }: RecordPartition, session: SessionId): number {
    if (slots.length === 0) return -1;
    const hash = hashOf(session);
    for (let slot = firstSlot(slots, hash); ; slot = after(slots, slot)) {
      const address = slots[slot] as number;
      if (address === 0) return -1;
      if (hashes[slot] === hash && this.#isAt(address - 1, session)) return slot;
    }
  }

  #isAt(address: Address, session: SessionId): boolean {
    const { bytes, fromInclusive } = this.#slab.viewOf(address);
    for (let i = SESSION_ID_LENGTH - 1; i >= 0; i--) {
      if (bytes[fromInclusive + i] !== session.charCodeAt(i)) return false;
    }
    return true;
  }

  #sessionAt(address: Address): SessionId {
    const { bytes, fromInclusive } = this.#slab.viewOf(address);
    return sessionIdAt(bytes, fromInclusive);
  }

  #recordAt(address: Address): RecordView {
    const { bytes, view, fromInclusive, toExclusive } = this.#slab.viewOf(address);
    return { bytes, view, fromInclusive: fromInclusive + SESSION_ID_LENGTH, toExclusive };
  }

  #store(session: SessionId, record: Uint8Array, spareBytes: Bytes): Address {
    const address = this.#slab.allocate(SESSION_ID_LENGTH + record.length + spareBytes);
    const { bytes, fromInclusive } = this.#slab.viewOf(address);
    for (let i = 0; i < SESSION_ID_LENGTH; i++) bytes[fromInclusive + i] = session.charCodeAt(i);
    bytes.set(record, fromInclusive + SESSION_ID_LENGTH);
    return address;
  }

  #moved(from: Address, to: Address): void {
    const session = this.#sessionAt(to);
    const { slots } = this.#partition(session);
    let slot = firstSlot(slots, hashOf(session));
    while (slots[slot] !== from + 1) {
      assert(slots[slot] !== 0, "a record is not where it was", session);
      slot = after(slots, slot);
    }
    slots[slot] = to + 1;
  }

  #grow(partition: RecordPartition): void {
    const { slots, hashes, expirySeconds, expiryMillis } = partition;
    const length = Math.max(SLOTS_MIN, Math.ceil(slots.length * GROWTH));
    partition.slots = new Uint32Array(length);
    partition.hashes = new Uint32Array(length);
    partition.expirySeconds = new Uint32Array(length);
    partition.expiryMillis = new Uint16Array(length);
    for (let from = 0; from < slots.length; from++) {
      if (slots[from] === 0) continue;
      const slot = occupySlot(partition, hashes[from] as number, (slots[from] as number) - 1);
      partition.expirySeconds[slot] = expirySeconds[from] as number;
      partition.expiryMillis[slot] = expiryMillis[from] as number;
    }
  }

  /** Empties a slot, and moves up the entries that probing would no longer reach. */
  #closeGap({ slots, hashes, expirySeconds, expiryMillis }: RecordPartition, from: number): void {
    let gap = from;
    for (let slot = after(slots, gap); slots[slot] !== 0; slot = after(slots, slot)) {
      const first = firstSlot(slots, hashes[slot] as number);
      const fromFirst = (slot - first + slots.length) % slots.length;
      const fromGap = (slot - gap + slots.length) % slots.length;
      if (fromFirst < fromGap) continue;
      slots[gap] = slots[slot] as number;
      hashes[gap] = hashes[slot] as number;
      expirySeconds[gap] = expirySeconds[slot] as number;
      expiryMillis[gap] = expiryMillis[slot] as number;
      gap = slot;
    }
    slots[gap] = 0;
  }
}

/** An empty record. It keeps a session in the index while its data lives in a `HeldSession`. */
export const PLACEHOLDER: Uint8Array = new Uint8Array(0);

export function isPlaceholder({ fromInclusive, toExclusive }: RecordView): boolean {
  return toExclusive - fromInclusive < UNIT_BYTES;
}

/** The id under which a record is stored. */
export function sessionOf({ bytes, fromInclusive }: RecordView): SessionId {
  return sessionIdAt(bytes, fromInclusive - SESSION_ID_LENGTH);
}

const CODES: number[] = [];

function sessionIdAt(bytes: Uint8Array, at: number): SessionId {
  for (let i = 0; i < SESSION_ID_LENGTH; i++) CODES[i] = bytes[at + i] as number;
  return String.fromCharCode.apply(undefined, CODES) as SessionId;
}

const NO_SLOTS = new Uint32Array(0);
const NO_MILLIS = new Uint16Array(0);

function liveCountIn(
  { slots, expirySeconds, expiryMillis }: RecordPartition,
  atMs: Millis,
  fromInclusive = 0,
  toExclusive = slots.length,
): number {
  let count = 0;
  for (let slot = fromInclusive; slot < toExclusive; slot++) {
    const millis = expiryMillis[slot] as number;
    if (slots[slot] === 0 || millis === NEVER_LIVE) continue;
    if ((expirySeconds[slot] as number) * 1_000 + millis > atMs) count += 1;
  }
  return count;
}

function addressIn({ slots }: RecordPartition, slot: number): Address {
  return (slots[slot] as number) - 1;
}

/**
 * The first slot to probe. Taking the remainder gives tables of different sizes different orders.
 * Otherwise sessions that arrive in the order of a peer's large table would cluster in a small one.
 */
function firstSlot(slots: Uint32Array, hash: number): number {
  return hash % slots.length;
}

function after(slots: Uint32Array, slot: number): number {
  return slot + 1 === slots.length ? 0 : slot + 1;
}

function occupySlot({ slots, hashes }: RecordPartition, hash: number, address: Address): number {
  let slot = firstSlot(slots, hash);
  while (slots[slot] !== 0) slot = after(slots, slot);
  slots[slot] = address + 1;
  hashes[slot] = hash;
  return slot;
}

function secondOf(atMs: Millis): number {
  return Math.min(NO_EXPIRY_SECOND, Math.max(0, Math.floor(atMs / 1_000)));
}

// FNV-1a
const HASH_START = 0x811c9dc5;
const HASH_PRIME = 0x01000193;

/** A 31-bit hash of a session id. It uses all characters, since a peer's ids need not be random. */
export function hashOf(session: SessionId): number {
  let hash = HASH_START;
  for (let i = 0; i < SESSION_ID_LENGTH; i++) {
    hash = Math.imul(hash ^ session.charCodeAt(i), HASH_PRIME);
  }
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (mixed ^ (mixed >>> 13)) >>> 1;
}

// The slab
//
// Records lie one after another in segments, each behind a word with its size and a "dead" bit.
// When too much memory is dead, `free` compacts one segment. So an address or a view is valid only
// until the next `allocate` or `free`.

/** A segment and an offset in it, as one number below 2^32. */
type Address = number;

interface Segment extends Pick<RecordView, "bytes" | "view"> {
  usedBytes: Bytes;
  deadBytes: Bytes;
}

const UNIT_BYTES = 8;
const SEGMENT_BYTES = 256 * 1_024;
const UNITS_PER_SEGMENT = SEGMENT_BYTES / UNIT_BYTES;
/** The first segments are small, so that a table with few sessions takes little memory. */
const SEGMENT_BYTES_MIN = 4_096;
/** Records up to this size share a segment. A larger one gets its own. */
const SHARED_BYTES_MAX = SEGMENT_BYTES / 8;
const SPARE_MAX = 4;
const SIZE_BYTES = 4;
const DEAD = 1;
/**
 * Compaction starts when this share of the memory is freed records. It then moves about five live
 * bytes for each byte that it reclaims.
 */
const DEAD_SHARE_MAX = 1 / 6;

class Slab {
  readonly #moved: (from: Address, to: Address) => void;
  readonly #segments: (Segment | undefined)[] = [];
  readonly #vacant: number[] = [];
  /** Released segments that are kept for reuse, which saves zeroing new memory. */
  readonly #spare: Segment[] = [];
  #openSegmentIndex = -1;
  #totalBytes: Bytes = 0;
  #deadBytes: Bytes = 0;

  /** `moved` is called during `free` for each record that compaction moves. */
  constructor(moved: (from: Address, to: Address) => void) {
    this.#moved = moved;
  }

  /** All allocated memory, including that of freed records. */
  get totalBytes(): Bytes {
    return this.#totalBytes;
  }

  /** Reserves space for a record. The memory is not cleared. */
  allocate(bytes: Bytes): Address {
    const size = roundUp(SIZE_BYTES + bytes);
    const isShared = size <= SHARED_BYTES_MAX;
    const index = isShared ? this.#segmentWithSpace(size) : this.#addSegment(size);
    const segment = this.#segments[index] as Segment;
    const at = segment.usedBytes;
    segment.usedBytes += size;
    segment.view.setUint32(at, size);
    return index * UNITS_PER_SEGMENT + at / UNIT_BYTES;
  }

  free(address: Address): void {
    const index = segmentOf(address);
    const segment = this.#segmentAt(index);
    const at = offsetOf(address);
    const size = segment.view.getUint32(at);
    assert(size % UNIT_BYTES === 0, "a record was freed twice", address);
    segment.view.setUint32(at, size + DEAD);
    segment.deadBytes += size;
    this.#deadBytes += size;
    if (segment.deadBytes === segment.usedBytes && index !== this.#openSegmentIndex)
      this.#release(index);
    else if (this.#deadBytes > SEGMENT_BYTES + this.#totalBytes * DEAD_SHARE_MAX) this.#compact();
  }

  /** The size of the space that is allocated for the record at `address`. */
  capacityOf(address: Address): Bytes {
    return this.#segmentAt(segmentOf(address)).view.getUint32(offsetOf(address)) - SIZE_BYTES;
  }

  /** A record's bytes, up to seven more than were asked for. */
  viewOf(address: Address): RecordView {
    const { bytes, view } = this.#segmentAt(segmentOf(address));
    const at = offsetOf(address);
    return {
      bytes,
      view,
      fromInclusive: at + SIZE_BYTES,
      toExclusive: at + view.getUint32(at),
    };
  }

  #segmentAt(index: number): Segment {
    const segment = this.#segments[index];
    assert(segment !== undefined, "there is no such segment", index);
    return segment;
  }

  #segmentWithSpace(size: Bytes): number {
    const open = this.#segments[this.#openSegmentIndex];
    if (open && open.usedBytes + size <= open.bytes.length) return this.#openSegmentIndex;
    const former = this.#openSegmentIndex;
    const wanted = Math.min(SEGMENT_BYTES, Math.max(SEGMENT_BYTES_MIN, this.#totalBytes / 4));
    this.#openSegmentIndex = this.#addSegment(Math.max(roundUp(wanted), size));
    if (open && open.deadBytes === open.usedBytes) this.#release(former);
    return this.#openSegmentIndex;
  }

  #addSegment(bytesMax: Bytes): number {
    const spare = bytesMax === SEGMENT_BYTES ? this.#spare.pop() : undefined;
    const bytes = spare?.bytes ?? new Uint8Array(bytesMax);
    const view = spare?.view ?? new DataView(bytes.buffer);
    const index = this.#vacant.pop() ?? this.#segments.length;
    this.#segments[index] = { bytes, view, usedBytes: 0, deadBytes: 0 };
    this.#totalBytes += bytesMax;
    return index;
  }

  #release(index: number): void {
    const segment = this.#segmentAt(index);
    this.#totalBytes -= segment.bytes.length;
    this.#deadBytes -= segment.deadBytes;
    this.#segments[index] = undefined;
    this.#vacant.push(index);
    const isSpare = segment.bytes.length === SEGMENT_BYTES && this.#spare.length < SPARE_MAX;
    if (isSpare) this.#spare.push(segment);
  }

  /** Moves the live records out of the segment with the most dead bytes. */
  #compact(): void {
    let index = -1;
    let most = 0;
    this.#segments.forEach((segment, i) => {
      if (!segment || i === this.#openSegmentIndex || segment.deadBytes <= most) return;
      index = i;
      most = segment.deadBytes;
    });
    if (index < 0) return;
    const { bytes, view, usedBytes } = this.#segmentAt(index);
    for (let at = 0; at < usedBytes;) {
      const size = view.getUint32(at);
      if (size % UNIT_BYTES === 0) {
        const to = this.allocate(size - SIZE_BYTES);
        const record = this.viewOf(to);
        record.bytes.set(bytes.subarray(at + SIZE_BYTES, at + size), record.fromInclusive);
        this.#moved(index * UNITS_PER_SEGMENT + at / UNIT_BYTES, to);
      }
      at += size - (size % UNIT_BYTES);
    }
    this.#release(index);
  }
}

function segmentOf(address: Address): number {
  return Math.floor(address / UNITS_PER_SEGMENT);
}

function offsetOf(address: Address): number {
  return (address % UNITS_PER_SEGMENT) * UNIT_BYTES;
}

function roundUp(bytes: Bytes): Bytes {
  return Math.ceil(bytes / UNIT_BYTES) * UNIT_BYTES;
}
