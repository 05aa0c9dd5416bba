/**
 * The format of a backup: a gzip stream of entries, each `length[4] bytes`.
 *
 *   "session-mesh backup\n"  header as JSON  manifest  (name record)*  empty name
 *
 * Manifest and records are those of storage format 1. The checksum of gzip and the empty name show
 * that a file is whole.
 */
import type { Millis, SessionId, StoredRecord } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";

/** The format that this build writes. It reads this one and those before. */
const FORMAT = 1;

const MAGIC = "session-mesh backup\n";

/** Far above the largest session, which merging can make larger than `sessionBytesMax`. */
const ENTRY_BYTES_MAX = 1 << 30;

/** What a backup says about itself. */
export interface BackupHead {
  /** When it was begun. */
  readonly atMs: Millis;
  readonly manifest: Uint8Array;
}

/** The first bytes of a backup, before compression. */
export function encodeHead({ atMs, manifest }: BackupHead): Buffer {
  return entries([MAGIC, JSON.stringify({ format: FORMAT, atMs }), manifest]);
}

/** The bytes of some records. */
export function encodeRecords(records: readonly StoredRecord[]): Buffer {
  return entries(records.flatMap(({ session, bytes }) => [session, bytes]));
}

/** The last bytes of a backup. */
export function encodeEnd(): Buffer {
  return entries([""]);
}

function entries(parts: readonly (string | Uint8Array)[]): Buffer {
  return Buffer.concat(
    parts.flatMap((part) => {
      const bytes = typeof part === "string" ? Buffer.from(part) : part;
      const length = Buffer.alloc(4);
      length.writeUInt32BE(bytes.length);
      return [length, bytes];
    }),
  );
}

/** Reads an uncompressed backup. Throws a MeshError for another kind of file, or a torn one. */
export class BackupReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Call it first. */
  async head(): Promise<BackupHead> {
    const start = entries([MAGIC]);
    if (!(await this.#take(start.length)).equals(start))
      throw damaged("it is another kind of file");
    const { format, atMs } = JSON.parse(String(await this.#entry()));
    if (format > FORMAT) throw meshError("SM_BACKUP_TOO_NEW", { format, known: FORMAT });
    return { atMs, manifest: await this.#entry() };
  }

  async *records(): AsyncGenerator<StoredRecord> {
    for (let name = await this.#entry(); name.length > 0; name = await this.#entry()) {
      yield { session: String(name) as SessionId, bytes: await this.#entry() };
    }
    // gzip compares its checksum only at its end.
    while (await this.#next());
  }

  async #entry(): Promise<Buffer> {
    const length = (await this.#take(4)).readUInt32BE();
    if (length > ENTRY_BYTES_MAX) throw damaged("an entry is too long");
    return this.#take(length);
  }

  async #take(length: number): Promise<Buffer> {
    const chunks = [this.#buffered];
    for (let total = this.#buffered.length; total < length;) {
      const chunk = await this.#next();
      if (!chunk) throw damaged("it ends too early");
      chunks.push(chunk);
      total += chunk.length;
    }
    const all = chunks.length > 1 ? Buffer.concat(chunks) : this.#buffered;
    this.#buffered = all.subarray(length);
    return all.subarray(0, length);
  }

  async #next(): Promise<Buffer | undefined> {
    const { done, value } = await this.#chunks.next().catch(({ message }: Error) => {
      throw damaged(message);
    });
    return done ? undefined : value;
  }
}

function damaged(reason: string): Error {
  return meshError("SM_BACKUP_DAMAGED", { reason });
}
