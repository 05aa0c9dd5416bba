/**
 * One session's document: it commits local operations and applies updates from peers.
 *
 * Every writer appends entries, `[key, hlc]` or `[key, hlc, payload]`, to an array of its own. Each
 * node drops superseded entries by itself, so deltas carry no deletions, and two documents with
 * equal state vectors show the same value.
 */
import { assert } from "../errors.js";
import { type Bytes, type Hlc, HLC_ZERO, type Stamp, type WriterId } from "../ids.js";
import type { VersionVector } from "../messages.js";
import type { Operation } from "./diff.js";
import { Entries, type FoldRule, type Merge } from "./entries.js";
import { EMPTY_VECTOR, versionOf, withVersion } from "./envelope.js";
import {
  cellKey,
  fieldKey,
  floorKey,
  listKeyOf,
  positionBetween,
  rangesSlotId,
  slotIdOf,
  slotKey,
  startKey,
} from "./keys.js";
import {
  type DocumentPart,
  encodeAppended,
  encodeDocument,
  encodeParts,
  parseUpdate,
  rawClock,
  type UpdateFormat,
} from "./update.js";
import {
  type Content,
  contentPayload,
  leafPayload,
  rangesPayload,
  slotPayload,
  totalsPayload,
} from "./values.js";
import { type Snapshot, type UpdateContext, type View, readSnapshot } from "./view.js";

export {
  advance,
  declareCounter,
  diff,
  type Difference,
  differenceOf,
  keepBase,
  type Operation,
  resetCounter,
} from "./diff.js";
export type { FoldRule, Merge } from "./entries.js";
export {
  atomic,
  type DiffLimits,
  type JsonObject,
  type JsonValue,
  UnsupportedValueError,
} from "./values.js";
export { type Base, readSnapshot, type Snapshot, type UpdateContext } from "./view.js";

/** Only `applied` changes the document. `gap` means that an earlier update is missing. */
export type ApplyVerdict = "applied" | "known" | "gap" | "rejected";

interface ApplyResult {
  readonly verdict: ApplyVerdict;
  /** The concurrent writes that the update is known to have met. */
  readonly merges: readonly Merge[];
}

/** How many merges one update reports. */
const MERGES_MAX = 16;

/** A document in memory: a map from key to entry, the ready value that they show, and a vector. */
export class SessionDocument {
  /** How many entries of each writer have arrived, including superseded ones. */
  stateVector: VersionVector = EMPTY_VECTOR;
  /** The clock of the last commit that wrote removal ranges, since the document was loaded. */
  foldedHlc: Hlc = HLC_ZERO;
  /** The highest clock of any entry or commit. */
  protected documentHlcMax: Hlc = HLC_ZERO;
  /** Undefined while the document is not loaded. */
  #entries: Entries | undefined;
  /** The results of `root`, `encode` and `rootSince`, until the next change. */
  #root: View | undefined;
  #encoded: Uint8Array | undefined;
  #recent: { readonly since: Hlc; readonly root: View | undefined } | undefined;

  protected constructor() {}

  /** An empty document. */
  static create(): SessionDocument {
    return new SessionDocument().load(undefined, []);
  }

  /** Loads the result of `encode` and the deltas that followed. Malformed updates are skipped. */
  static hydrate(bytes: Uint8Array, deltas: readonly Uint8Array[] = []): SessionDocument {
    return new SessionDocument().load(bytes, deltas);
  }

  protected load(base: Uint8Array | undefined, deltas: readonly Uint8Array[]): this {
    this.#entries = new Entries();
    this.stateVector = EMPTY_VECTOR;
    this.foldedHlc = HLC_ZERO;
    if (base) this.apply(base, 2);
    if (this.#entries.droppedCount === 0) this.#encoded = base;
    for (const delta of deltas) this.apply(delta, 1);
    return this;
  }

  /** Releases the entries and the value. The vector and the clock stay. */
  protected unload(): void {
    this.#entries = this.#root = this.#encoded = this.#recent = undefined;
  }

  /** Whether the entries are in memory. Reading, writing and encoding need them. */
  get isHot(): boolean {
    return this.#entries !== undefined;
  }

  get #loaded(): Entries {
    assert(this.#entries !== undefined, "a document is used while it is packed");
    return this.#entries;
  }

  /** An estimate of the document's memory, without its values. */
  get overheadBytes(): Bytes {
    return this.#loaded.overheadBytes;
  }

  /** By how much the document has certainly shrunk since the last call. */
  protected takeOverwrittenBytes(): Bytes {
    const entries = this.#loaded;
    const bytes = entries.overwrittenBytes;
    entries.overwrittenBytes = 0;
    return bytes;
  }

  get hasRemovals(): boolean {
    return this.#loaded.hasRemovals;
  }

  /** The next commit must be above this clock. */
  get hlcMax(): Hlc {
    return this.documentHlcMax;
  }

  /** What the session shows, or undefined if it is empty. */
  get root(): View | undefined {
    return (this.#root ??= this.#loaded.view());
  }

  /** The session as plain data, and the base for a later `diff`. */
  read(): Snapshot {
    return readSnapshot(this.root);
  }

  /** What the session would show if nothing had been written before `since`. */
  rootSince(since: Hlc): View | undefined {
    if (this.#recent?.since !== since) {
      const recent = new Entries();
      for (const entry of this.#loaded.list()) if (rawClock(entry.raw) >= since) recent.add(entry);
      this.#recent = { since, root: recent.view() };
    }
    return this.#recent.root;
  }

  /**
   * Writes `operations` as commit number `rev` of the stamp's writer. Returns the update to send,
   * in format 1, or undefined if there was nothing to write. The stamp must be later than every
   * entry. Increments go to the cells of `counterWriter`. With `fold`, the changed lists get ranges
   * in place of single removals.
   */
  commit(
    operations: readonly Operation[],
    stamp: Stamp,
    rev: number,
    counterWriter: WriterId = stamp.writer,
    fold?: FoldRule,
  ): Uint8Array | undefined {
    const { hlc, writer } = stamp;
    assert(hlc > this.documentHlcMax, "a commit is not above the clocks that it saw", hlc);
    const existing = this.#loaded;
    const clock = versionOf(this.stateVector, writer);
    const builder = new CommitBuilder(existing, stamp, clock, counterWriter);
    for (const operation of operations) builder.write(operation);
    const { entries } = builder;
    if (entries.length === 0) return undefined;
    const context = { writer, rev, seen: EMPTY_VECTOR };
    for (let i = 0; i < entries.length; i++) {
      existing.add({ writer, clock: clock + i, raw: entries[i] }, context);
    }
    if (fold) {
      for (const list of changedLists(entries)) {
        const removed = existing.foldRemovals(list, writer, fold);
        if (!removed) continue;
        const raw: RawEntry = [slotKey(list, rangesSlotId(writer)), hlc, rangesPayload(removed)];
        existing.add({ writer, clock: clock + entries.length, raw }, context);
        entries.push(raw);
        this.foldedHlc = hlc;
      }
    }
    this.raiseHlc(hlc);
    this.#advance(writer, clock + entries.length);
    // The next read would have to fetch from memory again what is in the processor's cache now.
    if (entries.length === 1) this.#root = existing.view();
    return encodeAppended({ writer, clock, entries });
  }

  /** Merges an untrusted update and never throws. Merges are reported only with a `context`. */
  apply(update: Uint8Array, format: UpdateFormat, context?: UpdateContext): ApplyResult {
    const parsed = parseUpdate(update, format, context?.hlc);
    const merges: Merge[] = [];
    if (!parsed) return { verdict: "rejected", merges };
    let isNews = false;
    for (const { writer, fromInclusive, toExclusive } of parsed) {
      const known = versionOf(this.stateVector, writer);
      if (fromInclusive > known) return { verdict: "gap", merges };
      if (toExclusive > known) isNews = true;
    }
    if (!isNews) return { verdict: "known", merges };
    for (const { writer, toExclusive, entries } of parsed) {
      const known = versionOf(this.stateVector, writer);
      for (const entry of entries) {
        if (entry.clock < known) continue;
        this.raiseHlc(rawClock(entry.raw));
        const merge = this.#loaded.add(entry, context?.writer === writer ? context : undefined);
        if (merge && merges.length < MERGES_MAX) merges.push(merge);
      }
      this.#advance(writer, toExclusive);
    }
    return { verdict: "applied", merges };
  }

  /** The whole document, in format 2. */
  encode(): Uint8Array {
    return (this.#encoded ??= encodeDocument(this.#loaded.list(), this.stateVector));
  }

  /** The whole document as updates of about `bytesMax` each. */
  encodeParts(bytesMax: Bytes): DocumentPart[] {
    return encodeParts(this.#loaded.list(), this.stateVector, bytesMax);
  }

  protected raiseHlc(hlc: Hlc): void {
    if (hlc > this.documentHlcMax) this.documentHlcMax = hlc;
  }

  #advance(writer: WriterId, count: number): void {
    this.stateVector = withVersion(this.stateVector, writer, count);
    this.#root = this.#encoded = this.#recent = undefined;
  }
}

type RawEntry = readonly [key: string, hlc: Hlc, payload?: unknown];

/** The keys of the lists in which `entries` insert, move or remove an element. */
function changedLists(entries: readonly RawEntry[]): Iterable<string> {
  let lists: Set<string> | undefined;
  for (const entry of entries) {
    const list = listKeyOf(entry[0]);
    if (list !== undefined) (lists ??= new Set()).add(list);
  }
  return lists ?? [];
}

/**
 * Turns operations into the entries of one commit, assigning element ids and counter totals.
 *
 * An edit of an element that has since been removed is still written: a node that has not heard of
 * the removal must show the edit to the user that made it (P5).
 */
class CommitBuilder {
  readonly entries: RawEntry[] = [];
  readonly #existing: Entries;
  readonly #stamp: Stamp;
  /** The index of the first new entry in its writer's array. */
  readonly #clock: number;
  readonly #counterWriter: WriterId;

  constructor(existing: Entries, stamp: Stamp, clock: number, counterWriter: WriterId) {
    this.#existing = existing;
    this.#stamp = stamp;
    this.#clock = clock;
    this.#counterWriter = counterWriter;
  }

  write(operation: Operation): void {
    const { key } = operation;
    switch (operation.kind) {
      case "set":
        return this.#content(key, operation.content);
      case "clear":
        return this.#push(key);
      case "insert":
        return this.#insert(key, operation.position, operation.content);
      case "move":
        // To an older node that has only a range for the element, a move would insert it again.
        if (this.#existing.isRemoved(key)) return;
        return this.#push(key, slotPayload(operation.position, leafPayload(operation.content)));
      case "start":
        return this.#push(startKey(key), operation.value);
      case "increment":
        // The totals were dropped with the element. Smaller ones must not replace them on a peer.
        if (this.#existing.cell(key, this.#counterWriter) === "removed") return;
        return this.#increment(key, operation.by);
      case "floor":
        return this.#push(
          floorKey(key, operation.writer),
          totalsPayload(operation.plus, operation.minus),
        );
    }
  }

  #push(key: string, payload?: unknown): void {
    const { hlc } = this.#stamp;
    this.entries.push(payload === undefined ? [key, hlc] : [key, hlc, payload]);
  }

  /** Writes a value at the attribute `key`. */
  #content(key: string, content: Content): void {
    if (content.kind === "counter") {
      const start = content.resetTo ?? 0;
      this.#push(startKey(key), start);
      this.#increment(key, content.total - start);
      return;
    }
    this.#push(key, contentPayload(content));
    this.#parts(key, content);
  }

  #parts(key: string, content: Content): void {
    if (content.kind === "object") {
      for (const [name, field] of content.fields) {
        this.#content(fieldKey(key, name), field);
      }
    } else if (content.kind === "list") {
      const position = positionBetween(undefined, undefined);
      for (const item of content.items) this.#insert(key, position, item);
    }
  }

  #insert(list: string, position: string, content: Content): void {
    const id = slotIdOf(this.#stamp.writer, this.#clock + this.entries.length);
    const key = slotKey(list, id);
    this.#push(key, slotPayload(position, contentPayload(content)));
    this.#parts(key, content);
  }

  #increment(key: string, by: number): void {
    if (by === 0) return;
    const writer = this.#counterWriter;
    const leaf = this.#existing.cell(key, writer);
    const { plus, minus } =
      leaf !== "removed" && leaf?.kind === "totals" ? leaf : { plus: 0, minus: 0 };
    const add = (total: number, more: number): number =>
      Math.min(total + Math.max(more, 0), Number.MAX_VALUE);
    this.#push(cellKey(key, writer), totalsPayload(add(plus, by), add(minus, -by)));
  }
}
