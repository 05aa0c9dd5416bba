/**
 * Storage in one file, without native code: for the few sessions of a developer's machine.
 *
 *   manifest ⏎ ["name","bytes"] ⏎ ["name","other bytes"] ⏎ ["name"] ⏎     the last line of a name counts;
 *                                                                         bytes are base64
 *
 * Batches are appended. The file is rewritten by the first batch after opening, after a failure,
 * and when much of it is outdated. The new file is written beside the old one and then renamed. So a
 * process that is killed leaves either the old file, or a cut-off line that was not acknowledged.
 */
import { type FileHandle, open, readFile, rename, writeFile } from "node:fs/promises";
import type { SessionId, StorageBatch, StoredRecord } from "@session-mesh/core";
import type { OpenStorage } from "./session-storage.js";

/** How much is kept, in characters. Beyond it, the sessions that were written longest ago are left out. */
const KEPT_LENGTH_MAX = 4 * 1_024 * 1_024;

/**
 * The file is rewritten when it is this many times as long as its current records, plus `SLACK`.
 */
const STALE_FACTOR = 2;
const SLACK = 64 * 1_024;

/** What a file holds. */
export interface FileContent {
  readonly manifest: Uint8Array | undefined;
  /** The line of each record, by its name; what was written last comes last. */
  readonly lines: ReadonlyMap<string, string>;
}

/**
 * Resolves with undefined if the file is missing. Rejects if it is unreadable or has another
 * format.
 */
export async function readFileContent(path: string): Promise<FileContent | undefined> {
  const text = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
  if (text === undefined) return undefined;
  const [manifest = "", ...rest] = text.split("\n");
  // Nothing follows the last line that was written whole.
  rest.pop();
  const lines = new Map<string, string>();
  for (const line of rest) {
    const [name, bytes] = JSON.parse(line) as [string, string?];
    lines.delete(name);
    if (bytes !== undefined) lines.set(name, line);
  }
  return { manifest: manifest === "" ? undefined : bytesOf(manifest), lines };
}

function bytesOf(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text, "base64"));
}

function textOf(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString("base64");
}

/** Storage in the file at `path`, of which `content` was read. */
export class FileStorage implements OpenStorage {
  readonly #path: string;
  readonly #unlock: () => Promise<void>;
  readonly #lines: Map<string, string>;
  #manifest: Uint8Array | undefined;
  /** The total length of the lines. */
  #length = 0;
  /** Undefined while the file must be written anew before anything is appended. */
  #file: FileHandle | undefined;
  #fileLength = 0;
  #writing = Promise.resolve();

  constructor(path: string, content: FileContent | undefined, unlock: () => Promise<void>) {
    this.#path = path;
    this.#unlock = unlock;
    this.#manifest = content?.manifest;
    this.#lines = new Map(content?.lines);
    for (const line of this.#lines.values()) this.#length += line.length;
  }

  manifest(): Uint8Array | undefined {
    return this.#manifest;
  }

  setManifest(manifest: Uint8Array): Promise<void> {
    this.#manifest = manifest.slice();
    return (this.#writing = this.#writeAnew());
  }

  *records(): Iterable<StoredRecord> {
    for (const line of this.#lines.values()) {
      const [name, bytes] = JSON.parse(line) as [string, string];
      yield { session: name as SessionId, bytes: bytesOf(bytes) };
    }
  }

  write(batch: StorageBatch): Promise<void> {
    const lines = this.#take(batch);
    const isStale = this.#fileLength > STALE_FACTOR * this.#length + SLACK;
    const file = isStale ? undefined : this.#file;
    return (this.#writing = file ? this.#append(file, lines) : this.#writeAnew());
  }

  async close(): Promise<void> {
    await this.#writing.catch(() => {});
    await this.#letGo().finally(this.#unlock);
  }

  /** Applies a batch in memory, and returns the lines to append to the file. */
  #take({ puts, removals }: StorageBatch): string {
    const lines: string[] = [];
    for (const { session, bytes } of puts) {
      const line = JSON.stringify([session, textOf(bytes)]);
      this.#forget(session);
      this.#lines.set(session, line);
      this.#length += line.length;
      lines.push(line);
    }
    for (const session of removals) {
      this.#forget(session);
      lines.push(JSON.stringify([session]));
    }
    for (const name of this.#lines.keys()) {
      if (this.#length <= KEPT_LENGTH_MAX) break;
      this.#forget(name);
    }
    return lines.map((line) => `${line}\n`).join("");
  }

  #forget(name: string): void {
    this.#length -= this.#lines.get(name)?.length ?? 0;
    this.#lines.delete(name);
  }

  async #append(file: FileHandle, text: string): Promise<void> {
    try {
      await file.appendFile(text);
      this.#fileLength += text.length;
    } catch (error) {
      // A partly written line must not be followed by another, so the file has to be rewritten.
      await this.#letGo();
      throw error;
    }
  }

  async #writeAnew(): Promise<void> {
    await this.#letGo();
    const text = [textOf(this.#manifest), ...this.#lines.values(), ""].join("\n");
    const next = `${this.#path}.new`;
    await writeFile(next, text, { mode: 0o600, flush: true });
    await rename(next, this.#path);
    this.#file = await open(this.#path, "a");
    this.#fileLength = text.length;
  }

  async #letGo(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }
}
