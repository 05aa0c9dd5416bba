/**
 * One session held here: its envelope, and its document either hot (its entries as objects) or cold
 * (packed bytes, and deltas that came since).
 */
import * as Y from "yjs";
import { assert } from "../assert.js";
import { HLC_ZERO, type Hlc, type Stamp } from "../hlc.js";
import type { Bytes, Millis, SessionId, WriterId } from "../ids.js";
import type {
  Commit,
  DeltaItem,
  Envelope,
  StateItem,
  VersionVector,
  Join,
  UnknownField,
} from "../session-state.js";
import { type Merge, type Operation, SessionDocument } from "./document.js";
import {
  envelopeHlcMax,
  replaced,
  withFields,
  shownSince,
  dominates,
  EMPTY_VECTOR,
  versionOf,
  withVersion,
  type Lifetimes,
  hasExactUse,
  joinVectors,
} from "./envelope.js";
import type { Digest, FieldsDigest } from "./digests.js";
import { inspectUpdate } from "./update.js";
import type { View } from "./view.js";
import { RecordReader, RecordWriter, type RecordView, sizeOf } from "./records.js";

/** What became of an update. `gap`: what it builds on is missing here, nothing was applied. */
export type ApplyVerdict = "applied" | "known" | "gap" | "rejected";

/** What became of a change of another writer, and the envelope that follows from it. */
export interface DeltaResult {
  readonly verdict: ApplyVerdict;
  readonly merges: readonly Merge[];
  readonly envelope: Envelope;
}

/** What a cold session takes beside its packed document: envelope, vectors, name, index. Measured. */
const RECORD_BYTES = 120;
const NOBODY = 0 as WriterId;
/** When so much came to it, or as much as it had, a cold document turns hot, and a hot one is measured. */
const COLD_ADDED_BYTES = 1_024;
const HOT_ADDED_BYTES = 4_096;
const NOTHING_APPLIED = { verdict: "known", merges: [] } as const;

/** A session held here. */
export class Session {
  readonly id: SessionId;
  envelope: Envelope;
  digest: Digest = { a: 0, b: 0 };
  /** When anything last changed, on the monotonic clock. */
  changedAtMs: Millis = 0;
  /** When a revision of another writer last arrived, on the monotonic clock. */
  heardAtMs: Millis = 0;
  /** The touch that this node has told to all others itself; 0 for none. */
  toldTouchMs: Millis = 0;
  /** The digest of the envelope's unknown fields, as they were at the last change. */
  fieldsDigest: FieldsDigest | undefined;
  /** The numbers of the first and the last own commit to it; 0 for none. */
  firstSeq = 0;
  pushedSeq = 0;
  /** Its record says what it is: nothing has to be written when it turns cold. */
  isOnRecord = false;
  stateVector: VersionVector = EMPTY_VECTOR;
  /** What this session counts for in the table's total, at its last count. */
  countedBytes: Bytes = 0;
  #documentHlcMax: Hlc = HLC_ZERO;
  #document: SessionDocument | undefined;
  /** The document while it is cold, and while it is hot and as it was then. */
  #packed = PackedDocument.EMPTY;
  /** What the document took when it was last encoded. */
  #measuredBytes: Bytes = 0;
  /** What came to it since. */
  #addedBytes: Bytes = 0;

  constructor(id: SessionId, envelope: Envelope) {
    this.id = id;
    this.envelope = envelope;
  }

  /** The cold session that a record holds. */
  static fromRecord(id: SessionId, record: HeldRecord): Session {
    const held = new Session(id, record.envelope);
    held.digest = record.digest;
    held.fieldsDigest = record.fieldsDigest;
    held.changedAtMs = record.changedAtMs;
    held.heardAtMs = record.heardAtMs;
    held.firstSeq = record.firstSeq;
    held.pushedSeq = record.pushedSeq;
    held.stateVector = record.stateVector;
    held.#documentHlcMax = record.documentHlcMax;
    held.#measuredBytes = record.measuredBytes;
    held.#addedBytes = record.addedBytes;
    held.#packed = record.document;
    held.countedBytes = held.takenBytes;
    // Deltas are folded once, not by everyone who reads.
    held.isOnRecord = record.document.deltaCount === 0;
    return held;
  }

  /** What a record holds of a cold session. */
  toRecord(): HeldRecord {
    assert(!this.#document, "a session is hot, and is no record", this.id);
    return {
      envelope: this.envelope,
      digest: this.digest,
      fieldsDigest: this.fieldsDigest,
      changedAtMs: this.changedAtMs,
      heardAtMs: this.heardAtMs,
      firstSeq: this.firstSeq,
      pushedSeq: this.pushedSeq,
      stateVector: this.stateVector,
      documentHlcMax: this.#documentHlcMax,
      measuredBytes: this.#measuredBytes,
      addedBytes: this.#addedBytes,
      document: this.#packed,
    };
  }

  get isHot(): boolean {
    return this.#document !== undefined;
  }

  /**
   * Whether deltas wait that take as much as the document, or are more than `deltasMax`. What was
   * changed so often will be again, and a live document need not be packed each time.
   */
  shouldTurnHot(deltasMax: number): boolean {
    const { deltaCount } = this.#packed;
    return deltaCount > deltasMax || (deltaCount > 1 && this.#hasGrown(COLD_ADDED_BYTES));
  }

  /** The highest clock in document and envelope: a commit must go above it. */
  get hlcMax(): Hlc {
    return Math.max(this.#documentHlcMax, envelopeHlcMax(this.envelope)) as Hlc;
  }

  /** Bytes of the document, packed: exact when it was just encoded, else with what came since on top. */
  get storedBytes(): Bytes {
    return this.#measuredBytes + this.#addedBytes;
  }

  /** The memory that the session takes when it is cold. */
  get takenBytes(): Bytes {
    return RECORD_BYTES + this.storedBytes;
  }

  /** The live document, hydrated if need be. */
  document(): SessionDocument {
    if (this.#document) return this.#document;
    const { base, deltas } = this.#packed.unpack();
    const document = base ? SessionDocument.hydrate(base, deltas) : SessionDocument.create();
    // A session that began with a delta of a peer has no bytes yet.
    if (!base) for (const delta of deltas) document.apply(delta, 1);
    this.#document = document;
    if (deltas.length > 0) this.#packed = PackedDocument.EMPTY;
    this.#afterDocumentChange(document, 0);
    return document;
  }

  /** What shows of it: of a stand-in, only what was written since it began. */
  get shown(): View | undefined {
    const since = shownSince(this.envelope);
    return since === undefined ? this.document().root : this.document().rootSince(since);
  }

  /** Turns a hot session cold. */
  evict(): void {
    if (!this.#document) return;
    if (this.#packed === PackedDocument.EMPTY) this.#packed = this.#measure(this.#document);
    this.#document = undefined;
  }

  /** Makes a commit; the update to send, if the document changed. */
  commit(
    operations: readonly Operation[],
    stamp: Stamp,
    rev: number,
    counterWriter?: WriterId,
  ): Uint8Array | undefined {
    const document = this.document();
    const update = document.commit(operations, stamp, rev, counterWriter);
    if (update) this.#afterDocumentChange(document, update.length);
    // Of what it wrote nothing may be left, and the next must go above it all the same.
    this.raiseHlc(stamp.hlc);
    return update;
  }

  /**
   * Merges a change of another writer into the document; `envelope` is for the caller to set, once
   * the verdict is `applied`. A change whose author had seen what is missing here is a gap: alone it
   * would show half of a thing.
   */
  applyDelta({ fields, commit }: DeltaItem): DeltaResult {
    const joined = withFields(this.envelope, fields);
    const verdict = joined === this.envelope ? "known" : "applied";
    const isNews = commit && commit.rev > versionOf(joined.revisions, commit.author);
    if (!isNews) return { verdict, merges: [], envelope: joined };
    const { author, rev } = commit;
    const isNext = rev === versionOf(joined.revisions, author) + 1;
    const revisions = withVersion(joined.revisions, author, rev);
    const isGap = !isNext || !dominates(revisions, commit.seen);
    if (isGap) return { verdict: "gap", merges: [], envelope: this.envelope };
    const result = commit.update ? this.#applyCommit(commit, commit.update) : NOTHING_APPLIED;
    if (result.verdict === "gap" || result.verdict === "rejected") {
      return { ...result, envelope: this.envelope };
    }
    this.raiseHlc(commit.hlc);
    return {
      verdict: "applied",
      merges: result.merges,
      envelope: replaced(joined, { revisions }),
    };
  }

  /** Applies a commit of another writer, without hydrating a cold session. */
  #applyCommit(
    commit: Commit,
    update: Uint8Array,
  ): { verdict: ApplyVerdict; merges: readonly Merge[] } {
    const document = this.#document;
    if (!document) return { verdict: this.#appendCold(commit, update), merges: [] };
    const { author: writer, rev, seen, hlc } = commit;
    const result = document.apply(update, 1, { writer, rev, seen, hlc });
    if (result.verdict === "applied") this.#afterDocumentChange(document, update.length);
    return result;
  }

  /** Merges a whole copy. */
  applyState(state: StateItem): { verdict: ApplyVerdict; merges: readonly Merge[] } {
    const isBlank = !this.#document && this.#packed === PackedDocument.EMPTY;
    if (isBlank) return { verdict: this.#adopt(state), merges: [] };
    const wasHot = this.isHot;
    const document = this.document();
    // No entry may be later than the copy says, as in a commit.
    const context = { writer: NOBODY, rev: 0, seen: EMPTY_VECTOR, hlc: state.hlcMax };
    const result = document.apply(state.update, 2, context);
    if (result.verdict === "applied") this.#afterDocumentChange(document, state.update.length);
    if (!wasHot) this.evict();
    return result;
  }

  /** A whole copy to send. */
  toState(): StateItem {
    const exact = this.#packed.deltaCount === 0 ? this.#packed.unpack().base : undefined;
    const update = exact ?? this.document().encode();
    return {
      kind: "state",
      session: this.id,
      envelope: this.envelope,
      hlcMax: this.hlcMax,
      update,
    };
  }

  /** A whole copy in parts, each of which says only of complete writers what they have committed. */
  toParts(bytesMax: Bytes): StateItem[] {
    const { id: session, envelope, hlcMax } = this;
    const { revisions } = envelope;
    const parts = this.document().encodeParts(bytesMax);
    const done = new Set<WriterId>();
    return parts.map(({ update, whole }, i) => {
      for (const writer of whole) done.add(writer);
      const isLast = i === parts.length - 1;
      const told = revisions.filter((_, at) => done.has(revisions[at - (at % 2)] as WriterId));
      const partial = isLast ? envelope : replaced(envelope, { revisions: told });
      return { kind: "state", session, envelope: partial, hlcMax, update };
    });
  }

  /** Raises the clock that the next commit must go above, as a sender reported it. */
  raiseHlc(hlc: Hlc): void {
    if (hlc > this.#documentHlcMax) this.#documentHlcMax = hlc;
  }

  /** Takes the first copy as it came, when it has been read: a document is made when it is used. */
  #adopt({ update, hlcMax }: StateItem): ApplyVerdict {
    const inspected = inspectUpdate(update, 2, hlcMax);
    if (!inspected) return "rejected";
    let vector = EMPTY_VECTOR;
    for (const { writer, fromInclusive, toExclusive } of inspected.ranges) {
      if (fromInclusive > 0) return "gap";
      vector = withVersion(vector, writer, toExclusive);
    }
    const { packed, bytes } = PackedDocument.of(inspected.bytes);
    this.#packed = packed;
    this.#measuredBytes = bytes;
    this.stateVector = vector;
    return vector.length > 0 ? "applied" : "known";
  }

  #appendCold(commit: Commit, update: Uint8Array): ApplyVerdict {
    // No entry may be later than its commit says: one that were would outrun everybody's clock.
    const inspected = inspectUpdate(update, 1, commit.hlc);
    if (!inspected) return "rejected";
    let vector = this.stateVector;
    for (const { writer, fromInclusive, toExclusive } of inspected.ranges) {
      if (fromInclusive > versionOf(vector, writer)) return "gap";
      vector = withVersion(vector, writer, toExclusive);
    }
    if (vector === this.stateVector) return "known";
    this.stateVector = vector;
    const { packed, bytes } = this.#packed.with(update);
    this.#packed = packed;
    this.#addedBytes += bytes;
    this.raiseHlc(commit.hlc);
    return "applied";
  }

  #afterDocumentChange(document: SessionDocument, addedBytes: Bytes): void {
    this.raiseHlc(document.hlcMax);
    const vector = document.stateVector;
    assert(vector.length >= this.stateVector.length, "a session forgot a writer", this.id);
    this.stateVector = vector;
    if (addedBytes === 0) return;
    this.#packed = PackedDocument.EMPTY;
    this.#addedBytes += addedBytes;
    // Overwritten entries go when it is encoded; seldom enough to cost little by the byte that came.
    if (this.#hasGrown(HOT_ADDED_BYTES)) this.#measure(document);
  }

  #hasGrown(bytesMin: Bytes): boolean {
    return this.#addedBytes > Math.max(bytesMin, this.#measuredBytes);
  }

  #measure(document: SessionDocument): PackedDocument {
    const { packed, bytes } = PackedDocument.of(document.encode());
    this.#measuredBytes = bytes;
    this.#addedBytes = 0;
    return packed;
  }
}

/**
 * A cold session as one record of bytes, and what can be told of it without unpacking it.
 *
 * What audits and collecting look at stands first, at fixed places. The rest follows as compact as it
 * gets: a million of these are a node's memory.
 */

/** What is held of a cold session beside its name. */
export interface HeldRecord {
  readonly envelope: Envelope;
  readonly digest: Digest;
  /** That of the fields which core does not know; there where they are. */
  readonly fieldsDigest: FieldsDigest | undefined;
  readonly changedAtMs: Millis;
  readonly heardAtMs: Millis;
  readonly firstSeq: number;
  readonly pushedSeq: number;
  readonly stateVector: VersionVector;
  readonly documentHlcMax: Hlc;
  readonly measuredBytes: Bytes;
  readonly addedBytes: Bytes;
  readonly document: PackedDocument;
}

const NO_UNKNOWN: Envelope["unknown"] = new Map();
const JOINS: readonly Join[] = ["max", "min", "or", "last"];
/** The place of each field that stands at a fixed one. */
const AT = { a: 0, b: 4, changedAt: 8, absoluteExpiresAt: 16, touchedAt: 24, idle: 32 } as const;
/** The writer of the idle time is none of those that wrote anything. */
const OTHER_WRITER = 0;

/** In place of a record, for what is an object: over since ever, so that everyone looks at that. */
export const NOT_RECORDED: Uint8Array = new Uint8Array(AT.idle + 8);

/** The digest in a record. */
export function digestIn({ view, fromInclusive }: RecordView): Digest {
  return {
    a: view.getUint32(fromInclusive + AT.a),
    b: view.getUint32(fromInclusive + AT.b),
  };
}

/** When anything last changed in the session of a record. */
export function changedAtIn({ view, fromInclusive }: RecordView): Millis {
  return view.getFloat64(fromInclusive + AT.changedAt);
}

/** The lifetimes in a record. */
export function lifetimesIn({ view, fromInclusive }: RecordView): Lifetimes {
  return {
    absoluteExpiresAtMs: view.getFloat64(fromInclusive + AT.absoluteExpiresAt),
    touchedAtMs: view.getFloat64(fromInclusive + AT.touchedAt),
    idleMs: view.getFloat64(fromInclusive + AT.idle),
  };
}

/** Whether the record of a session with these fields gives back the very same fields. */
export function canRecord(unknown: Envelope["unknown"], fieldsDigest?: FieldsDigest): boolean {
  // At their fixed places records say when a session ends by its touch alone.
  if (hasExactUse(unknown)) return false;
  if (recordedOf(unknown, fieldsDigest)) return true;
  for (const { value } of unknown.values()) if (!isPlain(value)) return false;
  return true;
}

/** Writes a record. */
export function writeHeld(writer: RecordWriter, held: HeldRecord): Uint8Array {
  const { envelope, digest, stateVector } = held;
  const { absoluteExpiresAtMs, idleStamp, revisions } = envelope;
  writer.begin().uint32(digest.a).uint32(digest.b).float(held.changedAtMs);
  writer.float(absoluteExpiresAtMs).float(envelope.touchedAtMs).float(envelope.idleMs);
  writeSpan(writer, absoluteExpiresAtMs, envelope.createdAtMs);
  const writers = joinVectors(revisions, stateVector);
  writer.number(writers.length / 2);
  for (let i = 0; i < writers.length; i += 2) {
    const each = writers[i] as WriterId;
    writer.float(each).number(versionOf(revisions, each)).number(versionOf(stateVector, each));
  }
  const index = writers.indexOf(idleStamp.writer);
  writer.float(idleStamp.hlc).number(index % 2 === 0 ? index / 2 + 1 : OTHER_WRITER);
  if (index % 2 !== 0) writer.number(idleStamp.writer);
  writer
    .number(held.documentHlcMax - idleStamp.hlc)
    .number(held.heardAtMs)
    .number(held.pushedSeq)
    .number(held.pushedSeq - held.firstSeq);
  writer.number(held.measuredBytes).number(held.addedBytes);
  writeFields(writer, held);
  held.document.write(writer);
  return writer.end();
}

/** Reads a record. */
export function readHeld(record: RecordView): HeldRecord {
  const reader = new RecordReader(record);
  const digest = { a: reader.uint32(), b: reader.uint32() };
  const changedAtMs = reader.float();
  const absoluteExpiresAtMs = reader.float();
  const touchedAtMs = reader.float();
  const idleMs = reader.float();
  const createdAtMs = readSpan(reader, absoluteExpiresAtMs);
  const { writers, revisions, stateVector } = readVectors(reader);
  const idleHlc = reader.float() as Hlc;
  const index = reader.number();
  const writer = (index === OTHER_WRITER ? reader.number() : writers[index - 1]) as WriterId;
  const documentHlcMax = (idleHlc + reader.number()) as Hlc;
  const heardAtMs = reader.number();
  const pushedSeq = reader.number();
  const firstSeq = pushedSeq - reader.number();
  const measuredBytes = reader.number();
  const addedBytes = reader.number();
  const fieldsDigest = readFields(reader);
  const document = PackedDocument.read(reader);
  const idleStamp = { hlc: idleHlc, writer };
  return {
    envelope: {
      createdAtMs,
      absoluteExpiresAtMs,
      idleMs,
      idleStamp,
      touchedAtMs,
      revisions,
      unknown: fieldsDigest?.of ?? NO_UNKNOWN,
    },
    digest,
    fieldsDigest,
    changedAtMs,
    heardAtMs,
    firstSeq,
    pushedSeq,
    stateVector,
    documentHlcMax,
    measuredBytes,
    addedBytes,
    document,
  };
}

/** Writes `from`, as how long before `to` it was, which is shorter. */
function writeSpan(writer: RecordWriter, to: Millis, from: Millis): void {
  const isExact = to - (to - from) === from;
  if (isExact) writer.number(to - from);
  else writer.number(Number.NaN).float(from);
}

function readSpan(reader: RecordReader, to: Millis): Millis {
  const span = reader.number();
  return Number.isNaN(span) ? reader.float() : to - span;
}

function readVectors(reader: RecordReader): {
  writers: number[];
  revisions: VersionVector;
  stateVector: VersionVector;
} {
  const count = reader.number();
  const writers: number[] = [];
  const revisions: number[] = [];
  const stateVector: number[] = [];
  for (let i = 0; i < count; i++) {
    const writer = reader.float();
    const revision = reader.number();
    const clock = reader.number();
    writers.push(writer);
    if (revision > 0) revisions.push(writer, revision);
    if (clock > 0) stateVector.push(writer, clock);
  }
  return { writers, revisions: revisions.length > 0 ? revisions : EMPTY_VECTOR, stateVector };
}

function writeFields(
  writer: RecordWriter,
  { envelope: { unknown }, fieldsDigest }: HeldRecord,
): void {
  if (unknown.size === 0) {
    writer.number(0);
    return;
  }
  assert(fieldsDigest?.of === unknown, "fields are recorded before their digest is known");
  const bytes = recordedOf(unknown, fieldsDigest) ?? encodeFields(unknown);
  writer.number(bytes.length).uint32(fieldsDigest.a).uint32(fieldsDigest.b).raw(bytes);
}

function readFields(reader: RecordReader): FieldsDigest | undefined {
  const length = reader.number();
  if (length === 0) return undefined;
  const [a, b] = [reader.uint32() | 0, reader.uint32() | 0];
  const recorded = reader.raw(length);
  return { of: decodeFields(recorded), a, b, recorded };
}

/** The bytes of these fields in the record that they come from. */
function recordedOf(
  unknown: Envelope["unknown"],
  digest: FieldsDigest | undefined,
): Uint8Array | undefined {
  return digest?.of === unknown ? digest.recorded : undefined;
}

/** The fields of an envelope that this version does not know, flat, as Yjs encodes plain values. */
function encodeFields(unknown: Envelope["unknown"]): Uint8Array {
  const encoder = new Y.UpdateEncoderV1();
  const flat = [...unknown].flatMap(([name, { join, value, stamp }]) => [
    name,
    JOINS.indexOf(join),
    value,
    stamp.hlc,
    stamp.writer,
  ]);
  encoder.writeAny(flat);
  return encoder.toUint8Array();
}

function decodeFields(bytes: Uint8Array<ArrayBuffer>): Envelope["unknown"] {
  const flat = new Y.UpdateDecoderV1({ arr: bytes, pos: 0 }).readAny() as unknown[];
  const unknown = new Map<string, UnknownField>();
  for (let i = 0; i < flat.length; i += 5) {
    const [name, join, value, hlc, writer] = flat.slice(i, i + 5);
    const stamp = { hlc: hlc as Hlc, writer: writer as WriterId };
    unknown.set(name as string, { join: JOINS[join as number] as Join, value, stamp });
  }
  return unknown;
}

/** Whether Yjs' encoding of plain values keeps `value` as it is. */
function isPlain(value: unknown): boolean {
  if (value === null || typeof value === "boolean") return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value === "string") return !LONE_SURROGATE.test(value);
  if (Array.isArray(value)) return value.every(isPlain);
  if (typeof value !== "object") return false;
  if (value instanceof Uint8Array) return value.constructor === Uint8Array;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  return Object.entries(value).every(([key, inner]) => !LONE_SURROGATE.test(key) && isPlain(inner));
}

const LONE_SURROGATE = /\p{Surrogate}/u;

/**
 * Updates as they lie in memory while nobody reads them: the entries' keys without what they share
 * with the key before, their clocks without what they share with the clock before.
 *
 * Of a fresh session's update more than half is that. What is recognised is only how Yjs writes an
 * entry `[key, hlc, …]`: a byte string that looks so by chance is replaced and restored like any
 * other, so unpacking gives back the very bytes that were packed, whatever they are.
 *
 *   packed   = varint(2 × length + 1), { literals, entry }, literals   or   varint(2 × length), bytes
 *   literals = varint(count), bytes
 *   entry    = suffixLength × 4 + isSameClock × 2 + isTriple, [varint(suffixLength)],
 *              varint(prefixLength), suffix, [sharedClockBytes, rest of the clock]
 */

/** How Yjs' encoding of a plain value begins with its kind: an array, a text, a 64-bit float. */
const ARRAY = 117;
const TEXT = 119;
const FLOAT = 123;

const CLOCK_BYTES = 8;
const KEY_BYTES_MAX = 127;
/** From here on a suffix' length does not fit into the entry's first byte. */
const LONG_SUFFIX = 63;
/** The least that an entry takes: kind, arity, kind, length, kind, clock. */
const ENTRY_BYTES_MIN = 5 + CLOCK_BYTES;

/** The bytes of `update`, smaller by what its entries repeat. */
export function packUpdate(update: Uint8Array): Uint8Array {
  return new Packer(update).pack();
}

/** The bytes that were packed. Throws an InvariantError for bytes that `packUpdate` did not make. */
export function unpackUpdate(packed: Uint8Array): Uint8Array {
  return new Unpacker(packed).unpack();
}

/** Where all are packed, one after another; as large as the largest so far. */
let packing = new Uint8Array(1_024);

class Packer {
  readonly #in: Uint8Array;
  readonly #out: Uint8Array;
  #at = 0;
  #literalsFrom = 0;
  #keyAt = 0;
  #keyLength = 0;
  #clockAt = -1;

  constructor(update: Uint8Array) {
    this.#in = update;
    // What does not fit is written nowhere, and then the bytes are kept as they are.
    const room = update.length + 16;
    if (packing.length < room) packing = new Uint8Array(2 * room);
    this.#out = packing.subarray(0, room);
  }

  pack(): Uint8Array {
    const { length } = this.#in;
    this.#varint(2 * length + 1);
    const last = length - ENTRY_BYTES_MIN;
    for (let i = 0; i <= last;) {
      const keyLength = this.#keyLengthAt(i);
      if (keyLength < 0) i += 1;
      else i = this.#entry(i, keyLength);
    }
    this.#literals(length);
    return this.#at < length ? this.#out.slice(0, this.#at) : raw(this.#in);
  }

  /** The length of the key of an entry that begins here; -1 where none does. */
  #keyLengthAt(i: number): number {
    const bytes = this.#in;
    if (bytes[i] !== ARRAY || bytes[i + 2] !== TEXT) return -1;
    const arity = bytes[i + 1];
    const keyLength = bytes[i + 3] as number;
    const clockAt = i + 5 + keyLength;
    if ((arity !== 2 && arity !== 3) || keyLength > KEY_BYTES_MAX) return -1;
    return bytes[clockAt - 1] === FLOAT && clockAt + CLOCK_BYTES <= bytes.length ? keyLength : -1;
  }

  #entry(i: number, keyLength: number): number {
    this.#literals(i);
    const keyAt = i + 4;
    const clockAt = keyAt + keyLength + 1;
    const prefix = this.#shared(this.#keyAt, keyAt, Math.min(this.#keyLength, keyLength));
    const shared = this.#clockAt < 0 ? 0 : this.#shared(this.#clockAt, clockAt, CLOCK_BYTES);
    const suffix = keyLength - prefix;
    const flags = (shared === CLOCK_BYTES ? 2 : 0) + (this.#in[i + 1] === 3 ? 1 : 0);
    this.#out[this.#at++] = Math.min(suffix, LONG_SUFFIX) * 4 + flags;
    if (suffix >= LONG_SUFFIX) this.#varint(suffix);
    this.#varint(prefix);
    this.#copy(keyAt + prefix, suffix);
    if (shared < CLOCK_BYTES) {
      this.#out[this.#at++] = shared;
      this.#copy(clockAt + shared, CLOCK_BYTES - shared);
    }
    this.#keyAt = keyAt;
    this.#keyLength = keyLength;
    this.#clockAt = clockAt;
    this.#literalsFrom = clockAt + CLOCK_BYTES;
    return this.#literalsFrom;
  }

  #literals(toExclusive: number): void {
    const count = toExclusive - this.#literalsFrom;
    this.#varint(count);
    this.#copy(this.#literalsFrom, count);
  }

  #shared(a: number, b: number, lengthMax: number): number {
    let length = 0;
    while (length < lengthMax && this.#in[a + length] === this.#in[b + length]) length += 1;
    return length;
  }

  #copy(from: number, count: number): void {
    for (let i = 0; i < count; i++) this.#out[this.#at + i] = this.#in[from + i] as number;
    this.#at += count;
  }

  #varint(value: number): void {
    this.#at = writeVarint(this.#out, this.#at, value);
  }
}

class Unpacker {
  readonly #in: Uint8Array;
  #at = 0;

  constructor(packed: Uint8Array) {
    this.#in = packed;
  }

  unpack(): Uint8Array {
    const head = this.#varint();
    const length = Math.floor(head / 2);
    if (head % 2 === 0) return this.#in.slice(this.#at, this.#at + length);
    const out = new Uint8Array(length);
    let to = 0;
    let keyAt = 0;
    let clockAt = 0;
    for (;;) {
      const count = this.#varint();
      this.#copy(out, to, count);
      to += count;
      if (to >= length) break;
      const first = this.#in[this.#at++] as number;
      const suffix = first >> 2 === LONG_SUFFIX ? this.#varint() : first >> 2;
      const prefix = this.#varint();
      out[to] = ARRAY;
      out[to + 1] = 2 + (first & 1);
      out[to + 2] = TEXT;
      out[to + 3] = prefix + suffix;
      to += 4;
      out.copyWithin(to, keyAt, keyAt + prefix);
      keyAt = to;
      this.#copy(out, to + prefix, suffix);
      to += prefix + suffix;
      out[to++] = FLOAT;
      const shared = (first & 2) > 0 ? CLOCK_BYTES : (this.#in[this.#at++] as number);
      out.copyWithin(to, clockAt, clockAt + shared);
      clockAt = to;
      this.#copy(out, to + shared, CLOCK_BYTES - shared);
      to += CLOCK_BYTES;
    }
    assert(to === length, "unpacked more or less than was packed", to - length);
    return out;
  }

  #copy(out: Uint8Array, to: number, count: number): void {
    for (let i = 0; i < count; i++) out[to + i] = this.#in[this.#at + i] as number;
    this.#at += count;
  }

  #varint(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#in[this.#at++];
      assert(byte !== undefined, "packed bytes end early");
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }
}

function raw(update: Uint8Array): Uint8Array {
  const head = new Uint8Array(8);
  const at = writeVarint(head, 0, 2 * update.length);
  const packed = new Uint8Array(at + update.length);
  packed.set(head.subarray(0, at));
  packed.set(update, at);
  return packed;
}

function writeVarint(out: Uint8Array, start: Bytes, value: number): Bytes {
  let at = start;
  let rest = value;
  while (rest >= 0x80) {
    out[at++] = (rest & 0x7f) | 0x80;
    rest = Math.floor(rest / 128);
  }
  out[at++] = rest;
  return at;
}

/**
 * A cold session's document: its bytes, packed, and the deltas that came since and wait to be folded.
 */

interface Parts {
  /** Whether the first part is the whole document, in format 2. */
  readonly hasBase: boolean;
  readonly deltaCount: number;
  /** Parts as they lie in a record: each with its length before it. */
  readonly body: Uint8Array<ArrayBuffer>;
  /** Deltas that came after those in `body`. */
  readonly added: readonly Uint8Array[];
}

const NO_BYTES = new Uint8Array(0);
const bodyWriter = new RecordWriter();

/** See the file's comment. Never changed once made. */
export class PackedDocument {
  /** The document that holds nothing. */
  static readonly EMPTY: PackedDocument = new PackedDocument({
    hasBase: false,
    deltaCount: 0,
    body: NO_BYTES,
    added: [],
  });

  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** A document of one part, which is `update` in format 2; and how much that takes. */
  static of(update: Uint8Array): { packed: PackedDocument; bytes: Bytes } {
    const base = packUpdate(update);
    const body = bodyWriter.begin().number(base.length).raw(base).end().slice();
    const parts = { hasBase: true, deltaCount: 0, body, added: [] };
    return { packed: new PackedDocument(parts), bytes: base.length };
  }

  /** Reads what `write` wrote. */
  static read(reader: RecordReader): PackedDocument {
    const count = reader.number();
    const hasBase = count % 2 === 1;
    const body = reader.raw(reader.number());
    return new PackedDocument({ hasBase, deltaCount: count >>> 1, body, added: [] });
  }

  get deltaCount(): number {
    return this.#parts.deltaCount;
  }

  /** This document and one more delta, in format 1; and how much that takes. */
  with(delta: Uint8Array): { packed: PackedDocument; bytes: Bytes } {
    const packed = packUpdate(delta);
    const { hasBase, deltaCount, body, added } = this.#parts;
    const parts = { hasBase, deltaCount: deltaCount + 1, body, added: [...added, packed] };
    return { packed: new PackedDocument(parts), bytes: packed.length };
  }

  /** The whole document in format 2, if there is one, and what to apply to it, in format 1. */
  unpack(): { base: Uint8Array | undefined; deltas: Uint8Array[] } {
    const { hasBase, body, added } = this.#parts;
    const updates: Uint8Array[] = [];
    const reader = RecordReader.of(body);
    while (!reader.isAtEnd) updates.push(unpackUpdate(reader.view(reader.number())));
    updates.push(...added.map(unpackUpdate));
    return { base: hasBase ? updates.shift() : undefined, deltas: updates };
  }

  write(writer: RecordWriter): void {
    const { hasBase, deltaCount, body, added } = this.#parts;
    const length = added.reduce((sum, { length: each }) => sum + sizeOf(each) + each, body.length);
    writer
      .number(2 * deltaCount + Number(hasBase))
      .number(length)
      .raw(body);
    for (const delta of added) writer.number(delta.length).raw(delta);
  }
}
