/**
 * The stored form of a document: a list of records, each a byte string.
 *
 *   generation (4 bytes) │ random tag (8) │ Yjs' update format, 1 or 2 (1) │ update
 *
 * The document is the merge of the records of the highest generation. A record is never edited. It
 * is removed only by the commit that adds a snapshot that contains it, or a higher generation. The
 * list is always changed in place, because an assigned list would replace concurrent records.
 */
import { createHmac, randomFillSync } from "node:crypto";
import * as Y from "yjs";
import { errorText } from "../messages/mesh-error.js";
import type { Baseline } from "../sessions/baseline.js";
import { DOCUMENT_PREFIX, sizeOfDocuments } from "../sessions/documents.js";
import type { SessionContext } from "../sessions/session-context.js";
import { ALL_BYTES_MAX, DocError, DOCUMENT_BYTES_MAX } from "./doc-error.js";

const [TAG_AT, FORMAT_AT, UPDATE_AT] = [4, 12, 13];
/** With a much longer name, each record would count twice for `sessionEntriesMax`. */
const NAME_LENGTH_MAX = 100;

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export const generationOf = (record: Uint8Array): number => bufferOf(record).readUInt32BE(0);

export const tagOf = (record: Uint8Array): string =>
  bufferOf(record).toString("latin1", TAG_AT, FORMAT_AT);

export function recordOf(generation: number, format: 1 | 2, update: Uint8Array): Uint8Array {
  const record = new Uint8Array(UPDATE_AT + update.length);
  bufferOf(record).writeUInt32BE(generation);
  randomFillSync(record, TAG_AT, FORMAT_AT - TAG_AT);
  record[FORMAT_AT] = format;
  record.set(update, UPDATE_AT);
  return record;
}

export function applyRecord(doc: Y.Doc, record: Uint8Array): void {
  // A copy, because Yjs hands parts of it to the application.
  const update = Uint8Array.from(record.subarray(UPDATE_AT));
  if (record[FORMAT_AT] === 2) Y.applyUpdateV2(doc, update);
  else Y.applyUpdate(doc, update);
}

/** One document's list, in one copy of a session. */
export class RecordList {
  readonly node: SessionContext;
  readonly #baseline: Baseline;
  readonly #name: string;
  readonly #key: string;

  constructor(baseline: Baseline, name: string) {
    const isName = typeof name === "string" && name !== "" && name.length <= NAME_LENGTH_MAX;
    if (!isName) throw new TypeError(errorText("SM_DOC_NAME", { lengthMax: NAME_LENGTH_MAX }));
    this.node = baseline.context;
    this.#baseline = baseline;
    this.#name = name;
    this.#key = DOCUMENT_PREFIX + name;
  }

  get records(): readonly Uint8Array[] {
    return this.#baseline.documents?.[this.#key] ?? [];
  }

  get generation(): number {
    return this.records.reduce((max, record) => Math.max(max, generationOf(record)), 0);
  }

  /** Names one generation of this session's document, without revealing the session's id. */
  roomOf(generation: number): string {
    const hash = createHmac("sha256", this.#baseline.id).update(`${generation} ${this.#name}`);
    return `${generation}.${hash.digest("base64url").slice(0, 22)}`;
  }

  /** Accepts a room that is ahead, because this node may not have heard of a `clearDoc` yet. */
  generationOfRoom(room: string): number {
    const generation = Number(/^\d{1,9}(?=\.)/.exec(room)?.[0]);
    if (generation >= this.generation && room === this.roomOf(generation)) return generation;
    throw new DocError("gone");
  }

  /** Whether the session's other documents leave this many bytes. */
  hasSpaceFor(bytes: number): boolean {
    let sum = bytes;
    for (const [key, records] of Object.entries(this.#baseline.documents ?? {})) {
      // Concurrent snapshots repeat each other, so they must not take another document's space.
      const size = Math.min(sizeOfDocuments({ [key]: records }).bytes, DOCUMENT_BYTES_MAX);
      if (key !== this.#key) sum += size;
    }
    return sum <= ALL_BYTES_MAX;
  }

  /** Throws if the node refuses growth. It would refuse the whole commit, with its attributes. */
  requireSpaceOnNode(): void {
    const isFull = this.node.runtime.run(
      (replica) =>
        replica.fill.sessionsBytesMax >= 1 && replica.refusalOfReplacement() === "sessionsBytesMax",
    );
    if (isFull) throw new DocError("unavailable");
  }

  append(record: Uint8Array): void {
    ((this.#baseline.documents ??= {})[this.#key] ??= []).push(record);
  }

  replaceAll(record: Uint8Array): void {
    this.#baseline.documents?.[this.#key]?.splice(0);
    this.append(record);
  }
}
