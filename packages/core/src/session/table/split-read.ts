/**
 * Reads a session without its large attributes, so that a request pays only for those that it uses
 * (bench: list).
 *
 * Top-level attributes merge independently. So the entries of the small ones form a correct document
 * of their own, and a commit to them needs no other. The session itself stays packed, and appends
 * that commit as it appends a peer's.
 */
import type { Bytes, WriterId } from "../../ids.js";
import type { VersionVector } from "../../messages.js";
import { PART, SESSION_MARKER_KEY } from "../document/assignments.js";
import { afterVarint, ARRAY, TEXT, textDecoder, varintAt } from "../document/bytes.js";
import {
  locateEntries,
  readValue,
  type StoredEntry,
  type UpdateFormat,
  type WriterSpan,
} from "../document/codec.js";
import { SessionDocument } from "../document/document.js";
import { pathOf } from "../document/entries.js";
import { ParsedEntry } from "../document/entry-tree.js";
import type { Step } from "../document/keys.js";
import { type CounterIntents, sizeOfName } from "../document/values.js";
import {
  type Base,
  compareEntries,
  Fields,
  isUntouched,
  readSnapshot,
  sizeOfView,
  type Snapshot,
  type View,
} from "../document/view.js";

/** An attribute is large from this size on. A session is split if those are most of it. */
const LARGE_BYTES: Bytes = 4_096;

/** A smaller session is always read whole. */
export const SPLIT_BYTES_MIN: Bytes = 2 * LARGE_BYTES;

/** A snapshot that lacks a session's large attributes. */
export interface SmallSnapshot extends Snapshot {
  readonly omitted: readonly string[];
  /** An upper bound on their size, as `sessionBytesMax` counts it. */
  readonly omittedBytes: Bytes;
}

/** Splits an unpacked session. Undefined if that would save little. */
export function smallSnapshotOf(root: View): SmallSnapshot | undefined {
  const { fields } = root;
  if (fields.bytes < SPLIT_BYTES_MIN) return undefined;
  const omitted = fields.names.filter(
    (_, at) => sizeOfView(fields.views[at] as View) >= LARGE_BYTES,
  );
  let [small, omittedBytes] = [fields, 0];
  for (const name of omitted) {
    omittedBytes += sizeOfName(name) + sizeOfView(fields.get(name) as View);
    small = small.with(name, undefined);
  }
  if (2 * omittedBytes < fields.bytes) return undefined;
  return { ...readSnapshot({ ...root, fields: small, memo: undefined }), omitted, omittedBytes };
}

/** One of the updates that a packed session consists of. */
export interface Update {
  readonly update: Uint8Array;
  readonly format: UpdateFormat;
}

/** Consecutive entries of one writer in one update, all in the same attribute. */
interface Run {
  readonly attribute: Attribute;
  readonly writer: WriterId;
  readonly index: number;
  /** Where each entry begins. */
  readonly offsets: number[];
}

/** What a scan has found of one top-level attribute. */
interface Attribute {
  bytes: Bytes;
  /** An upper bound on its size, as `sessionBytesMax` counts it. */
  sizeMax: Bytes;
  /** The entries at the attribute's own key, and the update that each lies in. */
  readonly own: { update: Uint8Array; writer: WriterId; index: number; at: number }[];
}

interface Scanned extends Update {
  readonly spans: readonly WriterSpan[];
  readonly runs: readonly Run[];
}

/** A packed session with large attributes. Later changes to the session do not affect it. */
export class SplitRead {
  readonly #updates: readonly Scanned[];
  readonly #large: ReadonlyMap<Attribute, string>;

  private constructor(updates: readonly Scanned[], large: ReadonlyMap<Attribute, string>) {
    this.#updates = updates;
    this.#large = large;
  }

  /** Scans a session's validated updates. Undefined if a split would save little. */
  static of(updates: readonly Update[]): SplitRead | undefined {
    const attributes = new Map<string, Attribute>();
    const scanned = updates.map((update) => scan(update, attributes));
    // With `together: "all"`, one attribute decides whether the others are visible.
    if (attributes.has(SESSION_MARKER_KEY)) return undefined;
    const large = new Map<Attribute, string>();
    let surplus = 0;
    for (const attribute of attributes.values()) {
      const name = attribute.bytes >= LARGE_BYTES ? nameIfVisible(attribute) : undefined;
      if (name !== undefined) large.set(attribute, name);
      surplus += name === undefined ? -attribute.bytes : attribute.bytes;
    }
    return surplus > 0 ? new SplitRead(scanned, large) : undefined;
  }

  smallSnapshot(): SmallSnapshot {
    const document = this.#documentOf(({ attribute }) => !this.#large.has(attribute));
    const { value, base } = document.read();
    const omittedBytes = [...this.#large.keys()].reduce((sum, { sizeMax }) => sum + sizeMax, 0);
    const omitted = [...this.#large.values()];
    return { value, base: new SmallBase(base, document), omitted, omittedBytes };
  }

  /** The whole session. */
  snapshot(): Snapshot {
    return this.#documentOf(() => true).read();
  }

  #documentOf(isWanted: (run: Run) => boolean): SessionDocument {
    const document = SessionDocument.create();
    for (const { update, spans, runs } of this.#updates) {
      const entries = runs.filter(isWanted).flatMap(({ writer, index, offsets }) => {
        return offsets.map((at, i) => entryAt({ update, writer, index: index + i, at }));
      });
      const ofWriter = (span: WriterSpan) => entries.filter(({ writer }) => writer === span.writer);
      document.applyParsed(spans.map((span) => ({ ...span, entries: ofWriter(span) })));
    }
    return document;
  }
}

const SLASH = 0x2f;
const TILDE = 0x7e;
/** What follows a tilde where a key leads into a list or a counter: `@`, `=`, `+` or `-`. */
const STEP_SIGNS: readonly unknown[] = [0x40, 0x3d, 0x2b, 0x2d];
/** The tag and the eight bytes of an entry's clock. */
const CLOCK_BYTES = 9;
/** Inside an `atomic` value, `true` takes one byte and counts as six. */
const ATOMIC_SIZE_FACTOR = 6;

/** Assigns an update's entries to their attributes, without decoding them. */
function scan({ update, format }: Update, attributes: Map<string, Attribute>): Scanned {
  const runs: Run[] = [];
  let run: Run | undefined;
  let [nameAt, nameLength] = [0, 0];
  const spans = locateEntries(update, format, (writer, index, at, end) => {
    // An entry is `[key, clock, payload, role]`. Anything else counts as the attribute "".
    const hasKey = update[at] === ARRAY && update[at + 2] === TEXT && end > at + 3;
    const keyAt = hasKey ? afterVarint(update, at + 3) : at;
    const keyEnd = hasKey ? keyAt + varintAt(update, at + 3) : at;
    const length = firstStepEnd(update, keyAt, keyEnd) - keyAt;
    const follows = run?.writer === writer && run.index + run.offsets.length === index;
    if (!run || !follows || length !== nameLength || !isEqualAt(update, keyAt, nameAt, length)) {
      const key = textDecoder.decode(update.subarray(keyAt, keyAt + length));
      const attribute = attributes.get(key) ?? { bytes: 0, sizeMax: 0, own: [] };
      attributes.set(key, attribute);
      runs.push((run = { attribute, writer, index, offsets: [] }));
      [nameAt, nameLength] = [keyAt, length];
    }
    const { attribute, offsets } = run;
    const payloadAt = keyEnd + CLOCK_BYTES;
    const mayBeAtomic = payloadAt < end && update[payloadAt] === ARRAY;
    offsets.push(at);
    attribute.bytes += end - at;
    attribute.sizeMax +=
      end - at + (mayBeAtomic ? (ATOMIC_SIZE_FACTOR - 1) * (end - payloadAt) : 0);
    if (keyAt + length === keyEnd) attribute.own.push({ update, writer, index, at });
  });
  return { update, format, spans, runs };
}

function firstStepEnd(bytes: Uint8Array, keyAt: number, keyEnd: number): number {
  for (let at = keyAt + 1; at < keyEnd; at++) {
    if (bytes[at] === SLASH || (bytes[at] === TILDE && STEP_SIGNS.includes(bytes[at + 1])))
      return at;
  }
  return keyEnd;
}

function isEqualAt(bytes: Uint8Array, a: number, b: number, length: Bytes): boolean {
  for (let i = 0; i < length; i++) if (bytes[a + i] !== bytes[b + i]) return false;
  return true;
}

function entryAt({ update, writer, index, at }: Attribute["own"][number]): StoredEntry {
  return { writer, index, raw: readValue(update.subarray(at)) };
}

/** The attribute's name if its own entry proves that it exists, whatever lies beneath. */
function nameIfVisible({ own }: Attribute): string | undefined {
  const entries = own.map(entryAt).flatMap((entry) => {
    const path = pathOf(entry);
    return path ? [new ParsedEntry(path.key, path.steps[0] as Step, entry, undefined)] : [];
  });
  const latest = entries.sort(compareEntries).at(-1);
  const kind = latest?.role === PART ? undefined : latest?.leaf.kind;
  return kind === undefined || kind === "cleared" || kind === "unknown" ? undefined : latest?.name;
}

/** What a request has read of a packed session's small attributes. */
export class SmallBase implements Base {
  readonly root: Base["root"];
  readonly identities: Base["identities"];
  readonly handedOut: Base["handedOut"];
  intents: CounterIntents | undefined;
  /** These attributes as a document, to which a commit may be made. */
  readonly document: SessionDocument;
  readonly #stateVector: VersionVector;

  constructor({ root, identities, handedOut }: Base, document: SessionDocument) {
    this.root = root;
    this.identities = identities;
    this.handedOut = handedOut;
    this.document = document;
    this.#stateVector = document.stateVector;
  }

  /** Whether a commit was made to `document`, and not to the unpacked session. */
  get hasCommit(): boolean {
    return this.document.stateVector !== this.#stateVector;
  }
}

/** What a request has read once it has also used a large attribute. */
export class JoinedBase implements Base {
  intents: CounterIntents | undefined;
  /** The same version of the session, read whole. Only its `omitted` attributes are handed out. */
  readonly whole: Snapshot;
  readonly #small: Base;
  readonly #omitted: readonly string[];
  #root: View | undefined;
  #identities: Base["identities"] | undefined;

  constructor(small: Base, whole: Snapshot, omitted: readonly string[]) {
    this.intents = small.intents;
    this.whole = whole;
    this.#small = small;
    this.#omitted = omitted;
  }

  get root(): View {
    if (this.#root) return this.#root;
    const [small, whole] = [this.#small.root, this.whole.base.root as View];
    let fields = small?.fields ?? Fields.EMPTY;
    for (const name of this.#omitted) fields = fields.with(name, whole.fields.get(name));
    const hidden = [...new Set([...(small?.hidden ?? []), ...(whole.hidden ?? [])])];
    return (this.#root = { ...whole, fields, hidden, memo: undefined });
  }

  get identities(): Base["identities"] {
    return (this.#identities ??= new Map([
      ...this.whole.base.identities,
      ...this.#small.identities,
    ]));
  }

  get handedOut(): Base["handedOut"] {
    return [...this.#small.handedOut, ...this.whole.base.handedOut];
  }

  /** Lets a request that only reads leave a packed session's document unbuilt. */
  isUntouched(value: unknown): boolean {
    const { whole } = this;
    const smallRoot = this.#small.root;
    if (this.intents || !whole.base.isUntouched) return false;
    const small = { ...(value as Record<string, unknown>) };
    const large = Object.fromEntries(this.#omitted.map((name) => [name, small[name]]));
    for (const name of this.#omitted) delete small[name];
    const isSmallSame = smallRoot ? isUntouched(smallRoot, small) : Object.keys(small).length === 0;
    return isSmallSame && whole.base.isUntouched({ ...whole.value, ...large });
  }
}
