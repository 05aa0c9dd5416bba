/**
 * Writes to LMDB and to the journal, with synchronous calls in a worker thread.
 *
 * The thread is needed because flushing blocks. The calls are synchronous because LMDB's own
 * background writer does not survive a full disk: after the error it rejects promises that have no
 * handler, and then corrupts the heap.
 */
import type { StorageBatch } from "@session-mesh/core";
import type * as Lmdb from "lmdb";
import type * as Fs from "node:fs";
import type * as Threads from "node:worker_threads";
import { type JournalFile, journalFile } from "./journal-file.js";

/** The name of the store in a data directory. */
export const STORE_NAME = "sessions.mdb";

/** How the store is opened, by readers and writer alike. */
export interface StorePath {
  readonly path: string;
  /** The mode of the files, because a directory that existed before may be readable by others. */
  readonly permissionsMode: number;
  readonly noSubdir: true;
  /** A write that was committed but not flushed would not survive a power cut. */
  readonly overlappingSync: false;
  readonly maxDbs: number;
  readonly mapSize?: number;
}

/** A store, and the device and inode that its file had when it was opened. */
export interface OpenFile {
  readonly store: StorePath;
  readonly dev: number;
  readonly ino: number;
  readonly directory: string;
  readonly journalPath: string;
}

/** A batch as it goes to the thread: the bytes of all records in one piece, which is handed over. */
export interface PackedBatch {
  readonly sessions: readonly string[];
  /** How many bytes each of them has. */
  readonly lengths: readonly number[];
  readonly bytes: Uint8Array;
  readonly removals: readonly string[];
}

/** Something to write; each is answered once, in order. */
export type Request = Writing | { readonly close: true };

interface Writing {
  readonly batch?: PackedBatch | undefined;
  readonly journal?: StorageBatch["journal"] | undefined;
  readonly manifest?: Uint8Array | undefined;
}

/** Packs a batch into one buffer. That is transferred for free, unlike hundreds of small ones. */
export function packBatch({ puts, removals }: StorageBatch): PackedBatch {
  const lengths = puts.map(({ bytes }) => bytes.length);
  const bytes = new Uint8Array(lengths.reduce((sum, length) => sum + length, 0));
  let at = 0;
  for (const put of puts) {
    bytes.set(put.bytes, at);
    at += put.bytes.length;
  }
  return { sessions: puts.map(({ session }) => session), lengths, bytes, removals };
}

/** How a request ended. */
export interface WriterAnswer {
  readonly problem: string | undefined;
}

/** The key of the manifest, in the database for everything other than sessions. */
export const MANIFEST_KEY = "manifest";

/** The names of the two tables. */
export const TABLES = { sessions: "sessions", meta: "meta" } as const;

/** Makes the text of a program for a thread that serves {@link Request}s. */
export function writerProgram(lmdbPath: string): string {
  const names = JSON.stringify({ ...TABLES, manifest: MANIFEST_KEY });
  const lmdb = `require(${JSON.stringify(lmdbPath)})`;
  const modules = `{ ...require("node:worker_threads"), fs: require("node:fs") }`;
  // Some compilers wrap functions in a naming helper, which a function's source text does not
  // include.
  return `const __name = (f) => f; (${serve})(${lmdb}, ${modules}, ${names}, ${journalFile});`;
}

/** Builds the text of a program that exits with 0 if the whole store can be read. */
export function readerProgram(lmdbPath: string, path: StorePath): string {
  const lmdb = `require(${JSON.stringify(lmdbPath)})`;
  const names = JSON.stringify(Object.values(TABLES));
  return `const __name = (f) => f; (${readAll})(${lmdb}, ${JSON.stringify(path)}, ${names});`;
}

/** Like {@link serve}, it refers to nothing outside itself, because its text is the program. */
function readAll(lmdb: typeof Lmdb, path: StorePath, names: readonly string[]): void {
  const root = lmdb.open({ ...path, readOnly: true });
  for (const name of names) {
    const table = root.openDB<Uint8Array, string>({ name, encoding: "binary" });
    let leftCount = (table.getStats() as { entryCount: number }).entryCount;
    for (const { value } of table.getRange()) {
      Uint8Array.from(value);
      leftCount -= 1;
    }
    // At some damaged pages, LMDB stops iterating without an error.
    if (leftCount > 0) process.exitCode = 1;
  }
}

/** Refers to nothing outside itself: its text is the program. */
function serve(
  lmdb: typeof Lmdb,
  { parentPort, workerData, fs }: typeof Threads & { readonly fs: typeof Fs },
  names: { readonly sessions: string; readonly meta: string; readonly manifest: string },
  openJournal: (fs: typeof Fs, path: string, directory: string) => JournalFile,
): void {
  const { store, dev, ino, directory, journalPath } = workerData as OpenFile;
  const root = lmdb.open(store);
  const sessions = root.openDB<Uint8Array, string>({ name: names.sessions, encoding: "binary" });
  const meta = root.openDB<Uint8Array, string>({ name: names.meta, encoding: "binary" });
  const file = openJournal(fs, journalPath, directory);
  const transact = (batch: PackedBatch | undefined, manifest: Uint8Array | undefined): void => {
    if (!batch && !manifest) return;
    root.transactionSync(() => {
      if (manifest) meta.putSync(names.manifest, manifest);
      if (!batch) return;
      let at = 0;
      for (const [i, session] of batch.sessions.entries()) {
        const length = batch.lengths[i] ?? 0;
        sessions.putSync(session, batch.bytes.subarray(at, at + length));
        at += length;
      }
      for (const session of batch.removals) sessions.removeSync(session);
    });
  };
  const write = ({ batch, journal, manifest }: Writing): void => {
    if (typeof journal === "object") {
      // While records cannot be written, the journal must not grow either.
      transact(batch, undefined);
      file.write(journal.bytes, journal.at, manifest !== undefined);
      transact(undefined, manifest);
    } else {
      transact(batch, manifest);
      if (journal === "end") file.remove();
    }
    // Writes to a deleted file succeed, but no restart would find them.
    const found = fs.statSync(store.path, { throwIfNoEntry: false });
    if (found?.ino !== ino || found.dev !== dev) {
      throw new Error("its file was deleted or unmounted; restart this node");
    }
    if (typeof journal === "object" && !file.isInPlace()) {
      throw new Error("its journal was deleted");
    }
  };
  // This thread makes few objects, so V8 would collect its buffers late. Node 20 lacks `transfer`.
  const free = (bytes: Uint8Array): void =>
    void (bytes.buffer as { transfer?(length: number): unknown }).transfer?.(0);
  parentPort?.on("message", (request: Request) => {
    let problem: string | undefined;
    try {
      if ("close" in request) {
        parentPort.close();
        void root.close();
        file.close();
      } else {
        write(request);
      }
    } catch (error) {
      problem = error instanceof Error ? error.message : String(error);
    }
    if ("close" in request) return;
    parentPort.postMessage({ problem } satisfies WriterAnswer);
    if (request.batch) free(request.batch.bytes);
    if (typeof request.journal === "object") free(request.journal.bytes);
  });
}
