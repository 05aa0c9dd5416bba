/**
 * Encodes a packed session and its metadata as a *record*: bytes in a `RecordMap`. Records never
 * leave the process, so their layout is free to change.
 */
import type { Bytes, Hlc, Millis, WriterId } from "../../ids.js";
import type { Envelope, Join, NamedField, VersionVector } from "../../messages.js";
import { ByteWriter, RecordReader, type RecordView } from "../document/bytes.js";
import { readValue } from "../document/codec.js";
import type { Digest, FieldsDigest } from "./digests.js";
import { hasSeparateLastUse, type Lifetimes, usedAtMs } from "../life/expiry.js";
import { hasLoneSurrogate } from "../document/keys.js";
import { NO_FIELDS } from "../life/named-fields.js";
import { NO_BYTES, PackedDocument } from "./packed-document.js";
import { EMPTY_VECTOR, joinVectors, versionOf } from "../life/version-vector.js";

/** The public fields of a session that its record keeps. */
interface PublicContent extends Envelope {
  readonly stateVector: VersionVector;
  readonly documentHlcMax: Hlc;
  readonly changedAtMs: Millis;
  readonly heardAtMs: Millis;
  readonly firstSeq: number;
  readonly pushedSeq: number;
}

/** The private fields of a session that its record keeps. */
interface PrivateContent {
  readonly digest: Digest;
  readonly fieldsDigest: FieldsDigest | undefined;
  readonly packed: PackedDocument | undefined;
  readonly measuredBytes: Bytes;
  readonly addedBytes: Bytes;
}

const recordWriter = new ByteWriter();
const fieldsWriter = new ByteWriter();

/**
 * Packs a session into a record, which is valid until the next call. Returns undefined if a field
 * would not survive the round trip.
 */
export function packSession(
  session: PublicContent,
  content: PrivateContent & { readonly fieldsDigest: FieldsDigest },
): Uint8Array | undefined {
  const { digest, fieldsDigest: fields, packed, measuredBytes, addedBytes } = content;
  const { idleStamp, revisions, stateVector } = session;
  const fieldBytes = encodeFields(session.named);
  if (!fieldBytes) return undefined;

  const out = recordWriter.reset().uint32(digest.a).uint32(digest.b).float(session.changedAtMs);
  out.float(session.absoluteExpiresAtMs).float(usedAtMs(session)).float(session.idleMs);
  out.number(addedBytes).below(session.absoluteExpiresAtMs, session.createdAtMs);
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
  if (hasSeparateLastUse(session.named)) out.float(session.touchedAtMs);
  out.number(session.documentHlcMax - idleStamp.hlc).number(session.heardAtMs);
  out.number(session.pushedSeq).below(session.pushedSeq, session.firstSeq);
  out.number(measuredBytes);
  (packed ?? new PackedDocument()).write(out);
  return out.end();
}

/** Decodes a record. The result shares no memory with it. */
export function unpackSession(record: RecordView): PublicContent & PrivateContent {
  const reader = new RecordReader(record).skip(FIELD_OFFSETS.changedAt);
  const changedAtMs = reader.float();
  const absoluteExpiresAtMs = reader.float();
  const lastUseMs = reader.float();
  const idleMs = reader.float();
  const addedBytes = reader.number();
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
  const fieldsDigest = readFields(reader);
  const named = fieldsDigest?.of ?? NO_FIELDS;
  const touchedAtMs = hasSeparateLastUse(named) ? reader.float() : lastUseMs;
  const documentHlcMax = (hlc + reader.number()) as Hlc;
  const heardAtMs = reader.number();
  const pushedSeq = reader.number();
  const firstSeq = reader.below(pushedSeq);
  const measuredBytes = reader.number();
  return {
    createdAtMs,
    absoluteExpiresAtMs,
    idleMs,
    idleStamp: { hlc, writer: writer as WriterId },
    touchedAtMs,
    revisions,
    named,
    stateVector,
    documentHlcMax,
    changedAtMs,
    heardAtMs,
    firstSeq,
    pushedSeq,
    digest: digestIn(record),
    fieldsDigest,
    packed: PackedDocument.read(reader),
    measuredBytes,
    addedBytes,
  };
}

/**
 * Byte offsets in a packed session's record, so that anti-entropy and the expiry sweep need not
 * decode whole records.
 */
const FIELD_OFFSETS = {
  a: 0,
  b: 4,
  changedAt: 8,
  absoluteExpiresAt: 16,
  usedAt: 24,
  idle: 32,
  added: 40,
} as const;

/** Reads the session's digest from its record. */
export function digestIn({ view, fromInclusive }: RecordView): Digest {
  return {
    a: view.getUint32(fromInclusive + FIELD_OFFSETS.a),
    b: view.getUint32(fromInclusive + FIELD_OFFSETS.b),
  };
}

/** Reads from a record when its session last changed. */
export function changedAtIn({ view, fromInclusive }: RecordView): Millis {
  return view.getFloat64(fromInclusive + FIELD_OFFSETS.changedAt);
}

/** Whether the record's session has changed since its size was last measured. */
export function isEstimatedIn({ view, fromInclusive }: RecordView): boolean {
  return view.getUint8(fromInclusive + FIELD_OFFSETS.added) > 0;
}

/** Reads the fields of a record that decide when its session expires. */
export function lifetimesIn({ view, fromInclusive }: RecordView): Lifetimes {
  return {
    absoluteExpiresAtMs: view.getFloat64(fromInclusive + FIELD_OFFSETS.absoluteExpiresAt),
    touchedAtMs: view.getFloat64(fromInclusive + FIELD_OFFSETS.usedAt),
    idleMs: view.getFloat64(fromInclusive + FIELD_OFFSETS.idle),
  };
}

/** Extends a vector under construction. A literal has no spare capacity, unlike a grown array. */
function appended(vector: VersionVector, writer: WriterId, count: number): VersionVector {
  if (count === 0) return vector;
  if (vector.length === 0) return [writer, count];
  (vector as number[]).push(writer, count);
  return vector;
}

const JOINS: readonly Join[] = ["max", "min", "or", "last"];

/**
 * Encodes extension fields as one flat array in Yjs' encoding. Undefined if that alters a value.
 */
function encodeFields(fields: Envelope["named"]): Uint8Array | undefined {
  if (fields.size === 0) return NO_BYTES;
  const flat: unknown[] = [];
  for (const [name, { join, value, stamp }] of fields) {
    if (!survivesEncoding(value)) return undefined;
    flat.push(name, JOINS.indexOf(join), value, stamp.hlc, stamp.writer);
  }
  return fieldsWriter.reset().value(flat).end();
}

function readFields(reader: RecordReader): FieldsDigest | undefined {
  const length = reader.number();
  if (length === 0) return undefined;
  const a = reader.uint32() | 0;
  const b = reader.uint32() | 0;
  const bytes = new Uint8Array(length);
  reader.copyTo(bytes, 0, length);
  const flat = readValue(bytes) as unknown[];
  const fields = new Map<string, NamedField>();
  for (let i = 0; i < flat.length; i += 5) {
    fields.set(flat[i] as string, {
      join: JOINS[flat[i + 1] as number] as Join,
      value: flat[i + 2],
      stamp: { hlc: flat[i + 3] as Hlc, writer: flat[i + 4] as WriterId },
    });
  }
  return { of: fields, a, b };
}

function survivesEncoding(value: unknown): boolean {
  if (value === null || typeof value === "boolean") return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value === "string") return !hasLoneSurrogate(value);
  if (Array.isArray(value)) return value.every(survivesEncoding);
  if (typeof value !== "object") return false;
  if (value instanceof Uint8Array) return value.constructor === Uint8Array;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  return Object.entries(value).every(
    ([key, inner]) => !hasLoneSurrogate(key) && survivesEncoding(inner),
  );
}
