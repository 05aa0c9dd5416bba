/** Keeps one `Y.Doc` and the records of one generation in step. */
import type { Bytes, Millis } from "@session-mesh/core";
import * as Y from "yjs";
import { RecentMap } from "../sessions/recent-map.js";
import type { SessionContext } from "../sessions/session-context.js";
import { DocError, DOCUMENT_BYTES_MAX, orMalformed } from "./doc-error.js";
import { applyRecord, generationOf, type RecordList, recordOf, tagOf } from "./records.js";

/** The origin of the transactions that apply stored records. */
export const STORED: unique symbol = Symbol("session-mesh: stored");

/** A snapshot is due after this many records, or when the list is twice its largest record. */
const RECORDS_MAX = 32;
const SLACK_BYTES: Bytes = 4_096;

/** A browser sends whole documents too, which a merge can have made larger than the limit. */
export const UPDATE_BYTES_MAX: Bytes = 2 * DOCUMENT_BYTES_MAX;

/**
 * Overlapping requests would each add a snapshot. So a node replaces a list only once in this
 * time, unless the list has grown to one of these limits.
 */
const SNAPSHOT_PAUSE_MS: Millis = 30_000;
const [LIST_BYTES_MAX, LIST_RECORDS_MAX] = [8 * DOCUMENT_BYTES_MAX, 32 * RECORDS_MAX];

/** When each node last replaced the list that began with this tag. */
const snapshotTimes = new WeakMap<SessionContext, RecentMap<string, Millis>>();

export class DocLog {
  readonly doc: Y.Doc;
  readonly #generation: number;
  /** The records that the document contains. */
  #tags = new Set<string>();
  #unsaved: Uint8Array[] = [];
  /** The document has changes that are in neither the records nor `#unsaved`. */
  #needsSnapshot = false;
  /** An estimate of the document's size, which saves encoding it at each edit. */
  #bytes: Bytes = Infinity;

  constructor(room: string, generation: number) {
    this.doc = new Y.Doc({ guid: room });
    this.#generation = generation;
    this.doc.on("update", (update: Uint8Array, origin: unknown) => {
      this.#bytes += update.length;
      if (origin !== STORED) this.#unsaved.push(update);
    });
  }

  get isDirty(): boolean {
    return this.#unsaved.length > 0;
  }

  /** Applies the records that the document lacks. */
  read(list: RecordList): void {
    const records = this.#recordsIn(list);
    const fresh = records.filter((record) => !this.#tags.has(tagOf(record)));
    const apply = (): void => {
      for (const record of fresh) orMalformed(() => applyRecord(this.doc, record));
      this.dropParked();
    };
    if (fresh.length > 0) Y.transact(this.doc, apply, STORED, false);
    this.#tags = new Set(records.map(tagOf));
  }

  #recordsIn(list: RecordList): Uint8Array[] {
    if (list.generation > this.#generation) throw new DocError("gone");
    return list.records.filter((record) => generationOf(record) === this.#generation);
  }

  /**
   * Adds a record or a snapshot. After a `reload`, the list can lack records of this document. It
   * applies no record, because that would shift the positions between two edits of the caller.
   */
  write(list: RecordList, wasReloaded = false): void {
    if (!this.isDirty) return;
    const change = Y.mergeUpdates(this.#unsaved.splice(0));
    const hasUnstored = this.#needsSnapshot || wasReloaded;
    // If this change is refused, later ones depend on something that is not stored.
    this.#needsSnapshot = true;
    const records = this.#recordsIn(list);
    // Deletions always pass, so that a document that a merge has made too large can be cut down.
    const isInsertion = hasUnstored || Y.parseUpdateMeta(change).from.size > 0;
    if (isInsertion && !this.#fits(list)) throw new DocError("too-large");
    list.requireSpaceOnNode();
    const hasOlder = records.length < list.records.length;
    const isSnapshot = hasUnstored || hasOlder || claimSnapshot(list, change);
    const known = records.map(tagOf).filter((tag) => this.#tags.has(tag));
    const doc = isSnapshot && known.length < records.length ? this.#copyWith(list) : this.doc;
    const record = isSnapshot
      ? recordOf(this.#generation, 2, Y.convertUpdateFormatV1ToV2(Y.encodeStateAsUpdate(doc)))
      : recordOf(this.#generation, 1, change);
    if (isSnapshot) list.replaceAll(record);
    else list.append(record);
    this.#tags = new Set(doc === this.doc ? [...known, tagOf(record)] : []);
    this.#needsSnapshot = false;
  }

  #copyWith(list: RecordList): Y.Doc {
    const copy = new DocLog(this.doc.guid, this.#generation);
    Y.applyUpdate(copy.doc, Y.encodeStateAsUpdate(this.doc), STORED);
    copy.read(list);
    return copy.doc;
  }

  #fits(list: RecordList): boolean {
    const fits = (): boolean => this.#bytes <= DOCUMENT_BYTES_MAX && list.hasSpaceFor(this.#bytes);
    if (!fits()) this.#bytes = Y.encodeStateAsUpdate(this.doc).length;
    return fits();
  }

  /** Applies a browser's update. Returns false if it has a gap. After an error, drop the log. */
  applyUntrusted(update: Uint8Array, origin?: unknown): boolean {
    if (update.length > UPDATE_BYTES_MAX) throw new DocError("too-large");
    // `applyUpdate` changes the document before it has read to the end.
    orMalformed(() => Y.decodeUpdate(update));
    orMalformed(() => Y.applyUpdate(this.doc, update, origin));
    return !this.dropParked();
  }

  /**
   * Yjs parks changes that lack a predecessor. If they were stored, they would look saved without
   * showing, and could make a later, valid update throw. Returns whether there were any.
   */
  dropParked(): boolean {
    const { store } = this.doc;
    const wasParked = store.pendingStructs !== null || store.pendingDs !== null;
    store.pendingStructs = store.pendingDs = null;
    return wasParked;
  }
}

/** Whether a snapshot is due, and no overlapping request on this node has just made one. */
function claimSnapshot({ records, node }: RecordList, change: Uint8Array): boolean {
  const [first] = records;
  if (!first) return false;
  const bytes = records.reduce((sum, record) => sum + record.length, change.length);
  const largest = records.reduce((max, record) => Math.max(max, record.length), change.length);
  if (records.length < RECORDS_MAX && bytes <= 2 * largest + SLACK_BYTES) return false;
  const times = snapshotTimes.get(node) ?? new RecentMap<string, Millis>(10_000);
  snapshotTimes.set(node, times);
  const nowMs = node.runtime.clock.elapsedMs();
  const sinceMs = nowMs - (times.get(tagOf(first)) ?? -Infinity);
  const canWait = bytes < LIST_BYTES_MAX && records.length < LIST_RECORDS_MAX;
  if (sinceMs < SNAPSHOT_PAUSE_MS && canWait) return false;
  times.set(tagOf(first), nowMs);
  return true;
}
