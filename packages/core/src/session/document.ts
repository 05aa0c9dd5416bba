/**
 * One session's document, which satisfies the merge laws M1–M8, M11 and M12.
 *
 * Every writer has a root array to which it appends entries, `[key, hlc]` or `[key, hlc, payload]`
 * (entry.ts). Which of them count is decided here and only from what they say. Dominated entries are
 * forgotten, which bounds the document, but that is each replica's own business: it is never sent in
 * deltas, never taken over from others, and no part of what makes two replicas equal. Equal state
 * vectors are.
 *
 * Of Yjs it is the encoding that is used: no `Y.Doc` is ever made.
 *
 * Not here: clocks and revisions, which are handed in; the envelope; which sessions are hydrated.
 */
import { assert } from "../assert.js";
import { type Hlc, HLC_ZERO, type Stamp } from "../hlc.js";
import type { Bytes, WriterId } from "../ids.js";
import type { VersionVector } from "../session-state.js";
import { encodeDocument, encodeParts, type StoredEntry } from "./document-update.js";
import { encodeAppended } from "./entry-update.js";
import { type Entry, type UpdateContext, placeEntry, rawClock } from "./entry.js";
import { type Merge, mergeOf } from "./merge.js";
import type { Operation } from "./operation.js";
import { Places } from "./places.js";
import { type Snapshot, readSnapshot } from "./snapshot.js";
import { type ParsedUpdate, type UpdateFormat, parseUpdate } from "./update.js";
import { EMPTY_VECTOR, versionOf, withVersion } from "./envelope.js";
import { viewOf } from "./resolution.js";
import type { View } from "./view.js";
import { writeEntries } from "./writing.js";

export { advance, keepBase } from "./advance.js";
export { declareCounter, resetCounter } from "./counter.js";
export { diff } from "./diff.js";
export type { UpdateContext } from "./entry.js";
export type { Merge } from "./merge.js";
export type { Operation } from "./operation.js";
export { type Base, readSnapshot, type Snapshot } from "./snapshot.js";
export type { JsonObject, JsonValue } from "./content.js";
export { type DiffLimits, UnsupportedValueError, atomic } from "./values.js";

/** What became of an update. `gap`: what it follows is missing here; only `applied` changed anything. */
export type ApplyVerdict = "applied" | "known" | "gap" | "rejected";

/** What an update did. */
interface ApplyResult {
  readonly verdict: ApplyVerdict;
  /** The concurrent writes that met, as far as they are known; at most 16. */
  readonly merges: readonly Merge[];
}

/** How many meetings one update reports. */
const MERGES_MAX = 16;

/** What a live document takes, and each of its entries. */
const DOCUMENT_BYTES = 1_800;
const ENTRY_BYTES = 950;

/** One session's document. */
export class SessionDocument {
  readonly #places: Places = new Places(() => {
    this.#removedCount += 1;
  });
  /** Entries that this version cannot place; they stay for ever. */
  readonly #unplaced: StoredEntry[] = [];
  #clocks: VersionVector = EMPTY_VECTOR;
  #addedCount = 0;
  #hlcMax: Hlc = HLC_ZERO;
  #removedCount = 0;
  /** The whole document, if nothing changed since. */
  #encoded: Uint8Array | undefined;
  /** What showed last of the entries since some clock, if nothing changed since. */
  #recent: { readonly since: Hlc; readonly root: View | undefined } | undefined;

  private constructor() {}

  /** A document that holds nothing. */
  static create(): SessionDocument {
    return new SessionDocument();
  }

  /** The document that `bytes`, of `encode`, and later commits make; what is malformed is left out. */
  static hydrate(bytes: Uint8Array, deltas: readonly Uint8Array[] = []): SessionDocument {
    const document = new SessionDocument();
    document.apply(bytes, 2);
    if (document.#removedCount === 0) document.#encoded = bytes;
    for (const delta of deltas) document.apply(delta, 1);
    return document;
  }

  /** How many entries of each writer the document holds. */
  get stateVector(): VersionVector {
    return this.#clocks;
  }

  /** About how much memory the document takes beside its values, once it was read. Measured. */
  get overheadBytes(): Bytes {
    return DOCUMENT_BYTES + (this.#addedCount - this.#removedCount) * ENTRY_BYTES;
  }

  /** The highest clock that the document holds, or has held since it was hydrated. */
  get hlcMax(): Hlc {
    return this.#hlcMax;
  }

  /** What shows, by reference; undefined when nothing does. */
  get root(): View | undefined {
    return viewOf(this.#places.root);
  }

  /** The session as plain data, and what `diff` needs to tell what is done to it. */
  read(): Snapshot {
    return readSnapshot(this.root);
  }

  /** What would show if nothing had been written before `since`. */
  rootSince(since: Hlc): View | undefined {
    if (this.#recent?.since === since) return this.#recent.root;
    const places = new Places(() => {});
    for (const { raw, ...origin } of this.#places.entries()) {
      const placed = origin.hlc >= since ? placeEntry(raw, origin) : undefined;
      if (placed) places.add(placed);
    }
    const root = viewOf(places.root);
    this.#recent = { since, root };
    return root;
  }

  /**
   * Writes `operations` as the `rev`-th commit of `stamp`'s writer; the update to send, in format 1,
   * or undefined if there was nothing left to write. The stamp must be above every clock in here.
   * Increments are added to those of `counterWriter`.
   */
  commit(
    operations: readonly Operation[],
    stamp: Stamp,
    rev: number,
    counterWriter: WriterId = stamp.writer,
  ): Uint8Array | undefined {
    assert(stamp.hlc > this.#hlcMax, "a commit is not above the clocks that it saw", stamp.hlc);
    const { writer } = stamp;
    const clock = versionOf(this.#clocks, writer);
    const entries = writeEntries(operations, this.#places, { stamp, clock, counterWriter });
    if (entries.length === 0) return undefined;
    const context = { writer, rev, seen: EMPTY_VECTOR };
    entries.forEach((entry, i) => this.#add(entry, { writer, clock: clock + i, context }));
    this.#clocks = withVersion(this.#clocks, writer, clock + entries.length);
    this.#encoded = undefined;
    return encodeAppended({ writer, clock, entries });
  }

  /**
   * Merges an update of a peer. `context` says which commit it is, and makes merges known. Whatever
   * the bytes, nothing is thrown, and unless the verdict is `applied` nothing has changed.
   */
  apply(update: Uint8Array, format: UpdateFormat, context?: UpdateContext): ApplyResult {
    const parsed = parseUpdate(update, format, context?.hlc);
    if (!parsed) return { verdict: "rejected", merges: [] };
    let isNews = false;
    for (const [writer, { fromInclusive, toExclusive }] of parsed.ranges) {
      const known = versionOf(this.#clocks, writer);
      if (fromInclusive > known) return { verdict: "gap", merges: [] };
      if (toExclusive > known) isNews = true;
    }
    if (!isNews) return { verdict: "known", merges: [] };
    this.#encoded = undefined;
    return { verdict: "applied", merges: this.#integrate(parsed, context) };
  }

  /** The whole document, in format 2. */
  encode(): Uint8Array {
    return (this.#encoded ??= encodeDocument(
      this.#unplaced.length > 0
        ? [...this.#places.entries(), ...this.#unplaced]
        : this.#places.entries(),
      this.#clocks,
    ));
  }

  /** The whole document in several updates, and which writers are complete with each. */
  encodeParts(bytesMax: Bytes): ReturnType<typeof encodeParts> {
    const entries = [...this.#places.entries(), ...this.#unplaced];
    return encodeParts(entries, this.#clocks, bytesMax);
  }

  #integrate({ runs, ranges }: ParsedUpdate, context: UpdateContext | undefined): Merge[] {
    const merges: Merge[] = [];
    for (const { writer, clock, entries } of runs) {
      const known = versionOf(this.#clocks, writer);
      const own = context?.writer === writer ? context : undefined;
      entries?.forEach((raw, i) => {
        if (clock + i < known) return;
        const merge = this.#add(raw, { writer, clock: clock + i, context: own });
        if (merge && merges.length < MERGES_MAX) merges.push(merge);
      });
    }
    for (const [writer, { toExclusive }] of ranges) {
      this.#clocks = withVersion(this.#clocks, writer, toExclusive);
    }
    return merges;
  }

  #add(raw: unknown, origin: Pick<Entry, "writer" | "clock" | "context">): Merge | undefined {
    this.#addedCount += 1;
    this.#recent = undefined;
    const hlc = rawClock(raw);
    if (hlc > this.#hlcMax) this.#hlcMax = hlc;
    const placed = placeEntry(raw, origin);
    if (!placed) {
      this.#unplaced.push({ writer: origin.writer, clock: origin.clock, raw });
      return undefined;
    }
    return mergeOf(placed, this.#places.add(placed));
  }
}
