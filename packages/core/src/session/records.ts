/**
 * Numbers and bytes written one after another into a record, and read again: small integers small,
 * every other number as it is.
 */
import { assert } from "../assert.js";
import {
  type Bytes,
  PARTITION_COUNT,
  partitionOf,
  SESSION_ID_LENGTH,
  type SessionId,
  type Millis,
} from "../ids.js";
import type { Tombstone } from "../session-state.js";
import { tombstoneForgottenAtMs } from "./envelope.js";

const CAPACITY_MIN = 512;
/** Two bytes that no integer is written as: a float follows. */
const FLOAT_HEAD = [0x80, 0] as const;

/** How many bytes an integer from 0 takes. */
export function sizeOf(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 128)) size += 1;
  return size;
}

/** Writes a record; the same one writes many, one after another. */
export class RecordWriter {
  #bytes = new Uint8Array(CAPACITY_MIN);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;

  /** Begins another record. */
  begin(): this {
    this.#at = 0;
    return this;
  }

  /** What was written, good until the next record begins. */
  end(): Uint8Array<ArrayBuffer> {
    return this.#bytes.subarray(0, this.#at);
  }

  /** An integer below 2^32 in four bytes. */
  uint32(value: number): this {
    this.#reserve(4);
    this.#view.setUint32(this.#at, value);
    this.#at += 4;
    return this;
  }

  /** Any number in eight bytes. */
  float(value: number): this {
    this.#reserve(8);
    this.#view.setFloat64(this.#at, value);
    this.#at += 8;
    return this;
  }

  /** A number below 256 in one byte. */
  byte(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#at++] = value;
    return this;
  }

  /** An integer by its magnitude and its sign, as Yjs writes them: there is a zero of either sign. */
  signed(magnitude: number, { isNegative }: { readonly isNegative: boolean }): this {
    const rest = Math.floor(magnitude / 64);
    this.byte((rest > 0 ? 0x80 : 0) | (isNegative ? 0x40 : 0) | (magnitude % 64));
    return rest > 0 ? this.number(rest) : this;
  }

  /** Any number; integers from 0 take a byte for each seven bits. */
  number(value: number): this {
    this.#reserve(10);
    if (!Number.isSafeInteger(value) || value < 0 || Object.is(value, -0)) {
      this.#bytes.set(FLOAT_HEAD, this.#at);
      this.#at += 2;
      return this.float(value);
    }
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#at++] = (rest & 0x7f) | 0x80;
      rest = rest > 0x7fff_ffff ? Math.floor(rest / 128) : rest >>> 7;
    }
    this.#bytes[this.#at++] = rest;
    return this;
  }

  /** Bytes, without their length. */
  raw(bytes: Uint8Array): this {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
    return this;
  }

  #reserve(count: number): void {
    if (this.#at + count <= this.#bytes.length) return;
    const bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.#at + count));
    bytes.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

/** Reads a record in the order in which it was written. */
export class RecordReader {
  readonly #bytes: Uint8Array<ArrayBuffer>;
  readonly #view: DataView;
  readonly #toExclusive: number;
  #at: number;

  constructor({ bytes, view, fromInclusive, toExclusive }: RecordView) {
    this.#bytes = bytes;
    this.#view = view;
    this.#at = fromInclusive;
    this.#toExclusive = toExclusive;
  }

  uint32(): number {
    const value = this.#view.getUint32(this.#at);
    this.#at += 4;
    return value;
  }

  float(): number {
    const value = this.#view.getFloat64(this.#at);
    this.#at += 8;
    return value;
  }

  number(): number {
    let value = this.#bytes[this.#at++] as number;
    if (value < 0x80) return value;
    if (value === FLOAT_HEAD[0] && this.#bytes[this.#at] === FLOAT_HEAD[1]) {
      this.#at += 1;
      return this.float();
    }
    value -= 0x80;
    for (let factor = 128; ; factor *= 128) {
      const byte = this.#bytes[this.#at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) break;
    }
    assert(this.#at <= this.#toExclusive, "a record ends early");
    return value;
  }

  /** A reader of bytes that are a record of their own. */
  static of(bytes: Uint8Array<ArrayBuffer>): RecordReader {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    return new RecordReader({ bytes, view, fromInclusive: 0, toExclusive: bytes.length });
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#toExclusive;
  }

  /** The next `count` bytes themselves. */
  view(count: number): Uint8Array<ArrayBuffer> {
    const bytes = this.#bytes.subarray(this.#at, this.#at + count);
    this.#at += count;
    assert(this.#at <= this.#toExclusive, "a record ends early");
    return bytes;
  }

  /** A copy of the next `count` bytes. */
  raw(count: number): Uint8Array<ArrayBuffer> {
    return this.view(count).slice();
  }
}

/**
 * A map from session to a record of bytes that can also list one partition, so that an audit of one
 * does not walk all. Beside a record it takes its name and six bytes: a Map of a million objects takes
 * two hundred, and time to collect garbage.
 *
 * Each partition is a hash table of addresses, with linear probing; the names stand in the records.
 */

/** Addresses of one partition; 0 where there is none, else one more than the address. */
interface Partition {
  slots: Uint32Array;
  count: number;
}

const LOAD_MAX = 0.8;
const GROWTH = 1.25;
const SLOTS_MIN = 8;
/** A record that leaves no more than this of its room stays where it is. */
const SPARE_BYTES_MAX = 256;
/** What grew once grows again: this share of it is room for that. */
const ROOM_SHARE = 1 / 4;
const TWO_32 = 2 ** 32;

/** Session → bytes, divided by {@link partitionOf}. */
export class RecordMap {
  readonly #slab = new Slab((from, to) => this.#moved(from, to));
  readonly #partitions: readonly Partition[] = Array.from({ length: PARTITION_COUNT }, () => ({
    slots: NO_SLOTS,
    count: 0,
  }));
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

  /** A session's record, good until the map is next changed; maybe longer than was set. */
  get(session: SessionId): RecordView | undefined {
    const partition = this.#partition(session);
    const slot = this.#slotOf(partition, session);
    return slot < 0 ? undefined : this.#recordAt(addressIn(partition, slot));
  }

  /** Sets a session's record to a copy of `record`. */
  set(session: SessionId, record: Uint8Array): void {
    const partition = this.#partition(session);
    let slot = this.#slotOf(partition, session);
    if (slot >= 0) {
      const address = addressIn(partition, slot);
      const spareBytes = this.#slab.roomOf(address) - SESSION_ID_LENGTH - record.length;
      if (spareBytes >= 0 && spareBytes <= SPARE_BYTES_MAX) {
        const { bytes, fromInclusive } = this.#slab.viewOf(address);
        bytes.set(record, fromInclusive + SESSION_ID_LENGTH);
        return;
      }
      const roomBytes = spareBytes < 0 ? Math.min(SPARE_BYTES_MAX, record.length * ROOM_SHARE) : 0;
      partition.slots[slot] = this.#store(session, record, Math.floor(roomBytes)) + 1;
      this.#slab.free(address);
      return;
    }
    if (partition.count + 1 > partition.slots.length * LOAD_MAX) this.#grow(partition);
    const address = this.#store(session, record, 0);
    slot = vacantSlot(partition, hashOf(session));
    partition.slots[slot] = address + 1;
    partition.count += 1;
    this.#count += 1;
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

  /** Shows every record of one partition to `visit`, which must not change the map. */
  visit(partition: number, visit: (record: RecordView) => void): void {
    for (const slot of this.#partitions[partition]?.slots ?? NO_SLOTS) {
      if (slot > 0) visit(this.#recordAt(slot - 1));
    }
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

  #partition(session: SessionId): Partition {
    const partition = this.#partitions[partitionOf(session)];
    assert(partition !== undefined, "a session is in no partition", session);
    return partition;
  }

  #slotOf({ slots }: Partition, session: SessionId): number {
    if (slots.length === 0) return -1;
    for (let slot = firstSlot(slots, hashOf(session)); ; slot = after(slots, slot)) {
      const address = slots[slot] as number;
      if (address === 0) return -1;
      if (this.#isAt(address - 1, session)) return slot;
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
    return nameIn(bytes, fromInclusive);
  }

  #recordAt(address: Address): RecordView {
    const { bytes, view, fromInclusive, toExclusive } = this.#slab.viewOf(address);
    return { bytes, view, fromInclusive: fromInclusive + SESSION_ID_LENGTH, toExclusive };
  }

  #store(session: SessionId, record: Uint8Array, roomBytes: Bytes): Address {
    const address = this.#slab.allocate(SESSION_ID_LENGTH + record.length + roomBytes);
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

  #grow(partition: Partition): void {
    const { slots } = partition;
    partition.slots = new Uint32Array(Math.max(SLOTS_MIN, Math.ceil(slots.length * GROWTH)));
    for (const address of slots) {
      if (address === 0) continue;
      const slot = vacantSlot(partition, hashOf(this.#sessionAt(address - 1)));
      partition.slots[slot] = address;
    }
  }

  /** Empties a slot, and moves those behind it up that would not be found past the gap. */
  #closeGap({ slots }: Partition, from: number): void {
    let gap = from;
    for (let slot = after(slots, gap); slots[slot] !== 0; slot = after(slots, slot)) {
      const first = firstSlot(slots, hashOf(this.#sessionAt((slots[slot] as number) - 1)));
      const fromFirst = (slot - first + slots.length) % slots.length;
      const fromGap = (slot - gap + slots.length) % slots.length;
      if (fromFirst < fromGap) continue;
      slots[gap] = slots[slot] as number;
      gap = slot;
    }
    slots[gap] = 0;
  }
}

/** Whose a record is. */
export function sessionOf({ bytes, fromInclusive }: RecordView): SessionId {
  return nameIn(bytes, fromInclusive - SESSION_ID_LENGTH);
}

const CODES: number[] = [];

function nameIn(bytes: Uint8Array, at: number): SessionId {
  for (let i = 0; i < SESSION_ID_LENGTH; i++) CODES[i] = bytes[at + i] as number;
  return String.fromCharCode.apply(undefined, CODES) as SessionId;
}

const NO_SLOTS = new Uint32Array(0);

function addressIn({ slots }: Partition, slot: number): Address {
  return (slots[slot] as number) - 1;
}

function firstSlot(slots: Uint32Array, hash: number): number {
  return Math.floor((hash / TWO_32) * slots.length);
}

function after(slots: Uint32Array, slot: number): number {
  return slot + 1 === slots.length ? 0 : slot + 1;
}

function vacantSlot({ slots }: Partition, hash: number): number {
  let slot = firstSlot(slots, hash);
  while (slots[slot] !== 0) slot = after(slots, slot);
  return slot;
}

/** All characters count: ids may come from a peer that does not draw them at random. */
function hashOf(session: SessionId): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < SESSION_ID_LENGTH; i++) {
    hash = Math.imul(hash ^ session.charCodeAt(i), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/**
 * Memory for many small records in a few large pieces: a record costs four bytes and its rounding,
 * and nothing that the garbage collector must look at.
 *
 * A record stays where it is until it is freed, or until its segment is cleared out because too much
 * of the whole is dead; `moved` hears where it went. So an address or a view is good until the next
 * call of `allocate` or `free`.
 *
 *   segment = { size, bytes … }      size: of the record with this word, and whether it is dead
 *
 * Invariants:
 * 1. The dead bytes of full segments never exceed `DEAD_SHARE_MAX` of all for longer than a call,
 *    but for `SEGMENT_BYTES`.
 * 2. One call clears out one segment at most.
 */

/** Where a record lies: its segment and its place there, in one number below 2^32. */
export type Address = number;

/** A record's bytes; good until the slab is next changed. */
export interface RecordView {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView;
  readonly fromInclusive: number;
  readonly toExclusive: number;
}

interface Segment extends Pick<RecordView, "bytes" | "view"> {
  usedBytes: Bytes;
  deadBytes: Bytes;
}

const UNIT_BYTES = 8;
const SEGMENT_BYTES = 256 * 1_024;
const UNITS_PER_SEGMENT = SEGMENT_BYTES / UNIT_BYTES;
/** The first segments are small: a table of three sessions needs no more. */
const SEGMENT_BYTES_MIN = 4_096;
/** A larger record has a segment of its own. */
const SHARED_BYTES_MAX = SEGMENT_BYTES / 8;
const SPARE_MAX = 4;
const SIZE_BYTES = 4;
const DEAD = 1;
/** Of this share of all bytes that are dead, memory is cleared out: it moves five live for one dead. */
const DEAD_SHARE_MAX = 1 / 6;

/** The memory. */
class Slab {
  readonly #moved: (from: Address, to: Address) => void;
  readonly #segments: (Segment | undefined)[] = [];
  readonly #vacant: number[] = [];
  /** Memory of segments that were released: new memory must be cleared by the system first. */
  readonly #spare: Segment[] = [];
  #open = -1;
  #totalBytes: Bytes = 0;
  #deadBytes: Bytes = 0;

  /** `moved` hears, within `free`, of every record that lies elsewhere now. */
  constructor(moved: (from: Address, to: Address) => void) {
    this.#moved = moved;
  }

  /** All memory taken, live and dead. */
  get totalBytes(): Bytes {
    return this.#totalBytes;
  }

  /** Takes memory for a record; its bytes are whatever they are. */
  allocate(bytes: Bytes): Address {
    const size = roundUp(SIZE_BYTES + bytes);
    const isShared = size <= SHARED_BYTES_MAX;
    const index = isShared ? this.#withRoom(size) : this.#addSegment(size);
    const segment = this.#segments[index] as Segment;
    const at = segment.usedBytes;
    segment.usedBytes += size;
    segment.view.setUint32(at, size);
    return index * UNITS_PER_SEGMENT + at / UNIT_BYTES;
  }

  /** Gives a record's memory back. */
  free(address: Address): void {
    const index = segmentOf(address);
    const segment = this.#segmentAt(index);
    const at = offsetOf(address);
    const size = segment.view.getUint32(at);
    assert(size % UNIT_BYTES === 0, "a record was freed twice", address);
    segment.view.setUint32(at, size + DEAD);
    segment.deadBytes += size;
    this.#deadBytes += size;
    if (segment.deadBytes === segment.usedBytes && index !== this.#open) this.#release(index);
    else if (this.#deadBytes > SEGMENT_BYTES + this.#totalBytes * DEAD_SHARE_MAX) this.#clearOut();
  }

  /** How many bytes fit where a record lies. */
  roomOf(address: Address): Bytes {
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

  #withRoom(size: Bytes): number {
    const open = this.#segments[this.#open];
    if (open && open.usedBytes + size <= open.bytes.length) return this.#open;
    const former = this.#open;
    const wanted = Math.min(SEGMENT_BYTES, Math.max(SEGMENT_BYTES_MIN, this.#totalBytes / 4));
    this.#open = this.#addSegment(Math.max(roundUp(wanted), size));
    if (open && open.deadBytes === open.usedBytes) this.#release(former);
    return this.#open;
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

  /** Moves what lives in the segment where least does. */
  #clearOut(): void {
    let index = -1;
    let most = 0;
    this.#segments.forEach((segment, i) => {
      if (!segment || i === this.#open || segment.deadBytes <= most) return;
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

/**
 * The sessions that were destroyed: what makes a logout final (P3, M9).
 *
 * A tombstone outlives its session's absolute lifetime by twice the clock margin; after that any
 * copy that comes back is dead by its own envelope, so none is kept for ever. It is kept as a record of
 * bytes: there may be millions.
 */

/** The set of tombstones, a map from session to proof. */
export class Tombstones {
  readonly #records = new RecordMap();
  readonly #writer = new RecordWriter();

  get count(): number {
    return this.#records.count;
  }

  /** How many one partition has. */
  countOf(partition: number): number {
    return this.#records.countOf(partition);
  }

  get(session: SessionId): Tombstone | undefined {
    const record = this.#records.get(session);
    return record && read(record);
  }

  /** Adds or joins; says whether anything changed. */
  add(session: SessionId, tombstone: Tombstone): boolean {
    const known = this.get(session);
    const joined: Tombstone = known
      ? {
          absoluteExpiresAtMs: Math.max(known.absoluteExpiresAtMs, tombstone.absoluteExpiresAtMs),
          regeneratedAtMs: Math.max(known.regeneratedAtMs, tombstone.regeneratedAtMs),
        }
      : tombstone;
    const isNews =
      joined.absoluteExpiresAtMs !== known?.absoluteExpiresAtMs ||
      joined.regeneratedAtMs !== known.regeneratedAtMs;
    const { absoluteExpiresAtMs, regeneratedAtMs } = joined;
    const writer = this.#writer.begin().float(absoluteExpiresAtMs).number(regeneratedAtMs);
    if (isNews) this.#records.set(session, writer.end());
    return isNews;
  }

  /** Those of one partition that may be forgotten at `nowMs`. */
  forgettable(partition: number, nowMs: Millis, clockMarginMs: Millis): SessionId[] {
    const forgettable: SessionId[] = [];
    this.#records.visit(partition, (record) => {
      const forgottenAtMs = tombstoneForgottenAtMs(read(record).absoluteExpiresAtMs, clockMarginMs);
      if (forgottenAtMs <= nowMs) forgettable.push(sessionOf(record));
    });
    return forgettable;
  }

  /** Shows the tombstones of one partition to `visit`, which must not change them. */
  visit(partition: number, visit: (session: SessionId, tombstone: Tombstone) => void): void {
    this.#records.visit(partition, (record) => visit(sessionOf(record), read(record)));
  }

  remove(session: SessionId): void {
    this.#records.remove(session);
  }
}

function read(record: RecordView): Tombstone {
  const reader = new RecordReader(record);
  return { absoluteExpiresAtMs: reader.float(), regeneratedAtMs: reader.number() };
}
