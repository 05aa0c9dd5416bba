/**
 * One session as an object, and its conversion to and from a record of bytes.
 *
 * A hot session is its document: a map from key to entry, a ready value and the state vector. A cold
 * one keeps the entries packed and only appends the deltas of peers, so a node that never reads a
 * session rarely has to decode it.
 */
import * as Y from "yjs";
import type { Context } from "../context.js";
import { assert } from "../errors.js";
import { type Bytes, type Hlc, type Millis, type SessionId, type WriterId } from "../ids.js";
import type {
  Commit,
  DeltaItem,
  Envelope,
  Join,
  StateItem,
  UnknownField,
  VersionVector,
} from "../messages.js";
import { type Digest, type FieldsDigest, type SessionDigester, withLazyDigest } from "./digests.js";
import {
  type ApplyVerdict,
  type FoldRule,
  type Merge,
  type Operation,
  SessionDocument,
} from "./document.js";
import {
  dominates,
  EMPTY_VECTOR,
  type EnvelopeChange,
  envelopeHlcMax,
  fieldsOfTouch,
  hasExactUse,
  joinVectors,
  type Lifetimes,
  NO_FIELDS,
  overlay,
  replaced,
  shownSince,
  usedAtMs,
  versionOf,
  withChange,
  withTouch,
  withVersion,
} from "./envelope.js";
import { PackedDocument, RecordReader, type RecordView, RecordWriter } from "./records.js";
import { inspectUpdate } from "./update.js";
import type { View } from "./view.js";

/** The outcome of a peer's update, with the concurrent writes that it met. */
export interface Applied {
  readonly verdict: ApplyVerdict;
  readonly merges: readonly Merge[];
}

/** The outcomes without concurrent writes. */
export const OUTCOMES: Readonly<Record<ApplyVerdict, Applied>> = {
  applied: { verdict: "applied", merges: [] },
  known: { verdict: "known", merges: [] },
  gap: { verdict: "gap", merges: [] },
  rejected: { verdict: "rejected", merges: [] },
};

/** A stamped local change. */
export interface LocalChange extends EnvelopeChange {
  readonly operations: readonly Operation[];
  /** The writer id for increments, if not that of the stamp. */
  readonly counterWriter?: WriterId;
  /** Without it, lists keep all their single removals. */
  readonly fold?: FoldRule | undefined;
}

/** What a record takes beside its document: envelope, vectors, id and index. Measured. */
const RECORD_OVERHEAD_BYTES = 120;
/** A larger document is not worth copying in and out of a record. */
const RECORD_DOCUMENT_BYTES_MAX = 8_192;
/** A cold session turns hot when its deltas exceed both this and the size of its document. */
const COLD_ADDED_BYTES = 1_024;
/** A hot document is measured again when its updates exceed both this and its last size. */
const HOT_ADDED_BYTES = 4_096;
const NO_WRITER = 0 as WriterId;

/** A session on this node: its document, and the parts of an `Envelope`, which change in place. */
export class Session extends SessionDocument {
  readonly id: SessionId;
  // Numbers start as numbers. If one were undefined first, V8 would allocate for each assignment.
  createdAtMs: Millis = 0;
  absoluteExpiresAtMs: Millis = 0;
  idleMs: Millis = 0;
  touchedAtMs: Millis = 0;
  idleStamp: Envelope["idleStamp"];
  revisions: VersionVector;
  unknown: Envelope["unknown"];
  /** When anything last changed, on the monotonic clock. */
  changedAtMs: Millis = 0;
  /** When a revision last arrived from a peer, on the monotonic clock. */
  heardAtMs: Millis = 0;
  /** The sequence numbers of this node's first and last commit to the session, or 0. */
  firstSeq = 0;
  pushedSeq = 0;
  /** This node's entries from this clock on were written among the same, linked members. */
  foldFromClock = 0;
  /** The document's vector after this node's change `seq`. Only kept if a list has removals. */
  checkpoint: { readonly seq: number; readonly stateVector: VersionVector } | undefined;

  // The table's bookkeeping is kept here, so that a write touches no other object.
  /** The neighbours in the list of hot sessions. */
  older: Session | undefined;
  newer: Session | undefined;
  /** When it last moved to the newest end of that list, on the monotonic clock. */
  listedAtMs: Millis = 0;
  /** Its share of the table's `hotBytes`. 0 if it is not in the list. */
  hotBytes: Bytes = 0;
  /** Its share of the table's `bytes`. */
  countedBytes: Bytes = 0;
  /** Its digest, if that was computed since the last change. */
  knownDigest: Digest | undefined;
  /** Its share of the partition sums. */
  summedDigest: Digest | undefined;
  /** It has changed and waits to be flushed. */
  isDirty = false;
  /** Its record is up to date, so evicting it writes nothing. */
  isRecorded = false;

  /** The document while the session is cold, and until its first change after that. */
  #packed: PackedDocument | undefined;
  /** The packed size of the document when it was last encoded, and of the updates since. */
  #measuredBytes: Bytes = 0;
  #addedBytes: Bytes = 0;
  /** The last touch that this node itself sent to its peers, or 0. */
  #sentTouchMs: Millis = 0;
  readonly #digester: SessionDigester;
  #fieldsDigest: RecordedFields | undefined;

  constructor(id: SessionId, envelope: Envelope, digester: SessionDigester) {
    super();
    this.id = id;
    this.createdAtMs = envelope.createdAtMs;
    this.absoluteExpiresAtMs = envelope.absoluteExpiresAtMs;
    this.idleMs = envelope.idleMs;
    this.idleStamp = envelope.idleStamp;
    this.touchedAtMs = envelope.touchedAtMs;
    this.revisions = envelope.revisions;
    this.unknown = envelope.unknown.size > 0 ? envelope.unknown : NO_FIELDS;
    this.#digester = digester;
  }

  /** A snapshot of the envelope, which later changes leave alone. */
  get envelope(): Envelope {
    return {
      createdAtMs: this.createdAtMs,
      absoluteExpiresAtMs: this.absoluteExpiresAtMs,
      idleMs: this.idleMs,
      idleStamp: this.idleStamp,
      touchedAtMs: this.touchedAtMs,
      revisions: this.revisions,
      unknown: this.unknown,
    };
  }

  /** The visible content. A stand-in shows only what was written since it began. */
  get shown(): View | undefined {
    const since = shownSince(this);
    return since === undefined ? this.open().root : this.open().rootSince(since);
  }

  /** The highest clock in the document and the envelope. The next commit must be above it. */
  override get hlcMax(): Hlc {
    return Math.max(this.documentHlcMax, envelopeHlcMax(this)) as Hlc;
  }

  /** The memory that the session takes when cold. Overwritten short values count for a while. */
  get takenBytes(): Bytes {
    return RECORD_OVERHEAD_BYTES + this.#measuredBytes + this.#addedBytes;
  }

  // Local changes

  /** Commits a local change and returns the delta for the peers. */
  write(change: LocalChange): DeltaItem & { readonly commit: Commit } {
    const { stamp } = change;
    const isFirst = this.revisions.length === 0;
    const rev = versionOf(this.revisions, stamp.writer) + 1;
    const { operations, counterWriter, fold } = change;
    const update = this.open().commit(operations, stamp, rev, counterWriter, fold);
    if (update) this.#documentChanged(update.length);
    // The next commit must be above this one even if it left no entry.
    this.raiseHlc(stamp.hlc);
    const { envelope, changed } = withChange(this, change, rev);
    this.advance(envelope);
    this.revisions = withVersion(this.revisions, stamp.writer, rev);
    return {
      kind: "delta",
      session: this.id,
      fields: this.#withUnsentTouch(isFirst ? this.#fieldsOfBirth() : changed),
      commit: { author: stamp.writer, rev, seen: this.revisions, hlc: stamp.hlc, update },
    };
  }

  /** Notes a use. Returns a delta for the peers if it falls into a new quantum. */
  touch(nowMs: Millis): DeltaItem | undefined {
    const envelope = withTouch(this, nowMs);
    if (envelope === this) return undefined;
    this.advance(envelope);
    this.#sentTouchMs = this.touchedAtMs;
    return { kind: "delta", session: this.id, fields: fieldsOfTouch(this), commit: undefined };
  }

  /** Takes over an envelope that was derived from this session's. Revisions never go back. */
  advance(envelope: Envelope): void {
    if (envelope === this) return;
    this.createdAtMs = envelope.createdAtMs;
    this.absoluteExpiresAtMs = envelope.absoluteExpiresAtMs;
    this.idleMs = envelope.idleMs;
    this.idleStamp = envelope.idleStamp;
    this.touchedAtMs = envelope.touchedAtMs;
    this.revisions = joinVectors(this.revisions, envelope.revisions);
    this.unknown = envelope.unknown;
  }

  #fieldsOfBirth(): DeltaItem["fields"] {
    const { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs, unknown } = this;
    return { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs, unknown };
  }

  /**
   * A node that has a commit must also have its touch (P4). Another node may have made that touch
   * without reaching all of this node's peers, so each node sends it once itself.
   */
  #withUnsentTouch(fields: DeltaItem["fields"]): DeltaItem["fields"] {
    if (this.#sentTouchMs === this.touchedAtMs) return fields;
    this.#sentTouchMs = this.touchedAtMs;
    const sent = fieldsOfTouch(this);
    const unknown = overlay(sent.unknown, fields.unknown);
    Object.assign(sent, fields);
    if (unknown) sent.unknown = unknown;
    return sent;
  }

  // Changes from peers

  /**
   * Applies a commit that is new here. It is a gap if its author had seen revisions that are missing
   * here, because without them it could show half of a change.
   */
  applyCommit(commit: Commit): Applied {
    const { author, rev, seen, hlc, update } = commit;
    const isNext = rev === versionOf(this.revisions, author) + 1;
    const revisions = withVersion(this.revisions, author, rev);
    const isGap = !isNext || !dominates(revisions, commit.seen);
    if (isGap) return OUTCOMES.gap;
    let result = OUTCOMES.applied;
    if (update && this.isHot) {
      result = this.apply(update, 1, { writer: author, rev, seen, hlc });
      if (result.verdict === "applied") this.#documentChanged(update.length);
    } else if (update) {
      result = this.#appendPacked(update, 1, hlc);
    }
    if (result.verdict === "gap" || result.verdict === "rejected") return result;
    this.raiseHlc(hlc);
    this.revisions = revisions;
    return result.verdict === "known" ? OUTCOMES.applied : result;
  }

  /** Merges the document of a whole copy. The caller joins the envelopes. */
  applyState({ update, hlcMax }: StateItem): Applied {
    const wasHot = this.isHot;
    let result: Applied;
    if (wasHot || this.#packed) {
      const context = { writer: NO_WRITER, rev: 0, seen: EMPTY_VECTOR, hlc: hlcMax };
      result = this.open().apply(update, 2, context);
      if (result.verdict === "applied") this.#documentChanged(update.length);
      if (!wasHot) this.close();
    } else {
      result = this.#appendPacked(update, 2, hlcMax);
    }
    if (result.verdict === "applied" || result.verdict === "known") this.raiseHlc(hlcMax);
    return result;
  }

  /**
   * Validates an update and keeps it undecoded: a delta in format 1, or the first copy in format 2.
   * An entry above `hlcMax` is rejected, because later writes could not supersede it.
   */
  #appendPacked(update: Uint8Array, format: 1 | 2, hlcMax: Hlc): Applied {
    const inspected = inspectUpdate(update, format, hlcMax);
    if (!inspected) return OUTCOMES.rejected;
    let vector = this.stateVector;
    let followsDirectly = true;
    for (const { writer, fromInclusive, toExclusive } of inspected.ranges) {
      const known = versionOf(vector, writer);
      if (fromInclusive > known) return OUTCOMES.gap;
      if (fromInclusive < known) followsDirectly = false;
      vector = withVersion(vector, writer, toExclusive);
    }
    const isNew = vector !== this.stateVector;
    this.stateVector = vector;
    if (format === 2) {
      this.#pack(inspected.bytes);
    } else if (isNew) {
      this.#packed ??= new PackedDocument();
      this.#addedBytes += this.#packed.append(update, followsDirectly);
    }
    return isNew ? OUTCOMES.applied : OUTCOMES.known;
  }

  // Copies for peers and storage

  /** A whole copy. Opens the document if it has deltas to fold. */
  toState(): StateItem {
    const base = this.#packed?.deltaCount === 0 ? this.#packed.unpack().base : undefined;
    const update = base ?? this.open().encode();
    const { id, envelope, hlcMax } = this;
    return { kind: "state", session: id, envelope, hlcMax, update };
  }

  /** A whole copy in parts. Each claims only the revisions of writers that are complete with it. */
  toParts(bytesMax: Bytes): StateItem[] {
    const { id, envelope, revisions, hlcMax } = this;
    const parts = this.open().encodeParts(bytesMax);
    const complete = new Set<WriterId>();
    return parts.map(({ update, whole }, i) => {
      for (const writer of whole) complete.add(writer);
      const isLast = i === parts.length - 1;
      const claimed = revisions.filter((_, at) => complete.has(revisions[at & ~1] as WriterId));
      const partial = isLast ? envelope : replaced(envelope, { revisions: claimed });
      return { kind: "state", session: id, envelope: partial, hlcMax, update };
    });
  }

  // The digest

  /** Ends a change: the digest and the record are out of date. */
  markChanged(elapsedMs: Millis): void {
    this.changedAtMs = elapsedMs;
    this.isRecorded = false;
    this.knownDigest = undefined;
  }

  /** Computed on the first read after a change. */
  get digest(): Digest {
    return (this.knownDigest ??= this.digestOf(this.stateVector, this));
  }

  /** Gives an event the digest of this moment, without computing it unless it is read. */
  withDigest<T extends object>(
    event: T,
    context: Pick<Context, "wantsDigests">,
  ): T & { readonly digest: Digest } {
    const extended = event as T & { digest: Digest };
    if (this.knownDigest) extended.digest = this.knownDigest;
    if (this.knownDigest || context.wantsDigests?.() === false) return extended;
    return withLazyDigest(event, this.lazyDigest());
  }

  /** A function that computes the digest of this moment. */
  lazyDigest(): () => Digest {
    const { knownDigest, stateVector, envelope } = this;
    return () => knownDigest ?? this.digestOf(stateVector, envelope);
  }

  /** The digest of this session when it had this vector and envelope. */
  digestOf(stateVector: VersionVector, envelope: Envelope): Digest {
    this.#fieldsDigest = this.#digester.ofFields(envelope.unknown, this.#fieldsDigest);
    return this.#digester.ofSession(this.id, stateVector, envelope, this.#fieldsDigest);
  }

  // Hot and cold

  /** Whether so many deltas wait that the document is better opened. More are likely to come. */
  shouldTurnHot(deltasMax: number): boolean {
    const deltaCount = this.#packed?.deltaCount ?? 0;
    return deltaCount > deltasMax || (deltaCount > 2 && this.#hasGrownBy(COLD_ADDED_BYTES));
  }

  /** Unpacks the document if it is packed. */
  open(): this {
    if (this.isHot) return this;
    const writerCount = this.stateVector.length;
    const { base, deltas = [] } = this.#packed?.unpack() ?? {};
    this.load(base, deltas);
    assert(this.stateVector.length >= writerCount, "a session forgot a writer", this.id);
    if (deltas.length > 0) {
      // The folded document replaces the record, so that the next reader need not fold again.
      this.#packed = undefined;
      this.isRecorded = false;
    }
    return this;
  }

  /** Packs the document if it is open. */
  close(): void {
    if (this.isHot && !this.#packed) this.#pack(this.encode());
    this.unload();
  }

  #pack(encoded: Uint8Array): void {
    this.#packed = PackedDocument.of(encoded);
    this.#measuredBytes = this.#packed.length;
    this.#addedBytes = 0;
  }

  #documentChanged(addedBytes: Bytes): void {
    this.#packed = undefined;
    this.#addedBytes += addedBytes - this.takeOverwrittenBytes();
    if (this.#addedBytes < 0) {
      this.#measuredBytes = Math.max(0, this.#measuredBytes + this.#addedBytes);
      this.#addedBytes = 0;
    }
    if (!this.#hasGrownBy(HOT_ADDED_BYTES)) return;
    // Encoding leaves out overwritten entries, so they stop counting against the limits.
    this.#measuredBytes = PackedDocument.lengthOf(this.encode());
    this.#addedBytes = 0;
  }

  #hasGrownBy(bytesMin: Bytes): boolean {
    return this.#addedBytes > Math.max(bytesMin, this.#measuredBytes);
  }

  // Records
  //
  // Records exist only in memory, so their layout is free to change.

  /**
   * The record of a cold session, valid until the next call. Undefined if the session must stay an
   * object, because it is large or has a field that a record would not return unchanged.
   */
  toRecord(): Uint8Array | undefined {
    assert(!this.isHot, "a hot session cannot become a record", this.id);
    if (this.#measuredBytes + this.#addedBytes > RECORD_DOCUMENT_BYTES_MAX) return undefined;
    const { digest, idleStamp, revisions, stateVector } = this;
    const fields: RecordedFields = this.#digester.ofFields(this.unknown, this.#fieldsDigest);
    const fieldBytes = fields.bytes ?? encodeFields(this.unknown);
    if (!fieldBytes) return undefined;

    const out = recordWriter.begin().uint32(digest.a).uint32(digest.b).float(this.changedAtMs);
    out.float(this.absoluteExpiresAtMs).float(usedAtMs(this)).float(this.idleMs);
    out.below(this.absoluteExpiresAtMs, this.createdAtMs);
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
    if (hasExactUse(this.unknown)) out.float(this.touchedAtMs);
    out.number(this.documentHlcMax - idleStamp.hlc).number(this.heardAtMs);
    out.number(this.pushedSeq).below(this.pushedSeq, this.firstSeq);
    const { checkpoint } = this;
    out.number(this.foldFromClock).number(checkpoint?.seq ?? 0);
    for (let i = 0; checkpoint && i < writers.length; i += 2) {
      out.number(versionOf(checkpoint.stateVector, writers[i] as WriterId));
    }
    out.number(this.#measuredBytes).number(this.#addedBytes);
    (this.#packed ?? new PackedDocument()).write(out);
    return out.end();
  }

  /** The cold session in a record. It shares no memory with the record. */
  static fromRecord(id: SessionId, record: RecordView, digester: SessionDigester): Session {
    const reader = new RecordReader(record);
    const digest = { a: reader.uint32(), b: reader.uint32() };
    const changedAtMs = reader.float();
    const absoluteExpiresAtMs = reader.float();
    const lastUseMs = reader.float();
    const idleMs = reader.float();
    const createdAtMs = reader.below(absoluteExpiresAtMs);
    const writers: WriterId[] = [];
    let revisions = EMPTY_VECTOR;
    let stateVector = EMPTY_VECTOR;
    for (let left = reader.number(); left > 0; left--) {
      const writer = reader.float() as WriterId;
      writers.push(writer);
      revisions = appended(revisions, writer, reader.number());
      stateVector = appended(stateVector, writer, reader.number());
    }
    const hlc = reader.float() as Hlc;
    const idleWriterNumber = reader.number();
    const writer = idleWriterNumber === 0 ? reader.number() : writers[idleWriterNumber - 1];
    const idleStamp = { hlc, writer: writer as WriterId };
    const fields = readFields(reader);
    const unknown = fields?.of ?? NO_FIELDS;
    const touchedAtMs = hasExactUse(unknown) ? reader.float() : lastUseMs;

    const session = new Session(
      id,
      { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs, revisions, unknown },
      digester,
    );
    session.documentHlcMax = (hlc + reader.number()) as Hlc;
    session.heardAtMs = reader.number();
    session.pushedSeq = reader.number();
    session.firstSeq = reader.below(session.pushedSeq);
    session.foldFromClock = reader.number();
    session.checkpoint = readCheckpoint(reader, writers);
    session.#measuredBytes = reader.number();
    session.#addedBytes = reader.number();
    session.#packed = PackedDocument.read(reader);
    session.stateVector = stateVector;
    session.changedAtMs = changedAtMs;
    session.#fieldsDigest = fields;
    session.knownDigest = digest;
    session.summedDigest = digest;
    session.countedBytes = session.takenBytes;
    session.isRecorded = true;
    return session;
  }
}

const recordWriter = new RecordWriter();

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

function readCheckpoint(reader: RecordReader, writers: readonly WriterId[]): Session["checkpoint"] {
  const seq = reader.number();
  if (seq === 0) return undefined;
  let stateVector = EMPTY_VECTOR;
  for (const writer of writers) stateVector = appended(stateVector, writer, reader.number());
  return { seq, stateVector };
}

/** Named fields with their digest, and with their bytes if they came from a record. */
interface RecordedFields extends FieldsDigest {
  readonly bytes?: Uint8Array;
}

const JOINS: readonly Join[] = ["max", "min", "or", "last"];
const LONE_SURROGATE = /\p{Surrogate}/u;
const NO_BYTES = new Uint8Array(0);

/** Named fields as one flat array in Yjs' encoding, or undefined if that would alter a value. */
function encodeFields(fields: Envelope["unknown"]): Uint8Array | undefined {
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
  const fields = new Map<string, UnknownField>();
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
  if (typeof value === "string") return !LONE_SURROGATE.test(value);
  if (Array.isArray(value)) return value.every(isPlain);
  if (typeof value !== "object") return false;
  if (value instanceof Uint8Array) return value.constructor === Uint8Array;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  return Object.entries(value).every(([key, inner]) => !LONE_SURROGATE.test(key) && isPlain(inner));
}
