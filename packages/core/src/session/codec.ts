/**
 * The one place that converts a session to and from bytes.
 *
 *   entries ◀──▶ Yjs update ◀──▶ packed document ◀──▶ record
 *                for peers and   the same, without    the same with its envelope,
 *                the disk        repetition           for a session at rest
 *
 * A session is a Yjs document in which every writer appends to one root array, named after it. An
 * update therefore holds, per writer, consecutive items that contain either entries or the number
 * of entries that were dropped. Any other layout is rejected. The delete set is ignored, because
 * every node drops superseded entries by itself.
 *
 * The bytes are the ones that Yjs writes. Its own codec allocates buffers and views per update and
 * per value, which costs more than the rest of a write, so it only reads the columns of format 2,
 * small numbers and constants, and handles the kinds of value that this version never writes.
 */
import * as Y from "yjs";
import { assert } from "../errors.js";
import {
  type Bytes,
  type Hlc,
  HLC_ZERO,
  isHlc,
  isWriterId,
  type Millis,
  type WriterId,
} from "../ids.js";
import type { Envelope, Join, NamedField, VersionVector } from "../messages.js";
import type { Digest, FieldsDigest } from "./digests.js";
import { hasOwnUse, type Lifetimes, usedAtMs } from "./expiry.js";
import { hasLoneSurrogate } from "./keys.js";
import { NO_FIELDS } from "./named-fields.js";
import { EMPTY_VECTOR, joinVectors, versionOf } from "./version-vector.js";

/** Yjs format 1 carries single commits, and format 2 whole documents. */
export type UpdateFormat = 1 | 2;

/** An entry as it was written, and its index in its writer's array. */
export interface StoredEntry {
  readonly writer: WriterId;
  readonly index: number;
  readonly raw: unknown;
}

/** The part of one writer's array that an update covers. */
export interface WriterRange {
  readonly writer: WriterId;
  readonly fromInclusive: number;
  readonly toExclusive: number;
  /** The entries in the range that have not been dropped, in order. */
  readonly entries: readonly StoredEntry[];
}

/** The highest valid clock. It leaves room for later commits. */
export const HLC_LIMIT: Hlc = (Number.MAX_SAFE_INTEGER - 2 ** 20) as Hlc;

/** The clock of a stored entry, whether or not this version understands the rest of it. */
export function rawClock(raw: unknown): Hlc {
  const hlc: unknown = Array.isArray(raw) ? raw[1] : undefined;
  return isHlc(hlc) ? hlc : HLC_ZERO;
}

/** Every update that is read or written needs one, and few processes write (bench: scale). */
const rootNames = new Map<WriterId, string>();
const ROOT_NAMES_MAX = 1_024;

/** The name of a writer's root array. */
export function rootName(writer: WriterId): string {
  let name = rootNames.get(writer);
  if (name !== undefined) return name;
  if (rootNames.size === ROOT_NAMES_MAX) rootNames.clear();
  rootNames.set(writer, (name = writer.toString(36)));
  return name;
}

// The info byte of a Yjs item.
const CONTENT_DELETED = 1;
const CONTENT_ANY = 8;
const HAS_ORIGIN = 0x80;

// The first byte of a value, as in `writeAny` of lib0.
const BYTES = 116;
const ARRAY = 117;
const TEXT = 119;
const TRUE = 120;
const FALSE = 121;
const FLOAT64 = 123;
const FLOAT32 = 124;
const INTEGER = 125;
const NULL = 126;

// Node and browsers both have these, but core is compiled without the types of either.
declare const TextEncoder: new () => {
  encodeInto(text: string, into: Uint8Array): { read: number; written: number };
};
declare const TextDecoder: new (
  encoding: string,
  options: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const textEncoder = new TextEncoder();
const textDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** Up to this length, a loop over a text is faster than a call into native code. */
const SHORT_TEXT_MAX = 64;
/** Up to this length, V8 concatenates into a flat string. */
const FLAT_TEXT_MAX = 12;
const floatBytes = new Uint8Array(8);
const float = new DataView(floatBytes.buffer);

// Writing values

const BUFFER_BYTES_MIN: Bytes = 1_024;
/** A buffer that grew beyond this is released before its next use. */
const BUFFER_BYTES_MAX: Bytes = 4 * 1_024 * 1_024;

/** Up to this length a loop copies faster than `set`, which needs a view. */
const SHORT_COPY_BYTES = 48;
/** Announces a float in a record. No integer is written as these two bytes. */
const FLOAT_HEAD = [0x80, 0] as const;

function copy(from: Uint8Array, fromAt: number, to: Uint8Array, toAt: number, count: Bytes): void {
  if (count > SHORT_COPY_BYTES) to.set(from.subarray(fromAt, fromAt + count), toAt);
  else for (let i = 0; i < count; i++) to[toAt + i] = from[fromAt + i] as number;
}

const POOL_BYTES: Bytes = 16_384;
const POOLED_BYTES_MAX: Bytes = 2_048;

/**
 * Hands out parts of shared buffers, because allocating one costs more than filling it. A part keeps
 * its whole buffer in memory.
 */
export class BytePool {
  #buffer = new ArrayBuffer(POOL_BYTES);
  #usedBytes: Bytes = 0;

  take(length: Bytes): Uint8Array<ArrayBuffer> {
    if (length > POOLED_BYTES_MAX) return new Uint8Array(length);
    if (this.#usedBytes + length > POOL_BYTES) {
      this.#buffer = new ArrayBuffer(POOL_BYTES);
      this.#usedBytes = 0;
    }
    this.#usedBytes += length;
    return new Uint8Array(this.#buffer, this.#usedBytes - length, length);
  }
}

/** For bytes that are needed only within one input. */
export const briefPool: BytePool = new BytePool();

/** A reusable buffer that writes the encodings of lib0, and those of records. */
export class ByteWriter {
  bytes: Uint8Array<ArrayBuffer> = new Uint8Array(BUFFER_BYTES_MIN);
  length = 0;

  reset(): this {
    if (this.bytes.length > BUFFER_BYTES_MAX) this.bytes = new Uint8Array(BUFFER_BYTES_MIN);
    this.length = 0;
    return this;
  }

  /** What was written, valid until the next `reset`. */
  end(): Uint8Array<ArrayBuffer> {
    return this.bytes.subarray(0, this.length);
  }

  copy(): Uint8Array<ArrayBuffer> {
    return this.bytes.slice(0, this.length);
  }

  copyInto(pool: BytePool): Uint8Array<ArrayBuffer> {
    const bytes = pool.take(this.length);
    copy(this.bytes, 0, bytes, 0, this.length);
    return bytes;
  }

  byte(value: number): this {
    this.#reserve(1);
    this.bytes[this.length++] = value;
    return this;
  }

  uint(value: number): this {
    this.#reserve(8);
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 128)) this.bytes[this.length++] = rest | 0x80;
    this.bytes[this.length++] = rest;
    return this;
  }

  /** An integer below 2^32 in four bytes. */
  uint32(value: number): this {
    float.setUint32(0, value);
    return this.raw(floatBytes, 0, 4);
  }

  /** Any number in eight bytes. */
  float(value: number): this {
    float.setFloat64(0, value);
    return this.raw(floatBytes);
  }

  /** Any number in a record. Integers from 0 take a byte for each seven bits. */
  number(value: number): this {
    if (Number.isSafeInteger(value) && value >= 0 && !Object.is(value, -0)) return this.uint(value);
    return this.byte(FLOAT_HEAD[0]).byte(FLOAT_HEAD[1]).float(value);
  }

  /** A number as its distance below `base`, which is shorter if the two are close. */
  below(base: number, value: number): this {
    const isExact = base - (base - value) === value;
    return isExact ? this.number(base - value) : this.number(Number.NaN).float(value);
  }

  /** The sign is separate because zero can have either. */
  int(magnitude: number, isNegative: boolean): this {
    const rest = Math.floor(magnitude / 64);
    this.byte((rest > 0 ? 0x80 : 0) | (isNegative ? 0x40 : 0) | (magnitude & 0x3f));
    return rest > 0 ? this.uint(rest) : this;
  }

  text(text: string): this {
    if (text.length <= SHORT_TEXT_MAX && this.#ascii(text)) return this;
    // A lone surrogate becomes a replacement character, which takes one byte more.
    const exact = hasLoneSurrogate(text) ? encodedBytes(text) : utf8Bytes(text);
    this.uint(exact).#reserve(exact);
    this.length += textEncoder.encodeInto(text, this.bytes.subarray(this.length)).written;
    return this;
  }

  /** Writes a short text unless it has other characters than ASCII, and returns whether it did. */
  #ascii(text: string): boolean {
    const { length } = text;
    this.#reserve(1 + length);
    const { bytes, length: at } = this;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit >= 0x80) return false;
      bytes[at + 1 + i] = unit;
    }
    bytes[at] = length;
    this.length = at + 1 + length;
    return true;
  }

  value(value: unknown): this {
    if (typeof value === "string") return this.byte(TEXT).text(value);
    if (typeof value === "number") return this.#taggedNumber(value);
    if (typeof value === "boolean") return this.byte(value ? TRUE : FALSE);
    if (value === null) return this.byte(NULL);
    if (Array.isArray(value)) {
      this.byte(ARRAY).uint(value.length);
      for (const part of value) this.value(part);
      return this;
    }
    if (value instanceof Uint8Array) return this.byte(BYTES).uint(value.length).raw(value);
    const encoder = new Y.UpdateEncoderV1();
    encoder.writeAny(value);
    return this.raw(encoder.toUint8Array());
  }

  /** Appends the length and the content of another buffer. */
  column({ bytes, length }: ByteWriter): this {
    return this.uint(length).raw(bytes, 0, length);
  }

  #taggedNumber(value: number): this {
    if (Number.isInteger(value) && Math.abs(value) <= 0x7fff_ffff) {
      return this.byte(INTEGER).int(Math.abs(value), value < 0 || Object.is(value, -0));
    }
    if (Math.fround(value) !== value) return this.byte(FLOAT64).float(value);
    float.setFloat32(0, value);
    return this.byte(FLOAT32).raw(floatBytes, 0, 4);
  }

  /** Bytes, without their length. */
  raw(bytes: Uint8Array, from = 0, count: Bytes = bytes.length): this {
    this.#reserve(count);
    copy(bytes, from, this.bytes, this.length, count);
    this.length += count;
    return this;
  }

  #reserve(count: number): void {
    if (this.length + count <= this.bytes.length) return;
    const bytes = new Uint8Array(2 * (this.length + count));
    bytes.set(this.bytes);
    this.bytes = bytes;
  }
}

const output = new ByteWriter();
const measuringBuffer = new Uint8Array(65_536);

/** The length of `text` in UTF-8. A lone surrogate counts as two bytes. */
export function utf8Bytes(text: string): Bytes {
  if (text.length > SHORT_TEXT_MAX && !hasLoneSurrogate(text)) return encodedBytes(text);
  let size = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) size += unit >= 0x800 && (unit < 0xd800 || unit > 0xdfff) ? 2 : 1;
  }
  return size;
}

/** A write measures its text three times: for the limit, for the update and for the new view. */
const lastMeasured = { text: "", size: 0 };

function encodedBytes(text: string): Bytes {
  if (text === lastMeasured.text) return lastMeasured.size;
  let size = 0;
  for (let at = 0; at < text.length;) {
    const { read, written } = textEncoder.encodeInto(text.slice(at), measuringBuffer);
    at += read;
    size += written;
  }
  lastMeasured.text = text;
  lastMeasured.size = size;
  return size;
}

/** Encodes non-negative integers with seven bits per byte. */
export function encodeUints(numbers: readonly number[]): Uint8Array {
  const out = output.reset();
  for (const number of numbers) out.uint(number);
  return out.copy();
}

// Writing a commit

/** The entries of one commit. The first has `index` in its writer's array. */
export interface Appended {
  readonly writer: WriterId;
  readonly index: number;
  readonly entries: readonly unknown[];
}

/** Encodes a commit in format 1. The result may share memory, so copy it to keep it for long. */
export function encodeAppended({ writer, index, entries }: Appended): Uint8Array {
  // One writer with one item.
  const out = output.reset().uint(1).uint(1).uint(writer).uint(index);
  if (index === 0) {
    out.byte(CONTENT_ANY).uint(1).text(rootName(writer));
  } else {
    out.byte(CONTENT_ANY | HAS_ORIGIN);
    out.uint(writer).uint(index - 1);
  }
  out.uint(entries.length);
  for (const entry of entries) out.value(entry);
  // An empty delete set.
  return out.uint(0).copyInto(commitPool);
}

/** The change log keeps these until the peers have them, so nothing else shares their buffers. */
const commitPool = new BytePool();

// Writing a whole document

/** Encodes a document in format 2. Indexes below `stateVector` that have no entry were dropped. */
export function encodeDocument(
  entries: readonly StoredEntry[],
  stateVector: VersionVector,
): Uint8Array {
  return encodeRanges(rangesOf(entries, stateVector));
}

/**
 * The document of a session that has only its first commit, which was validated; undefined for any
 * other update. The entries are the same bytes in both formats, so none is decoded (bench: scale).
 */
function documentOfFirstCommit(commit: Uint8Array): Uint8Array | undefined {
  const indexAt = afterVarint(commit, 2);
  const isOneItem = commit[0] === 1 && commit[1] === 1;
  if (!isOneItem || commit[indexAt] !== 0 || commit[indexAt + 1] !== CONTENT_ANY) return undefined;
  const nameAt = afterVarint(commit, indexAt + 2);
  const countAt = afterVarint(commit, nameAt) + varintAt(commit, nameAt);
  const entriesAt = afterVarint(commit, countAt);
  const length = varintAt(commit, countAt);
  const writer = varintAt(commit, 2) as WriterId;
  const out = output.reset();
  const range = { writer, fromInclusive: 0, toExclusive: length, entries: [] };
  writeColumns(out, [range], [[{ index: 0, isKept: true, length }]]);
  // One writer with one item, from index 0 on.
  out.uint(1).uint(1).uint(0);
  return out.raw(commit, entriesAt, commit.length - entriesAt).copyInto(briefPool);
}

/** One of several updates that make up a document. */
export interface DocumentPart {
  readonly update: Uint8Array;
  /** The writers whose arrays end in this part. */
  readonly whole: readonly WriterId[];
}

/** Encodes a document as updates of about `bytesMax` each, to be applied in order. */
export function encodeParts(
  all: readonly StoredEntry[],
  stateVector: VersionVector,
  bytesMax: Bytes,
): DocumentPart[] {
  const parts: DocumentPart[] = [];
  let ranges: WriterRange[] = [];
  let whole: WriterId[] = [];
  let bytes = 0;
  const endPart = (): void => {
    if (ranges.length > 0) parts.push({ update: encodeRanges(ranges), whole });
    [ranges, whole, bytes] = [[], [], 0];
  };
  for (const range of rangesOf(all, stateVector)) {
    const { writer, toExclusive } = range;
    let fromInclusive = 0;
    let entries: StoredEntry[] = [];
    for (const entry of range.entries) {
      const entryBytes = bytesMaxOf(entry.raw);
      if (bytes > 0 && bytes + entryBytes > bytesMax) {
        const isBegun = entry.index > fromInclusive;
        if (isBegun) ranges.push({ writer, fromInclusive, toExclusive: entry.index, entries });
        endPart();
        [fromInclusive, entries] = [entry.index, []];
      }
      entries.push(entry);
      bytes += entryBytes;
    }
    ranges.push({ writer, fromInclusive, toExclusive, entries });
    whole.push(writer);
  }
  endPart();
  return parts;
}

/** An upper bound on the encoded size of a value. */
function bytesMaxOf(raw: unknown): Bytes {
  if (typeof raw === "string") return 5 + raw.length * 3;
  if (raw instanceof Uint8Array) return 5 + raw.length;
  if (typeof raw !== "object" || raw === null) return 9;
  let bytes = 5;
  for (const [name, value] of Object.entries(raw)) bytes += name.length * 3 + bytesMaxOf(value);
  return bytes;
}

function rangesOf(entries: readonly StoredEntry[], stateVector: VersionVector): WriterRange[] {
  const sorted = entries.toSorted((a, b) => a.writer - b.writer || a.index - b.index);
  const ranges: WriterRange[] = [];
  let at = 0;
  for (let i = 0; i < stateVector.length; i += 2) {
    const writer = stateVector[i] as WriterId;
    const from = at;
    while (sorted[at]?.writer === writer) at += 1;
    const toExclusive = stateVector[i + 1] as number;
    ranges.push({ writer, fromInclusive: 0, toExclusive, entries: sorted.slice(from, at) });
  }
  return ranges;
}

/** A Yjs item: consecutive entries that are all kept or all dropped. */
interface Item {
  readonly index: number;
  readonly isKept: boolean;
  length: number;
}

function itemsOf({ fromInclusive, toExclusive, entries }: WriterRange): Item[] {
  const items: Item[] = [];
  let next = fromInclusive;
  let kept: Item | undefined;
  for (const { index } of entries) {
    if (index > next) items.push({ index: next, isKept: false, length: index - next });
    if (index > next || !kept) items.push((kept = { index, isKept: true, length: 0 }));
    kept.length += 1;
    next = index + 1;
  }
  if (toExclusive > next) items.push({ index: next, isKept: false, length: toExclusive - next });
  return items;
}

const columnOutput = new ByteWriter();

/** Format 2 has one run-length coded column for each field of the items, and then the values. */
function encodeRanges(ranges: readonly WriterRange[]): Uint8Array {
  const items = ranges.map(itemsOf);
  const out = output.reset();
  writeColumns(out, ranges, items);
  out.uint(ranges.length);
  ranges.forEach(({ fromInclusive, entries }, i) => {
    out.uint((items[i] as Item[]).length).uint(fromInclusive);
    for (const entry of entries) out.value(entry.raw);
  });
  // The delete set is empty, since the items already say what was dropped.
  out.uint(0);
  return out.copy();
}

function writeColumns(out: ByteWriter, ranges: readonly WriterRange[], items: Item[][]): void {
  const clients: number[] = [];
  const originSteps: number[] = [];
  const infos: number[] = [];
  const names: string[] = [];
  const lengths: number[] = [];
  let origin = 0;
  ranges.forEach(({ writer }, i) => {
    clients.push(writer);
    for (const { index, isKept, length } of items[i] as Item[]) {
      infos.push((isKept ? CONTENT_ANY : CONTENT_DELETED) | (index > 0 ? HAS_ORIGIN : 0));
      lengths.push(length);
      if (index === 0) {
        names.push(rootName(writer));
      } else {
        clients.push(writer);
        originSteps.push(index - 1 - origin);
        origin = index - 1;
      }
    }
  });
  const nameLengths = names.map((name) => name.length);
  const parentInfos = names.map(() => 1);
  out.uint(0); // feature flags
  out.uint(0); // key clocks
  out.column(writeRuns(columnOutput.reset(), clients, "uint"));
  out.column(writeRuns(columnOutput.reset(), originSteps, "step"));
  out.uint(0); // right origins
  out.column(writeRuns(columnOutput.reset(), infos, "byte"));
  out.column(writeRuns(columnOutput.reset().text(names.join("")), nameLengths, "uint"));
  out.column(writeRuns(columnOutput.reset(), parentInfos, "byte"));
  out.uint(0); // type references
  out.column(writeRuns(columnOutput.reset(), lengths, "uint"));
}

/** The codings of lib0's `UintOptRleEncoder`, `IntDiffOptRleEncoder` and `RleEncoder`. */
function writeRuns(
  out: ByteWriter,
  values: readonly number[],
  coding: "uint" | "step" | "byte",
): ByteWriter {
  for (let at = 0; at < values.length;) {
    const value = values[at] as number;
    let count = 1;
    while (++at < values.length && values[at] === value) count += 1;
    if (coding === "byte") {
      out.byte(value);
      if (at < values.length) out.uint(count - 1);
      continue;
    }
    if (coding === "uint") out.int(value, count > 1);
    else out.int(Math.abs(value * 2 + (count > 1 ? 1 : 0)), value < 0);
    if (count > 1) out.uint(count - 2);
  }
  return out;
}

// Reading an update

/**
 * Reads an untrusted update. Returns undefined if it is malformed, has another layout, or contains
 * a clock above `hlcMax`. Never throws, and takes time in proportion to the update's length.
 */
export function parseUpdate(
  update: Uint8Array,
  format: UpdateFormat,
  hlcMax: Hlc = HLC_LIMIT,
): readonly WriterRange[] | undefined {
  return new UpdateReader(update, hlcMax, false).read(format);
}

/** An update that was validated without building its entries. */
export interface InspectedUpdate {
  readonly ranges: readonly Omit<WriterRange, "entries">[];
  /** The update without its delete set. This is the input itself if that had none. */
  readonly bytes: Uint8Array;
}

/** Accepts the same updates as `parseUpdate`, for a session that only stores the bytes. */
export function inspectUpdate(
  update: Uint8Array,
  format: UpdateFormat,
  hlcMax: Hlc = HLC_LIMIT,
): InspectedUpdate | undefined {
  const reader = new UpdateReader(update, hlcMax, true);
  const ranges = reader.read(format);
  if (!ranges) return undefined;
  const { deleteSetAt } = reader;
  if (deleteSetAt === update.length - 1) return { ranges, bytes: update };
  const bytes = new Uint8Array(deleteSetAt + 1);
  bytes.set(update.subarray(0, deleteSetAt));
  return { ranges, bytes };
}

/** The inverse of `encodeUints`. Returns undefined if the bytes are malformed. */
export function parseUints(bytes: Uint8Array): number[] | undefined {
  return new UpdateReader(bytes, HLC_LIMIT, false).readUints();
}

/** Arrays nested deeper are malformed. The deepest value that can be shown has 131 levels. */
const NESTING_MAX = 1_000;

function check(isValid: boolean): asserts isValid {
  if (!isValid) throw new RangeError("malformed update");
}

class UpdateReader {
  /** With these two names, the reader is also the cursor of a Yjs decoder. */
  readonly arr: Uint8Array<ArrayBuffer>;
  pos = 0;
  deleteSetAt = 0;
  readonly #hlcMax: Hlc;
  /** Whether entries are only validated. */
  readonly #isScan: boolean;
  /** Format 2 has the fields of items in columns. Format 1 has them in line. */
  #columns: Y.UpdateDecoderV2 | undefined;
  /** Run-length coding lets a few bytes claim many items, so their number is bounded. */
  #itemsLeft: number;

  constructor(update: Uint8Array, hlcMax: Hlc, isScan: boolean) {
    this.arr = update as Uint8Array<ArrayBuffer>;
    this.#hlcMax = hlcMax;
    this.#isScan = isScan;
    this.#itemsLeft = 2 * update.length + 16;
  }

  read(format: UpdateFormat): WriterRange[] | undefined {
    try {
      if (format === 2) this.#columns = new Y.UpdateDecoderV2(this);
      const ranges: WriterRange[] = [];
      for (let count = this.#uint(); count > 0; count--) ranges.push(this.#range());
      check(
        ranges.length < 2 || new Set(ranges.map(({ writer }) => writer)).size === ranges.length,
      );
      this.#skipDeleteSet();
      check(this.pos === this.arr.length);
      return ranges;
    } catch {
      return undefined;
    }
  }

  readUints(): number[] | undefined {
    try {
      const numbers: number[] = [];
      while (this.pos < this.arr.length) numbers.push(this.#uint());
      return numbers;
    } catch {
      return undefined;
    }
  }

  #range(): WriterRange {
    const columns = this.#columns;
    const itemCount = this.#uint();
    const writer: unknown = columns ? columns.readClient() : this.#uint();
    const fromInclusive = this.#uint();
    this.#itemsLeft -= itemCount;
    check(isWriterId(writer) && itemCount > 0 && this.#itemsLeft >= 0);
    const entries: StoredEntry[] = [];
    let index = fromInclusive;
    for (let item = 0; item < itemCount; item++) {
      const content = this.#itemHead(writer, index);
      const end = index + (columns ? columns.readLen() : this.#uint());
      check(Number.isSafeInteger(end) && end > index);
      if (content === CONTENT_DELETED) index = end;
      else check(content === CONTENT_ANY);
      for (; index < end; index++) {
        if (this.#isScan) {
          check(this.#skipEntry() <= this.#hlcMax);
        } else {
          const raw = this.#value(0);
          check(rawClock(raw) <= this.#hlcMax);
          entries.push({ writer, index, raw });
        }
      }
    }
    return { writer, fromInclusive, toExclusive: index, entries };
  }

  /** Checks that an item starts or continues its writer's array. Returns its kind of content. */
  #itemHead(writer: WriterId, index: number): number {
    const columns = this.#columns;
    const info = columns ? columns.readInfo() : this.#byte();
    if (index === 0) {
      check(columns ? columns.readParentInfo() : this.#uint() === 1);
      check((columns ? columns.readString() : this.#text()) === rootName(writer));
      return info;
    }
    const origin = columns ? columns.readLeftID() : { client: this.#uint(), clock: this.#uint() };
    check(origin.client === writer && origin.clock === index - 1);
    return info ^ HAS_ORIGIN;
  }

  #skipDeleteSet(): void {
    this.deleteSetAt = this.pos;
    for (let writers = this.#uint(); writers > 0; writers--) {
      this.#uint();
      for (let numbers = 2 * this.#uint(); numbers > 0; numbers--) this.#uint();
    }
  }

  /** Reads a value that shares no memory with the update. */
  #value(depth: number): unknown {
    switch (this.#byte()) {
      case TEXT:
        return this.#text();
      case BYTES:
        return new Uint8Array(this.arr.subarray(this.#skip(this.#uint()), this.pos));
      case INTEGER: {
        // Up to 63, as in the tag of every object and list, it is the next byte.
        const byte = this.#byte();
        if (byte < 0x40) return byte;
        this.pos -= 2;
        return new Y.UpdateDecoderV1(this).readAny();
      }
      case FLOAT64:
        copy(this.arr, this.#skip(8), floatBytes, 0, 8);
        return float.getFloat64(0);
      case ARRAY: {
        const length = this.#uint();
        check(depth < NESTING_MAX);
        const inner = depth + 1;
        // Most arrays are entries. A literal, unlike a pushed array, has no spare capacity.
        if (length === 3) return [this.#value(inner), this.#value(inner), this.#value(inner)];
        if (length === 1) return [this.#value(inner)];
        const parts: unknown[] = [];
        for (let i = 0; i < length; i++) parts.push(this.#value(inner));
        return parts.slice();
      }
      default:
        this.pos -= 1;
        return detached(new Y.UpdateDecoderV1(this).readAny());
    }
  }

  /** Skips an entry and returns its `rawClock`. */
  #skipEntry(): Hlc {
    if (this.arr[this.pos] !== ARRAY) return rawClock(this.#value(0));
    this.pos += 1;
    let hlc: unknown;
    for (let i = 0, length = this.#uint(); i < length; i++) {
      if (i === 1) hlc = this.#value(1);
      else this.#skipValue(1);
    }
    return isHlc(hlc) ? hlc : HLC_ZERO;
  }

  #skipValue(depth: number): void {
    const start = this.pos;
    const tag = this.#byte();
    if (tag === ARRAY) {
      check(depth < NESTING_MAX);
      for (let length = this.#uint(); length > 0; length--) this.#skipValue(depth + 1);
      return;
    }
    if (tag === TEXT || tag === BYTES) {
      const from = this.#skip(this.#uint());
      if (tag === BYTES || this.#isAsciiSince(from, 4 * SHORT_TEXT_MAX)) return;
    }
    this.pos = start;
    this.#value(depth);
  }

  #text(): string {
    const from = this.#skip(this.#uint());
    if (!this.#isAsciiSince(from, FLAT_TEXT_MAX)) {
      return textDecoder.decode(this.arr.subarray(from, this.pos));
    }
    let text = "";
    for (let i = from; i < this.pos; i++) text += String.fromCharCode(this.arr[i] as number);
    return text;
  }

  /** Whether the bytes just skipped are at most `lengthMax` ASCII characters. */
  #isAsciiSince(from: number, lengthMax: number): boolean {
    const { arr, pos } = this;
    if (pos - from > lengthMax) return false;
    for (let i = from; i < pos; i++) if ((arr[i] as number) >= 0x80) return false;
    return true;
  }

  #uint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * factor;
      check(value <= Number.MAX_SAFE_INTEGER);
      if (byte < 0x80) return value;
    }
  }

  #byte(): number {
    return this.arr[this.#skip(1)] as number;
  }

  /** Moves past `count` bytes and returns where they start. */
  #skip(count: number): number {
    const from = this.pos;
    check(count <= this.arr.length - from);
    this.pos = from + count;
    return from;
  }
}

/** Copies a value from a Yjs decoder, whose byte arrays are views of the update. */
function detached(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(detached);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, detached(part)]));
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

const CLOCK_BYTES = 8;
const KEY_BYTES_MAX = 127;
/** From this length on, a suffix has its length in a varint of its own. */
const LONG_SUFFIX = 63;
/** Tag, arity, tag, key length, tag and clock. */
const ENTRY_BYTES_MIN = 5 + CLOCK_BYTES;
/** Room for the next few deltas. */
const DELTA_ROOM_BYTES = 192;
const NO_BYTES = new Uint8Array(0);

const packWriter = new ByteWriter();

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
    document.#bytes = packUpdate(packWriter.reset(), base).copyInto(briefPool);
    document.#hasBase = true;
    document.length = document.#bytes.length;
    return document;
  }

  /** The length of `of(base)`, without allocating it. */
  static lengthOf(base: Uint8Array): Bytes {
    return packUpdate(packWriter.reset(), base).length;
  }

  static read(reader: RecordReader): PackedDocument {
    const length = reader.number();
    const head = reader.number();
    const document = new PackedDocument();
    document.length = length;
    document.deltaCount = head >>> 1;
    document.#hasBase = head % 2 === 1;
    document.#tailLength = reader.number();
    document.#bytes = briefPool.take(length + DELTA_ROOM_BYTES);
    reader.copyTo(document.#bytes, 0, length);
    return document;
  }

  /** Call this to keep the document for long. Until then it may share a larger buffer. */
  unshare(): void {
    if (this.#bytes.buffer.byteLength > this.#bytes.length) this.#bytes = this.#bytes.slice();
  }

  write(out: ByteWriter): void {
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
    const out = packWriter.reset().number(dropped);
    // A small commit stays as it is, to be compared with the next one.
    if (isSmall) out.number(2 * delta.length);
    else packUpdate(out, delta);
    const added = out.length + (isSmall ? delta.length : 0);
    this.#resize(this.length + added);
    copy(out.bytes, 0, this.#bytes, this.length, out.length);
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

  /** The document in format 2, if that takes no merging. */
  toUpdate(): Uint8Array | undefined {
    if (this.deltaCount + Number(this.#hasBase) !== 1) return undefined;
    const { base, deltas } = this.unpack();
    return base ?? documentOfFirstCommit(deltas[0] as Uint8Array);
  }

  unpack(): { base: Uint8Array | undefined; deltas: Uint8Array[] } {
    const bytes = this.#bytes;
    const view = new DataView(bytes.buffer, bytes.byteOffset);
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

function packUpdate(out: ByteWriter, update: Uint8Array): ByteWriter {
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
  return hasKey && clockAt + CLOCK_BYTES <= bytes.length && bytes[clockAt - 1] === FLOAT64;
}

function sharedLength(bytes: Uint8Array, a: number, b: number, lengthMax: Bytes): Bytes {
  let length = 0;
  while (length < lengthMax && bytes[a + length] === bytes[b + length]) length += 1;
  return length;
}

function unpackUpdate(reader: RecordReader): Uint8Array {
  const head = reader.number();
  const out = briefPool.take(Math.floor(head / 2));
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
    out[at++] = FLOAT64;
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
//   commit = 1, 1, writer, index, ENTRIES_ITEM, writer, index - 1, count, entries, deletions

/** The info bytes of Yjs items that continue their writer's array. */
const ENTRIES_ITEM = CONTENT_ANY | HAS_ORIGIN;
const DROPPED_ITEM = CONTENT_DELETED | HAS_ORIGIN;
const SMALL_COMMIT_ENTRIES_MAX = 8;
const SLASH = 0x2f;
const TILDE = 0x7e;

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
  const index = varintAt(delta, afterVarint(delta, 2)) - count;
  const out = packWriter.reset().byte(1).byte(1).number(writer).number(index).byte(DROPPED_ITEM);
  out.number(writer).number(index - 1);
  return out.number(count).byte(0).copy();
}

/** NaN for an invalid clock. The document keeps such an entry without comparing it. */
function hlcAt(bytes: Uint8Array, at: number): number {
  for (let i = 0; i < CLOCK_BYTES; i++) float.setUint8(i, bytes[at + i] as number);
  const hlc = float.getFloat64(0);
  return isHlc(hlc) && hlc <= HLC_LIMIT ? hlc : Number.NaN;
}

/** Returns 0 if the value at `at` is not a scalar. */
function afterScalar(bytes: Uint8Array, at: number): number {
  const tag = bytes[at];
  if (tag === TEXT || tag === BYTES) return afterVarint(bytes, at + 1) + varintAt(bytes, at + 1);
  if (tag === INTEGER) return afterVarint(bytes, at + 1);
  if (tag === FLOAT64 || tag === FLOAT32) return at + (tag === FLOAT64 ? 9 : 5);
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

// Records
//
// A record is a cold session in the memory of records.ts. It never leaves the process,
// so its layout is free to change.

/** A record's bytes, valid until its map next changes. */
export interface RecordView {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView;
  readonly fromInclusive: number;
  readonly toExclusive: number;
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

  skip(count: Bytes): this {
    this.#at += count;
    return this;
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

/** The properties of a session that its record keeps. */
type RecordContent = { -readonly [Name in keyof Envelope]: Envelope[Name] } & {
  stateVector: VersionVector;
  documentHlcMax: Hlc;
  changedAtMs: Millis;
  heardAtMs: Millis;
  firstSeq: number;
  pushedSeq: number;
  packed: PackedDocument | undefined;
  measuredBytes: Bytes;
  addedBytes: Bytes;
  fieldsDigest: RecordedFields | undefined;
};

const recordWriter = new ByteWriter();

/** A record, valid until the next call. Undefined if it would not return a field unchanged. */
export function packSession(
  session: Readonly<RecordContent>,
  digest: Digest,
  fields: RecordedFields,
): Uint8Array | undefined {
  const { idleStamp, revisions, stateVector } = session;
  const fieldBytes = fields.bytes ?? encodeFields(session.named);
  if (!fieldBytes) return undefined;

  const out = recordWriter.reset().uint32(digest.a).uint32(digest.b).float(session.changedAtMs);
  out.float(session.absoluteExpiresAtMs).float(usedAtMs(session)).float(session.idleMs);
  out.below(session.absoluteExpiresAtMs, session.createdAtMs);
  const writers = joinVectors(revisions, stateVector);
  let idleWriterNumber = 0;
  out.number(writers.length / 2);
  for (let i = 0; i < writers.length; i += 2) {
    const writer = writers[i] as WriterId;
    if (writer === idleStamp.writer) idleWriterNumber = i / 2 + 1;
    out.float(writer).number(versionOf(revisions, writer)).number(versionOf(stateVector, writer));
  }
  out.float(idleStamp.hlc).number(idleWriterNumber);
  if (idleWriterNumber === 0) out.number(idleStamp.writer);
  out.number(fieldBytes.length);
  if (fieldBytes.length > 0) out.uint32(fields.a).uint32(fields.b).raw(fieldBytes);
  if (hasOwnUse(session.named)) out.float(session.touchedAtMs);
  out.number(session.documentHlcMax - idleStamp.hlc).number(session.heardAtMs);
  out.number(session.pushedSeq).below(session.pushedSeq, session.firstSeq);
  out.number(session.measuredBytes).number(session.addedBytes);
  (session.packed ?? new PackedDocument()).write(out);
  return out.end();
}

/** Fills `session` from a record, with which it then shares no memory. */
export function unpackSession(record: RecordView, session: RecordContent): void {
  // `digestIn` reads the first eight bytes.
  const reader = new RecordReader(record).skip(AT.changedAt);
  session.changedAtMs = reader.float();
  session.absoluteExpiresAtMs = reader.float();
  const lastUseMs = reader.float();
  session.idleMs = reader.float();
  session.createdAtMs = reader.below(session.absoluteExpiresAtMs);
  const writers: WriterId[] = [];
  session.revisions = session.stateVector = EMPTY_VECTOR;
  for (let left = reader.number(); left > 0; left--) {
    const writer = reader.float() as WriterId;
    writers.push(writer);
    session.revisions = appended(session.revisions, writer, reader.number());
    session.stateVector = appended(session.stateVector, writer, reader.number());
  }
  const hlc = reader.float() as Hlc;
  const idleWriterNumber = reader.number();
  const writer = idleWriterNumber === 0 ? reader.number() : writers[idleWriterNumber - 1];
  session.idleStamp = { hlc, writer: writer as WriterId };
  session.fieldsDigest = readFields(reader);
  session.named = session.fieldsDigest?.of ?? NO_FIELDS;
  session.touchedAtMs = hasOwnUse(session.named) ? reader.float() : lastUseMs;
  session.documentHlcMax = (hlc + reader.number()) as Hlc;
  session.heardAtMs = reader.number();
  session.pushedSeq = reader.number();
  session.firstSeq = reader.below(session.pushedSeq);
  session.measuredBytes = reader.number();
  session.addedBytes = reader.number();
  session.packed = PackedDocument.read(reader);
}

/** Audits and the search for expired sessions read these offsets without unpacking the record. */
const AT = { a: 0, b: 4, changedAt: 8, absoluteExpiresAt: 16, usedAt: 24, idle: 32 } as const;

/** The digest in a record. */
export function digestIn({ view, fromInclusive }: RecordView): Digest {
  return { a: view.getUint32(fromInclusive + AT.a), b: view.getUint32(fromInclusive + AT.b) };
}

/** When the session in a record last changed. */
export function changedAtIn({ view, fromInclusive }: RecordView): Millis {
  return view.getFloat64(fromInclusive + AT.changedAt);
}

/** The lifetimes in a record. */
export function lifetimesIn({ view, fromInclusive }: RecordView): Lifetimes {
  return {
    absoluteExpiresAtMs: view.getFloat64(fromInclusive + AT.absoluteExpiresAt),
    touchedAtMs: view.getFloat64(fromInclusive + AT.usedAt),
    idleMs: view.getFloat64(fromInclusive + AT.idle),
  };
}

/** Extends a vector under construction. A literal has no spare capacity, unlike a grown array. */
function appended(vector: VersionVector, writer: WriterId, count: number): VersionVector {
  if (count === 0) return vector;
  if (vector.length === 0) return [writer, count];
  (vector as number[]).push(writer, count);
  return vector;
}

/** Named fields with their digest, and with their bytes if they came from a record. */
export interface RecordedFields extends FieldsDigest {
  readonly bytes?: Uint8Array;
}

const JOINS: readonly Join[] = ["max", "min", "or", "last"];

/** Named fields as one flat array in Yjs' encoding, or undefined if that would alter a value. */
function encodeFields(fields: Envelope["named"]): Uint8Array | undefined {
  if (fields.size === 0) return NO_BYTES;
  const flat: unknown[] = [];
  for (const [name, { join, value, stamp }] of fields) {
    if (!isPlain(value)) return undefined;
    flat.push(name, JOINS.indexOf(join), value, stamp.hlc, stamp.writer);
  }
  const encoder = new Y.UpdateEncoderV1();
  encoder.writeAny(flat);
  return encoder.toUint8Array();
}

function readFields(reader: RecordReader): RecordedFields | undefined {
  const length = reader.number();
  if (length === 0) return undefined;
  const a = reader.uint32() | 0;
  const b = reader.uint32() | 0;
  const bytes = new Uint8Array(length);
  reader.copyTo(bytes, 0, length);
  const flat = new Y.UpdateDecoderV1({ arr: bytes, pos: 0 }).readAny() as unknown[];
  const fields = new Map<string, NamedField>();
  for (let i = 0; i < flat.length; i += 5) {
    fields.set(flat[i] as string, {
      join: JOINS[flat[i + 1] as number] as Join,
      value: flat[i + 2],
      stamp: { hlc: flat[i + 3] as Hlc, writer: flat[i + 4] as WriterId },
    });
  }
  return { of: fields, a, b, bytes };
}

function isPlain(value: unknown): boolean {
  if (value === null || typeof value === "boolean") return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value === "string") return !hasLoneSurrogate(value);
  if (Array.isArray(value)) return value.every(isPlain);
  if (typeof value !== "object") return false;
  if (value instanceof Uint8Array) return value.constructor === Uint8Array;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  return Object.entries(value).every(([key, inner]) => !hasLoneSurrogate(key) && isPlain(inner));
}
