/**
 * Compact memory for sessions at rest and tombstones. A million of them are a few large buffers,
 * which give the garbage collector no work.
 */
import { assert } from "../errors.js";
import {
  isHlc,
  type Bytes,
  type Millis,
  PARTITION_COUNT,
  partitionOf,
  SESSION_ID_LENGTH,
  type SessionId,
} from "../ids.js";
import { HLC_LIMIT } from "./update.js";
import type { Tombstone } from "../messages.js";
import { tombstoneForgottenAtMs } from "./envelope.js";

// Writing and reading a record

const CAPACITY_MIN = 512;
/** Up to this length a loop copies faster than `set`, which needs a view. */
const SHORT_COPY_BYTES = 48;
/** Announces a float. No integer is written as these two bytes. */
const FLOAT_HEAD = [0x80, 0] as const;

function copy(from: Uint8Array, fromAt: number, to: Uint8Array, toAt: number, count: Bytes): void {
  if (count > SHORT_COPY_BYTES) to.set(from.subarray(fromAt, fromAt + count), toAt);
  else for (let i = 0; i < count; i++) to[toAt + i] = from[fromAt + i] as number;
}

/** Writes one record after another into the same buffer. */
export class RecordWriter {
  #bytes = new Uint8Array(CAPACITY_MIN);
  #view = new DataView(this.#bytes.buffer);
  length: Bytes = 0;

  begin(): this {
    this.length = 0;
    return this;
  }

  /** The record, valid until the next one begins. */
  end(): Uint8Array<ArrayBuffer> {
    return this.#bytes.subarray(0, this.length);
  }

  copyTo(target: Uint8Array, at: number): void {
    copy(this.#bytes, 0, target, at, this.length);
  }

  /** An integer below 2^32 in four bytes. */
  uint32(value: number): this {
    this.#reserve(4);
    this.#view.setUint32(this.length, value);
    this.length += 4;
    return this;
  }

  /** Any number in eight bytes. */
  float(value: number): this {
    this.#reserve(8);
    this.#view.setFloat64(this.length, value);
    this.length += 8;
    return this;
  }

  /** A number below 256 in one byte. */
  byte(value: number): this {
    this.#reserve(1);
    this.#bytes[this.length++] = value;
    return this;
  }

  /** Any number; integers from 0 take a byte for each seven bits. */
  number(value: number): this {
    this.#reserve(10);
    if (!Number.isSafeInteger(value) || value < 0 || Object.is(value, -0)) {
      this.#bytes.set(FLOAT_HEAD, this.length);
      this.length += 2;
      return this.float(value);
    }
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.length++] = (rest & 0x7f) | 0x80;
      rest = rest > 0x7fff_ffff ? Math.floor(rest / 128) : rest >>> 7;
    }
    this.#bytes[this.length++] = rest;
    return this;
  }

  /** A number as its distance below `base`, which is shorter if the two are close. */
  below(base: number, value: number): this {
    const isExact = base - (base - value) === value;
    return isExact ? this.number(base - value) : this.number(Number.NaN).float(value);
  }

  /** Bytes, without their length. */
  raw(bytes: Uint8Array, from = 0, count: Bytes = bytes.length): this {
    this.#reserve(count);
    copy(bytes, from, this.#bytes, this.length, count);
    this.length += count;
    return this;
  }

  #reserve(count: number): void {
    if (this.length + count <= this.#bytes.length) return;
    const bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.length + count));
    bytes.set(this.#bytes.subarray(0, this.length));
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

  below(base: number): number {
    const distance = this.number();
    return Number.isNaN(distance) ? this.float() : base - distance;
  }

  byte(): number {
    return this.#bytes[this.#at++] as number;
  }

  copyTo(target: Uint8Array, at: number, count: Bytes): void {
    assert(this.#at + count <= this.#toExclusive, "a record ends early");
    copy(this.#bytes, this.#at, target, at, count);
    this.#at += count;
  }
}

// Packed documents
//
// More than half of a new session's update is repetition: each entry `[key, hlc, …]` shares most of
// its key and clock with the one before. Packing leaves that out. Bytes that only look like an entry
// are replaced and restored in the same way, so unpacking returns any input unchanged.
//
//   document = [packed], { varint(entries dropped before this delta), packed }
//   packed   = varint(2 × length + 1), { literals, entry }, literals   or   varint(2 × length), bytes
//   literals = varint(count), bytes
//   entry    = suffixLength × 4 + isSameClock × 2 + isTriple, [varint(suffixLength)],
//              varint(prefixLength), suffix, [sharedClockBytes, rest of the clock]

/** Type tags in Yjs' encoding of plain values. */
const BYTES = 116;
const ARRAY = 117;
const TEXT = 119;
const TRUE = 120;
const FALSE = 121;
const FLOAT = 123;
const FLOAT32 = 124;
const INTEGER = 125;
const NULL = 126;

const CLOCK_BYTES = 8;
const KEY_BYTES_MAX = 127;
/** From this length on, a suffix has its length in a varint of its own. */
const LONG_SUFFIX = 63;
/** Tag, arity, tag, key length, tag and clock. */
const ENTRY_BYTES_MIN = 5 + CLOCK_BYTES;
/** Room for the next few deltas. */
const DELTA_ROOM_BYTES = 192;
const NO_BYTES = new Uint8Array(0);

const packWriter = new RecordWriter();

/** The document of a cold session: a base in format 2, if any, and the deltas since, in format 1. */
export class PackedDocument {
  length: Bytes = 0;
  deltaCount = 0;
  #hasBase = false;
  #bytes = NO_BYTES;
  /** The size of the last delta with its head if it is a small commit, and otherwise 0. */
  #tailLength: Bytes = 0;

  static of(base: Uint8Array): PackedDocument {
    const document = new PackedDocument();
    document.#bytes = packUpdate(packWriter.begin(), base).end().slice();
    document.#hasBase = true;
    document.length = document.#bytes.length;
    return document;
  }

  /** The length of `of(base)`, without allocating it. */
  static lengthOf(base: Uint8Array): Bytes {
    return packUpdate(packWriter.begin(), base).length;
  }

  static read(reader: RecordReader): PackedDocument {
    const length = reader.number();
    const head = reader.number();
    const document = new PackedDocument();
    document.length = length;
    document.deltaCount = head >>> 1;
    document.#hasBase = head % 2 === 1;
    document.#tailLength = reader.number();
    document.#bytes = new Uint8Array(length + DELTA_ROOM_BYTES);
    reader.copyTo(document.#bytes, 0, length);
    return document;
  }

  write(out: RecordWriter): void {
    out.number(this.length).number(2 * this.deltaCount + Number(this.#hasBase));
    out.number(this.#tailLength).raw(this.#bytes, 0, this.length);
  }

  /**
   * Adds a validated delta and returns the change in size. If it directly follows the last delta and
   * overwrites all of its entries, it takes that one's place.
   */
  append(delta: Uint8Array, followsDirectly: boolean): Bytes {
    const before = this.length;
    const isSmall = entryCountAt(delta, 0) > 0;
    const dropped = isSmall && followsDirectly ? this.#dropTailFor(delta) : 0;
    const out = packWriter.begin().number(dropped);
    // A small commit stays as it is, to be compared with the next one.
    if (isSmall) out.number(2 * delta.length);
    else packUpdate(out, delta);
    const added = out.length + (isSmall ? delta.length : 0);
    this.#resize(this.length + added);
    out.copyTo(this.#bytes, this.length);
    if (isSmall) this.#bytes.set(delta, this.length + out.length);
    this.length += added;
    this.deltaCount += 1;
    this.#tailLength = isSmall ? added : 0;
    return this.length - before;
  }

  /** Returns how many entries in a row are dropped before `delta`. */
  #dropTailFor(delta: Uint8Array): number {
    if (this.#tailLength === 0) return 0;
    const bytes = this.#bytes;
    const tailAt = this.length - this.#tailLength;
    const count = overwrittenCount(delta, bytes, afterVarint(bytes, afterVarint(bytes, tailAt)));
    if (count === 0) return 0;
    this.length = tailAt;
    this.deltaCount -= 1;
    return varintAt(bytes, tailAt) + count;
  }

  #resize(length: Bytes): void {
    const capacity = length + DELTA_ROOM_BYTES + (this.length >>> 3);
    if (length <= this.#bytes.length && this.#bytes.length <= 2 * capacity) return;
    const bytes = new Uint8Array(capacity);
    copy(this.#bytes, 0, bytes, 0, this.length);
    this.#bytes = bytes;
  }

  unpack(): { base: Uint8Array | undefined; deltas: Uint8Array[] } {
    const bytes = this.#bytes;
    const view = new DataView(bytes.buffer);
    const reader = new RecordReader({ bytes, view, fromInclusive: 0, toExclusive: this.length });
    const base = this.#hasBase ? unpackUpdate(reader) : undefined;
    const deltas: Uint8Array[] = [];
    for (let i = 0; i < this.deltaCount; i++) {
      const dropped = reader.number();
      const delta = unpackUpdate(reader);
      if (dropped > 0) deltas.push(updateOfDropped(dropped, delta));
      deltas.push(delta);
    }
    return { base, deltas };
  }
}

function packUpdate(out: RecordWriter, update: Uint8Array): RecordWriter {
  const { length } = update;
  const start = out.length;
  out.number(2 * length + 1);
  let literalsAt = 0;
  let lastKeyAt = 0;
  let lastKeyLength = 0;
  for (let at = 0; at <= length - ENTRY_BYTES_MIN;) {
    if (update[at] !== ARRAY || !isEntryAt(update, at)) {
      at += 1;
      continue;
    }
    const keyLength = update[at + 3] as number;
    const keyAt = at + 4;
    const clockAt = keyAt + keyLength + 1;
    const prefix = sharedLength(update, lastKeyAt, keyAt, Math.min(lastKeyLength, keyLength));
    const suffix = keyLength - prefix;
    const lastClockAt = literalsAt - CLOCK_BYTES;
    const shared = lastClockAt < 0 ? 0 : sharedLength(update, lastClockAt, clockAt, CLOCK_BYTES);
    const flags = (shared === CLOCK_BYTES ? 2 : 0) + (update[at + 1] === 3 ? 1 : 0);
    out.number(at - literalsAt).raw(update, literalsAt, at - literalsAt);
    out.byte(Math.min(suffix, LONG_SUFFIX) * 4 + flags);
    if (suffix >= LONG_SUFFIX) out.number(suffix);
    out.number(prefix).raw(update, keyAt + prefix, suffix);
    if (shared < CLOCK_BYTES) out.byte(shared).raw(update, clockAt + shared, CLOCK_BYTES - shared);
    lastKeyAt = keyAt;
    lastKeyLength = keyLength;
    literalsAt = clockAt + CLOCK_BYTES;
    // A value can be long, and has no entries in it.
    at = afterScalar(update, literalsAt) || literalsAt;
  }
  out.number(length - literalsAt).raw(update, literalsAt, length - literalsAt);
  if (out.length - start < length) return out;
  out.length = start;
  return out.number(2 * length).raw(update);
}

/** Whether the array at `at` begins with a short text and a float. */
function isEntryAt(bytes: Uint8Array, at: number): boolean {
  const arity = bytes[at + 1];
  const keyLength = bytes[at + 3] as number;
  const clockAt = at + 5 + keyLength;
  const hasKey =
    (arity === 2 || arity === 3) && bytes[at + 2] === TEXT && keyLength <= KEY_BYTES_MAX;
  return hasKey && clockAt + CLOCK_BYTES <= bytes.length && bytes[clockAt - 1] === FLOAT;
}

function sharedLength(bytes: Uint8Array, a: number, b: number, lengthMax: Bytes): Bytes {
  let length = 0;
  while (length < lengthMax && bytes[a + length] === bytes[b + length]) length += 1;
  return length;
}

function unpackUpdate(reader: RecordReader): Uint8Array {
  const head = reader.number();
  const out = new Uint8Array(Math.floor(head / 2));
  let at = 0;
  let lastKeyAt = 0;
  let lastClockAt = 0;
  for (;;) {
    const literalCount = head % 2 === 0 ? out.length : reader.number();
    reader.copyTo(out, at, literalCount);
    at += literalCount;
    if (at >= out.length) break;
    const first = reader.byte();
    const suffix = first >> 2 === LONG_SUFFIX ? reader.number() : first >> 2;
    const prefix = reader.number();
    out[at++] = ARRAY;
    out[at++] = 2 + (first & 1);
    out[at++] = TEXT;
    out[at++] = prefix + suffix;
    copy(out, lastKeyAt, out, at, prefix);
    reader.copyTo(out, at + prefix, suffix);
    lastKeyAt = at;
    at += prefix + suffix;
    out[at++] = FLOAT;
    const shared = (first & 2) > 0 ? CLOCK_BYTES : reader.byte();
    copy(out, lastClockAt, out, at, shared);
    reader.copyTo(out, at + shared, CLOCK_BYTES - shared);
    lastClockAt = at;
    at += CLOCK_BYTES;
  }
  assert(at === out.length, "unpacked more than was packed", at - out.length);
  return out;
}

// Overwritten deltas
//
// Most writes set the same attributes as the write before. An open document would drop the earlier
// entries (M2), and a packed one can tell the same from the bytes of two small commits:
//
//   commit = 1, 1, writer, clock, ENTRIES_ITEM, writer, clock - 1, count, entries, deletions

/** The info bytes of Yjs items that continue their writer's array. */
const ENTRIES_ITEM = 0x88;
const DROPPED_ITEM = 0x81;
const SMALL_COMMIT_ENTRIES_MAX = 8;
const SLASH = 0x2f;
const TILDE = 0x7e;
const clockView = new DataView(new ArrayBuffer(CLOCK_BYTES));

/** The offset of `count` if the update at `start` is a small commit, and otherwise 0. */
function entryCountAt(bytes: Uint8Array, start: number): number {
  if (bytes[start] !== 1 || bytes[start + 1] !== 1) return 0;
  const infoAt = afterVarint(bytes, afterVarint(bytes, start + 2));
  if (bytes[infoAt] !== ENTRIES_ITEM) return 0;
  const countAt = afterVarint(bytes, afterVarint(bytes, infoAt + 1));
  return (bytes[countAt] as number) <= SMALL_COMMIT_ENTRIES_MAX ? countAt : 0;
}

/** The number of entries in the commit at `start` if `next` overwrites each, and otherwise 0. */
function overwrittenCount(next: Uint8Array, last: Uint8Array, start: number): number {
  let nextAt = entryCountAt(next, 0);
  let lastAt = entryCountAt(last, start);
  const count = next[nextAt++] as number;
  if (count !== last[lastAt++] || varintAt(next, 2) !== varintAt(last, start + 2)) return 0;
  for (let left = count; ; left--) {
    if (next[nextAt] !== ARRAY || !isEntryAt(next, nextAt) || next[nextAt + 4] !== SLASH) return 0;
    const hasValue = next[nextAt + 1] === 3;
    for (const end = nextAt + 5 + (next[nextAt + 3] as number); nextAt < end; nextAt++) {
      // A tilde marks list elements and counters, where the later entry does not always win.
      if (next[nextAt] !== last[lastAt++] || next[nextAt] === TILDE) return 0;
    }
    if (!(hlcAt(next, nextAt) > hlcAt(last, lastAt))) return 0;
    if (left === 1) return count;
    nextAt += CLOCK_BYTES;
    lastAt += CLOCK_BYTES;
    if (!hasValue) continue;
    nextAt = afterScalar(next, nextAt);
    lastAt = afterScalar(last, lastAt);
    if (nextAt === 0 || lastAt === 0) return 0;
  }
}

/** The update that stands for `count` dropped entries right before `delta`. */
function updateOfDropped(count: number, delta: Uint8Array): Uint8Array {
  const writer = varintAt(delta, 2);
  const clock = varintAt(delta, afterVarint(delta, 2)) - count;
  const out = packWriter.begin().byte(1).byte(1).number(writer).number(clock).byte(DROPPED_ITEM);
  out.number(writer).number(clock - 1);
  return out.number(count).byte(0).end().slice();
}

/** NaN for an invalid clock. The document keeps such an entry without comparing it. */
function hlcAt(bytes: Uint8Array, at: number): number {
  for (let i = 0; i < CLOCK_BYTES; i++) clockView.setUint8(i, bytes[at + i] as number);
  const hlc = clockView.getFloat64(0);
  return isHlc(hlc) && hlc <= HLC_LIMIT ? hlc : Number.NaN;
}

/** Returns 0 if the value at `at` is not a scalar. */
function afterScalar(bytes: Uint8Array, at: number): number {
  const tag = bytes[at];
  if (tag === TEXT || tag === BYTES) return afterVarint(bytes, at + 1) + varintAt(bytes, at + 1);
  if (tag === INTEGER) return afterVarint(bytes, at + 1);
  if (tag === FLOAT || tag === FLOAT32) return at + (tag === FLOAT ? 9 : 5);
  return tag === TRUE || tag === FALSE || tag === NULL ? at + 1 : 0;
}

function afterVarint(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at] as number) >= 0x80) at += 1;
  return at + 1;
}

function varintAt(bytes: Uint8Array, start: number): number {
  let value = 0;
  for (let at = afterVarint(bytes, start) - 1; at >= start; at--) {
    value = value * 128 + ((bytes[at] as number) & 0x7f);
  }
  return value;
}

// Records by session id
//
// Each partition is a hash table of addresses with linear probing, so an audit can list one without
// walking the others. An entry costs its id and six bytes, where a Map of objects costs two hundred.

/** A slot contains an address plus one, or 0 if it is empty. */
interface Partition {
  slots: Uint32Array;
  count: number;
}

const LOAD_MAX = 0.8;
const GROWTH = 1.25;
const SLOTS_MIN = 8;
/** A record is overwritten in place if that wastes no more than this. */
const SPARE_BYTES_MAX = 256;
/** A record that grew is likely to grow again, so it gets this share as extra room. */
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

  /** Valid until the map next changes. It can be longer than the record that was set. */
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
      const oldBytes = this.#slab.roomOf(address) - SESSION_ID_LENGTH;
      const spareBytes = oldBytes - record.length;
      if (spareBytes >= 0 && spareBytes <= (record.length > 0 ? SPARE_BYTES_MAX : UNIT_BYTES - 1)) {
        const { bytes, fromInclusive } = this.#slab.viewOf(address);
        bytes.set(record, fromInclusive + SESSION_ID_LENGTH);
        return;
      }
      const hasGrown = spareBytes < 0 && oldBytes >= UNIT_BYTES;
      const roomBytes = hasGrown ? Math.min(SPARE_BYTES_MAX, record.length * ROOM_SHARE) : 0;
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

  /** Calls `visit` for each record of one partition. It must not change the map. */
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

  /** Empties a slot, and moves up the entries that probing would no longer reach. */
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

/** An empty record, which only lists its session. */
export const PLACEHOLDER: Uint8Array = NO_BYTES;

export function isPlaceholder({ fromInclusive, toExclusive }: RecordView): boolean {
  return toExclusive - fromInclusive < UNIT_BYTES;
}

/** The id under which a record is stored. */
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

/** Hashes all characters, because a peer's ids need not be random. */
function hashOf(session: SessionId): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < SESSION_ID_LENGTH; i++) {
    hash = Math.imul(hash ^ session.charCodeAt(i), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

// The slab
//
// Records lie one after another in segments, each behind a word with its size and a "dead" bit. When
// too much memory is dead, `free` compacts one segment. So an address or a view is valid only until
// the next `allocate` or `free`.

/** A segment and an offset in it, as one number below 2^32. */
type Address = number;

/** A record's bytes, valid until the slab next changes. */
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
/** Compaction starts at this share of dead bytes, so it moves five live bytes per dead one. */
const DEAD_SHARE_MAX = 1 / 6;

class Slab {
  readonly #moved: (from: Address, to: Address) => void;
  readonly #segments: (Segment | undefined)[] = [];
  readonly #vacant: number[] = [];
  /** Released segments, kept because the system has to zero new memory first. */
  readonly #spare: Segment[] = [];
  #open = -1;
  #totalBytes: Bytes = 0;
  #deadBytes: Bytes = 0;

  /** `moved` is called during `free` for each record that compaction moves. */
  constructor(moved: (from: Address, to: Address) => void) {
    this.#moved = moved;
  }

  /** All memory taken, live and dead. */
  get totalBytes(): Bytes {
    return this.#totalBytes;
  }

  /** The memory is not cleared. */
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
    else if (this.#deadBytes > SEGMENT_BYTES + this.#totalBytes * DEAD_SHARE_MAX) this.#compact();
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

  /** Moves the live records out of the segment with the most dead bytes. */
  #compact(): void {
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

// Tombstones

/** The destroyed sessions, which make a logout final (P3, M9). There can be millions. */
export class Tombstones {
  readonly #records = new RecordMap();
  readonly #writer = new RecordWriter();

  get count(): number {
    return this.#records.count;
  }

  countOf(partition: number): number {
    return this.#records.countOf(partition);
  }

  get(session: SessionId): Tombstone | undefined {
    const record = this.#records.get(session);
    return record && readTombstone(record);
  }

  /** Adds or joins a tombstone. Returns whether anything changed. */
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

  /** The tombstones of one partition that can go at `nowMs`. */
  forgettable(partition: number, nowMs: Millis, clockMarginMs: Millis): SessionId[] {
    const forgettable: SessionId[] = [];
    this.#records.visit(partition, (record) => {
      const forgottenAtMs = tombstoneForgottenAtMs(
        readTombstone(record).absoluteExpiresAtMs,
        clockMarginMs,
      );
      if (forgottenAtMs <= nowMs) forgettable.push(sessionOf(record));
    });
    return forgettable;
  }

  /** Calls `visit` for each tombstone of one partition. It must not change them. */
  visit(partition: number, visit: (session: SessionId, tombstone: Tombstone) => void): void {
    this.#records.visit(partition, (record) => visit(sessionOf(record), readTombstone(record)));
  }

  remove(session: SessionId): void {
    this.#records.remove(session);
  }
}

function readTombstone(record: RecordView): Tombstone {
  const reader = new RecordReader(record);
  return { absoluteExpiresAtMs: reader.float(), regeneratedAtMs: reader.number() };
}
