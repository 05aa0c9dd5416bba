/**
 * Lets only one process at a time use a directory. The lock is a socket in the directory, which the
 * system closes however its process ends. It only tells callers who holds it.
 *
 * The lock does not work on a network file system, where the storage must not be anyway.
 */
import cluster from "node:cluster";
import { createHash } from "node:crypto";
import { lstat, unlink, writeFile } from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { logLine } from "../messages/log-lines.js";
import { meshError, MeshError } from "../messages/mesh-error.js";

/** The longest socket path that every supported system accepts. */
const SOCKET_PATH_BYTES_MAX = 103;

/** How long a worker waits for another process's directory: more than a shutdown may take. */
const PREDECESSOR_DEADLINE_MS = 60_000;
const RETRY_MS = 50;

/** An attempt takes milliseconds, so one that seems to take this long has crashed. */
const ATTEMPT_MS_MAX = 5_000;

/** How long a busy holder may take to say who it is. */
const ANSWER_DEADLINE_MS = 1_000;

/** Releases a lock. */
export type Unlock = () => Promise<void>;

/** Takes the lock, or rejects with a MeshError. */
export function lockDirectory(directory: string): Promise<Unlock> {
  return awaitLock(directory, () => tryLock(directory));
}

/**
 * Resolves with the result of `attempt`, or rejects with a MeshError if it has none. A worker repeats
 * the attempt, because its supervisor may start it before it stops the old one.
 */
export async function awaitLock<T>(
  place: string,
  attempt: () => Promise<T | undefined>,
): Promise<T> {
  const endsAtMs = performance.now() + (cluster.isWorker ? PREDECESSOR_DEADLINE_MS : 0);
  for (let isFirst = true; ; isFirst = false) {
    const locked = await attempt();
    if (locked) return locked;
    if (performance.now() >= endsAtMs) throw meshError("SM_STORAGE_IN_USE", { place });
    if (isFirst) console.warn(`[session-mesh] ${logLine("SM_STORAGE_AWAITED", { place })}`);
    await delay(RETRY_MS);
  }
}

/** Takes the lock in the name of `holder`. Resolves with undefined if it is taken. */
export async function tryLock(directory: string, holder = ""): Promise<Unlock | undefined> {
  const path = socketPathIn(directory);
  const attemptFile = await beginAttempt(directory);
  try {
    const server = (await listen(path, holder)) ?? (await replaceStale(path, holder));
    if (!server) return undefined;
    server.unref();
    return () => new Promise((resolve) => server.close(() => resolve()));
  } finally {
    // A file that stays only delays the next attempt.
    await unlink(attemptFile).catch(() => {});
  }
}

/** The name that the holder of a lock gave. It is empty if there is none, or no answer. */
export function holderOf(directory: string): Promise<string> {
  const signal = AbortSignal.timeout(ANSWER_DEADLINE_MS);
  return text(connect({ path: socketPathIn(directory), signal })).catch(() => "");
}

/**
 * Lets one process at a time attempt the lock, until it removes the returned file. Otherwise two
 * workers that find the same stale socket could both replace it.
 */
async function beginAttempt(directory: string): Promise<string> {
  const path = join(directory, "locking");
  for (;;) {
    try {
      await writeFile(path, "", { flag: "wx" });
      return path;
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== "EEXIST") throw unavailable(path, cause);
    }
    const found = await lstat(path).catch(unlessMissing(path));
    if (found && Math.abs(Date.now() - found.mtimeMs) > ATTEMPT_MS_MAX) await remove(path);
    else await delay(RETRY_MS);
  }
}

function socketPathIn(directory: string): string {
  if (process.platform === "win32") {
    const name = createHash("sha256").update(directory).digest("hex").slice(0, 32);
    return `\\\\.\\pipe\\session-mesh-${name}`;
  }
  const path = join(directory, "lock");
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return path;
  const limit = SOCKET_PATH_BYTES_MAX - "/lock".length;
  throw meshError("SM_STORAGE_PATH_TOO_LONG", { place: directory, limit });
}

/** Resolves with undefined if `path` exists already. */
async function listen(path: string, holder: string): Promise<Server | undefined> {
  const server = createServer((socket) => {
    socket.on("error", () => {}).end(holder, () => socket.destroy());
  });
  return new Promise((resolve, reject) => {
    server.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve(undefined);
      else reject(unavailable(path, error));
    });
    // Without `exclusive`, node:cluster hands the same socket to every worker.
    server.listen({ path, exclusive: true }, () => resolve(server));
  });
}

async function replaceStale(path: string, holder: string): Promise<Server | undefined> {
  if (await isAnswered(path)) return undefined;
  await remove(path);
  return listen(path, holder);
}

async function remove(path: string): Promise<void> {
  await unlink(path).catch(unlessMissing(path));
}

function unlessMissing(path: string): (cause: NodeJS.ErrnoException) => undefined {
  return (cause) => {
    if (cause.code !== "ENOENT") throw unavailable(path, cause);
  };
}

function unavailable(place: string, cause: unknown): MeshError {
  const reason = (cause as Error).message;
  return meshError("SM_STORAGE_UNAVAILABLE", { place, reason }, { cause });
}

function isAnswered(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
