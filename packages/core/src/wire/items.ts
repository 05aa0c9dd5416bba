/** Encodes and decodes items (sessions, changes and tombstones), for messages and the disk. */
import { LIFE_MS_MAX } from "../config.js";
import { isWriterId, type SessionId } from "../ids.js";
import type {
  ChangedFields,
  Commit,
  DeltaItem,
  Envelope,
  Item,
  Join,
  ReadableItem,
  NamedField,
  UnreadableItem,
  WholeItem,
} from "../messages.js";
import { isWellFormed, pack, unpackr } from "./message-pack.js";
import {
  isPresent,
  Malformed,
  readArray,
  readBytes,
  readCount,
  readHlc,
  readSession,
  readStamp,
  readText,
  readTime,
  readVector,
  readWriter,
  type Wire,
  withoutTrailingNulls,
} from "./fields.js";

/** The number of each kind of item on the wire. */
export const ITEM_CODES: Readonly<Record<Item["kind"], number>> = {
  tombstone: 0,
  state: 1,
  delta: 2,
  // Codes 3 and 5 are taken by records that exist only on disk: the member list, and an expired
  // copy that a new session replaced.
  unreadable: 4,
};

// Encoding

export function itemToWire(item: Item): Wire {
  const code = ITEM_CODES[item.kind];
  switch (item.kind) {
    case "tombstone": {
      const { absoluteExpiresAtMs, regeneratedAtMs, destroyedAtMs = null } = item;
      return withoutTrailingNulls([
        item.session,
        code,
        absoluteExpiresAtMs,
        regeneratedAtMs,
        destroyedAtMs,
      ]);
    }
    case "state":
      return withoutTrailingNulls([
        item.session,
        code,
        envelopeToWire(item.envelope),
        item.hlcMax,
        item.update,
        item.unsharedWriters ?? null,
      ]);
    case "delta": {
      const commit = item.commit ? commitToWire(item.commit) : null;
      return [item.session, code, envelopeToWire(item.fields), commit];
    }
    case "unreadable":
      return [item.session, code, item.reason, item.bytes];
  }
}

/** Encodes a single item, in the same format as inside a message. */
export function packItem(item: Item): Uint8Array {
  return new Uint8Array(pack(itemToWire(item)));
}

export function envelopeToWire(
  fields: DeltaItem["fields"] & Partial<Pick<Envelope, "revisions">>,
): Wire {
  return withoutTrailingNulls([
    fields.createdAtMs ?? null,
    fields.absoluteExpiresAtMs ?? null,
    fields.idleMs ?? null,
    fields.idleStamp?.hlc ?? null,
    fields.idleStamp?.writer ?? null,
    fields.touchedAtMs ?? null,
    fields.revisions ?? null,
    fields.named && fields.named.size > 0 ? namedToWire(fields.named) : null,
  ]);
}

function namedToWire(named: Envelope["named"]): Wire {
  const wire = [];
  for (const [name, { join, value, stamp }] of named) {
    wire.push([name, join, value, stamp.hlc, stamp.writer]);
  }
  return wire;
}

export function commitToWire(commit: Commit): Wire {
  return [commit.author, commit.rev, commit.seen, commit.hlc, commit.update ?? null];
}

// Decoding

/** Items of a kind that this version does not know are left out. */
export function readItems(value: unknown): Item[] {
  return readArray(value, "items")
    .map(readItem)
    .filter((known) => known !== undefined);
}

/** Like `readItems`, but also leaves out deltas. */
export function readWholeItems(value: unknown): WholeItem[] {
  return readItems(value).filter(isWhole);
}

export function isWhole(item: Item): item is WholeItem {
  return item.kind === "unreadable" ? !item.isChange : item.kind !== "delta";
}

/** Decodes an item. An unknown kind gives undefined, and a malformed one an `unreadable` item. */
export function readItem(value: unknown): Item | undefined {
  const w = readArray(value, "item");
  const id = readSession(w[0]);
  if (w[1] === ITEM_CODES.unreadable) return readForwardedItem(id, w);
  try {
    return readableItem(id, w);
  } catch (error) {
    const reason = error instanceof Error ? error.message : "undecodable";
    const isChange = w[1] === ITEM_CODES.delta;
    const kind = { kind: "unreadable", isChange, isPassedOn: false } as const;
    return { ...kind, session: id, reason, bytes: new Uint8Array(pack(w)) };
  }
}

/** Decodes an item that another node forwarded because it could not read it. This node may. */
function readForwardedItem(id: SessionId, [, , reason, inner]: readonly unknown[]): Item {
  const packed = readBytes(inner).slice();
  const unreadable: UnreadableItem = {
    kind: "unreadable",
    session: id,
    isChange: false,
    isPassedOn: true,
    reason: readText(reason, "reason"),
    bytes: packed,
  };
  if (!isWellFormed(packed)) return unreadable;
  try {
    // Decode from a separate view, because msgpackr adds a property to the array that it reads.
    const w = readArray(unpackr.unpack(packed.subarray()), "item");
    return (w[0] === id ? readableItem(id, w) : undefined) ?? unreadable;
  } catch {
    return unreadable;
  }
}

function readableItem(id: SessionId, w: readonly unknown[]): ReadableItem | undefined {
  switch (w[1]) {
    case ITEM_CODES.tombstone: {
      const absoluteExpiresAtMs = readTime(w[2], "absoluteExpiresAt");
      const regeneratedAtMs = readTime(w[3], "regeneratedAt");
      const kind = "tombstone";
      if (typeof w[4] !== "number")
        return { kind, session: id, absoluteExpiresAtMs, regeneratedAtMs };
      const destroyedAtMs = readTime(w[4], "destroyedAt");
      return { kind, session: id, absoluteExpiresAtMs, regeneratedAtMs, destroyedAtMs };
    }
    case ITEM_CODES.state: {
      const envelope = readWholeEnvelope(w[2]);
      const [hlcMax, update, unsharedWriters] = [readHlc(w[3]), readBytes(w[4]), w[5]];
      return Array.isArray(unsharedWriters) && unsharedWriters.every(isWriterId)
        ? { kind: "state", session: id, envelope, hlcMax, update, unsharedWriters }
        : { kind: "state", session: id, envelope, hlcMax, update };
    }
    case ITEM_CODES.delta: {
      const commit = w[3] === null ? undefined : readCommit(w[3]);
      return { kind: "delta", session: id, fields: readEnvelopeFields(w[2]), commit };
    }
    default:
      return undefined;
  }
}

const NO_FIELDS: DeltaItem["fields"] = {};

function readEnvelopeFields(value: unknown): DeltaItem["fields"] {
  const w = readArray(value, "envelope");
  if (w.length === 0) return NO_FIELDS;
  const [createdAt, absoluteExpiresAt, idle, idleHlc, idleWriter, touchedAt, , named] = w;
  // Assign the fields one by one, because V8 gives each spread object a shape of its own.
  const fields: ChangedFields = {};
  if (isPresent(createdAt)) fields.createdAtMs = readTime(createdAt, "createdAt");
  if (isPresent(absoluteExpiresAt)) {
    fields.absoluteExpiresAtMs = readTime(absoluteExpiresAt, "absoluteExpiresAt");
  }
  if (isPresent(idle)) {
    fields.idleMs = readIdleTime(idle);
    fields.idleStamp = readStamp(idleHlc, idleWriter);
  }
  if (isPresent(touchedAt)) fields.touchedAtMs = readTime(touchedAt, "touchedAt");
  if (isPresent(named)) fields.named = readNamedFields(named);
  return fields;
}

export function readWholeEnvelope(value: unknown): Envelope {
  const w = readArray(value, "envelope");
  return {
    createdAtMs: readTime(w[0], "createdAt"),
    absoluteExpiresAtMs: readTime(w[1], "absoluteExpiresAt"),
    idleMs: readIdleTime(w[2]),
    idleStamp: readStamp(w[3], w[4]),
    touchedAtMs: readTime(w[5], "touchedAt"),
    revisions: readVector(w[6]),
    named: isPresent(w[7]) ? readNamedFields(w[7]) : new Map(),
  };
}

/** Reads an idle time. Stored sessions can have Infinity or NaN, which become `LIFE_MS_MAX`. */
function readIdleTime(value: unknown): number {
  return Number.isNaN(value) || value === Infinity ? LIFE_MS_MAX : readTime(value, "idle");
}

const JOINS: readonly Join[] = ["max", "min", "or", "last"];

function readNamedFields(value: unknown): ReadonlyMap<string, NamedField> {
  const fields = new Map<string, NamedField>();
  for (const field of readArray(value, "unknown fields")) {
    const w = readArray(field, "unknown field");
    const join = JOINS[JOINS.indexOf(w[1] as Join)];
    if (!join) throw new Malformed("an unknown field has an unknown join");
    const name = readText(w[0], "field name");
    fields.set(name, { join, value: withCopiedBytes(w[2]), stamp: readStamp(w[3], w[4]) });
  }
  return fields;
}

/** Replaces views of the frame in a decoded value with copies. */
function withCopiedBytes(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(withCopiedBytes);
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, withCopiedBytes(part)]),
  );
}

export function readCommit(value: unknown): Commit {
  const [author, rev, seen, commitHlc, update] = readArray(value, "commit");
  return {
    author: readWriter(author),
    rev: readCount(rev, "rev"),
    seen: readVector(seen),
    hlc: readHlc(commitHlc),
    update: update === null ? undefined : readBytes(update),
  };
}
