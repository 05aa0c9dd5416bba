/**
 * Tracks how far a node has read its disk. Each first character of a name has its own cursor, so
 * that one partition can be read without all the others.
 */
import type { Context, StoredRecord } from "../context.js";
import { BASE64URL, type SessionId } from "../ids.js";

export class DiskScan {
  /** A read failed, so some records stay unread. */
  hasFailed = false;
  readonly #context: Context;
  /** The cursors: for each first character that has unread records, the name to continue from. */
  readonly #cursors: Map<string, string>;

  /** `marks` are the first characters of the records that are not sessions. */
  constructor(context: Context, marks: readonly string[]) {
    this.#context = context;
    this.#cursors = new Map([...marks, ...BASE64URL].map((first) => [first, first]));
  }

  /** The first characters of the record names that have not all been read. */
  get unreadPrefixes(): string[] {
    return [...this.#cursors.keys()];
  }

  /** Reads one record, unless the scan has already read it. */
  readOne(name: SessionId): StoredRecord[] {
    const next = this.#cursors.get(name.charAt(0));
    if (next === undefined || name < next) return [];
    return this.#read(name, 1).filter(({ session }) => session === name);
  }

  /** The next records whose names have this first character. */
  readNext(first: string, countMax: number): StoredRecord[] {
    const next = this.#cursors.get(first);
    if (next === undefined) return [];
    const records = this.#read(next, countMax).filter(({ session }) => session.startsWith(first));
    const last = records.length < countMax ? undefined : records.at(-1);
    // Append a space to get the first possible name after the last record.
    if (last) this.#cursors.set(first, `${last.session} `);
    else this.#cursors.delete(first);
    return records;
  }

  *readRest(first: string, sliceCount: number): Iterable<StoredRecord> {
    while (this.#cursors.has(first)) yield* this.readNext(first, sliceCount);
  }

  #read(from: string, countMax: number): readonly StoredRecord[] {
    const records = this.#context.readStored?.(from, countMax);
    if (!records) this.hasFailed = true;
    return records ?? [];
  }
}
