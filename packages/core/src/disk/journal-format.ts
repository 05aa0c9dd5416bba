/**
 * The bytes of a journal (storage format 2): one entry for each batch, and then zeros.
 *
 *   entry = MARK, length[4], check[4], record, MARK
 *
 * `record` has `length` bytes and its own checksum. `check` covers the length and the entry's
 * offset, so a reader finds the next entry after a damaged one.
 *
 * The file is extended with zeros before an entry is written, and always ends with one. A write
 * that a power cut interrupts therefore leaves zeros, and any other fault in an entry is damage.
 */
import type { Bytes, SessionId } from "../ids.js";
import { Malformed, readArray, readBytes } from "../wire/fields.js";
import { commitToWire, envelopeToWire, readCommit, readWholeEnvelope } from "../wire/items.js";
import type { Change } from "./disk-queue.js";
import { openRecord, packRecord, type RecordKey, scramble } from "./stored-records.js";

/** A whole record, or its removal. */
export interface RecordWrite {
  readonly name: SessionId;
  readonly record: Uint8Array | undefined;
}

/** A write to one record: its full content, or the changes since its last write. */
export type Write = RecordWrite | { readonly name: SessionId; readonly changes: readonly Change[] };

/** What a journal contains. */
export interface JournalContent {
  /** The journal's writes, oldest first. */
  readonly writes: readonly Write[];
  /** The offset at which the next entry must be written. */
  readonly length: Bytes;
  /** The last write was interrupted, so it was never acknowledged. */
  readonly isTorn: boolean;
  /** How many parts of the journal were written completely but can no longer be read. */
  readonly damagedCount: number;
}

const MARK = 0xa5;
const HEAD_BYTES = 9;

/** A disk writes this many bytes entirely or not at all. */
const SECTOR_BYTES = 512;

/** Encodes a batch as a journal entry, to be written at offset `at`. */
export function encodeEntry(writes: readonly Write[], at: Bytes, key: RecordKey): Uint8Array {
  const record = packRecord(writes.map(writeToWire), key);
  const entry = new Uint8Array(HEAD_BYTES + record.length + 1);
  const view = new DataView(entry.buffer);
  entry[0] = entry[entry.length - 1] = MARK;
  view.setUint32(1, record.length);
  view.setUint32(5, headerChecksum(at, record.length, key));
  entry.set(record, HEAD_BYTES);
  return entry;
}

function headerChecksum(at: Bytes, length: Bytes, key: RecordKey): number {
  return scramble(scramble(at ^ key[0]) ^ length ^ key[1]) >>> 0;
}

function writeToWire(write: Write): unknown[] {
  if ("record" in write) return [write.name, write.record ?? null];
  const changes = write.changes.map(({ envelope, commit }) => [
    envelopeToWire(envelope),
    commit ? commitToWire(commit) : null,
  ]);
  return [write.name, changes];
}

function readWrite(value: unknown): Write {
  const [text, content] = readArray(value, "write");
  if (typeof text !== "string") throw new Malformed("a write has no name");
  const name = text as SessionId;
  if (content === null) return { name, record: undefined };
  if (!Array.isArray(content)) return { name, record: readBytes(content) };
  const changes = content.map((change) => {
    const [envelope, commit] = readArray(change, "change");
    return {
      envelope: readWholeEnvelope(envelope),
      commit: commit === null ? undefined : readCommit(commit),
    };
  });
  return { name, changes };
}

/** Reads every entry that is whole. Never throws. */
export function readJournal(file: Uint8Array, key: RecordKey): JournalContent {
  const writes: Write[] = [];
  let length = 0;
  let damagedCount = 0;
  for (let at = 0; at >= 0;) {
    const end = endOfEntry(file, at, key);
    const read = end !== undefined && file[end - 1] === MARK && readEntry(file, at, end, key);
    if (!read) {
      at = file.indexOf(MARK, at + 1);
      continue;
    }
    if (at > length) damagedCount += 1;
    for (const write of read) writes.push(write);
    at = length = end;
  }
  const tail = classifyTail(file, length, key);
  if (tail === "damaged") damagedCount += 1;
  return { writes, length, isTorn: tail === "torn", damagedCount };
}

/** The end offset of the entry at `at`, or undefined if no valid entry header is there. */
function endOfEntry(file: Uint8Array, at: Bytes, key: RecordKey): Bytes | undefined {
  if (file[at] !== MARK || at + HEAD_BYTES > file.length) return undefined;
  const head = new DataView(file.buffer, file.byteOffset + at, HEAD_BYTES);
  const length = head.getUint32(1);
  return head.getUint32(5) === headerChecksum(at, length, key)
    ? at + HEAD_BYTES + length + 1
    : undefined;
}

function readEntry(file: Uint8Array, at: Bytes, end: Bytes, key: RecordKey): Write[] | undefined {
  const record = file.subarray(at + HEAD_BYTES, end - 1);
  const writes = openRecord(record, key, (body) => readArray(body, "entry").map(readWrite));
  return typeof writes === "string" ? undefined : writes;
}

/** Classifies the bytes after the last complete entry. */
function classifyTail(file: Uint8Array, at: Bytes, key: RecordKey): "clean" | "torn" | "damaged" {
  const isZero = (from: Bytes, to?: Bytes): boolean =>
    file.subarray(from, to).every((b) => b === 0);
  const entryEnd = endOfEntry(file, at, key);
  const end = entryEnd ?? at + HEAD_BYTES;
  // A journal is used only once its first entry is on the disk, so that entry cannot be torn.
  if (at === 0 || at >= file.length) return "damaged";
  if (isZero(at)) return "clean";
  if (end >= file.length || (entryEnd !== undefined && !isZero(end))) return "damaged";
  if (isZero(end - 1)) return "torn";
  for (let from = at; from < end;) {
    const to = from - (from % SECTOR_BYTES) + SECTOR_BYTES;
    if (isZero(from, to)) return "torn";
    from = to;
  }
  return "damaged";
}
