/**
 * Lets only one process at a time use a directory. The lock is a socket in the directory, which the
 * system closes however its process ends. Nothing is ever sent over it.
 *
 * The lock does not work on a network file system, where the storage must not be anyway.
 */
import cluster from "node:cluster";
import { createHash } from "node:crypto";
import { stat, unlink } from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { logLine } from "../messages/log-lines.js";
import { meshError, MeshError } from "../messages/mesh-error.js";

/** The longest socket path that every supported system accepts. */
const SOCKET_PATH_BYTES_MAX = 103;

/**
 * Two processes that find the same stale socket may both replace it. The later one keeps the lock.
 */
const SETTLE_MS = 50;

/** How long a worker waits for the one that it replaces: more than a shutdown may take. */
const PREDECESSOR_DEADLINE_MS = 60_000;
const RETRY_MS = 50;

/**
 * Takes the lock, or rejects with a MeshError. A worker waits for it, because `pm2 reload` starts the
 * new worker before it stops the old one.
 */
export async function lockDirectory(directory: string): Promise<() => Promise<void>> {
  const endsAtMs = performance.now() + (cluster.isWorker ? PREDECESSOR_DEADLINE_MS : 0);
  for (let isFirst = true; ; isFirst = false) {
    const unlock = await tryLock(directory);
    if (unlock) return unlock;
    if (performance.now() >= endsAtMs) throw meshError("SM_STORAGE_IN_USE", { place: directory });
    if (isFirst)
      console.warn(`[session-mesh] ${logLine("SM_STORAGE_AWAITED", { place: directory })}`);
    await delay(RETRY_MS);
  }
}

/** Takes the lock, and resolves with a function that releases it. Undefined if it is taken. */
export async function tryLock(directory: string): Promise<(() => Promise<void>) | undefined> {
  const path = socketPathIn(directory);
  const server = (await listen(path)) ?? (await replaceStale(path));
  if (!server) return undefined;
  server.unref();
  return () => new Promise((resolve) => server.close(() => resolve()));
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
async function listen(path: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve, reject) => {
    server.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve(undefined);
      else reject(unavailable(path, error));
    });
    // Without `exclusive`, node:cluster hands the same socket to every worker.
    server.listen({ path, exclusive: true }, () => resolve(server));
  });
}

async function replaceStale(path: string): Promise<Server | undefined> {
  if (await isAnswered(path)) return undefined;
  await unlink(path).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === "ENOENT") return;
    throw unavailable(path, cause);
  });
  const server = await listen(path);
  if (!server) return undefined;
  const own = await stat(path).catch((cause: Error) => {
    server.close();
    throw unavailable(path, cause);
  });
  await delay(SETTLE_MS);
  const now = await stat(path).catch(() => undefined);
  if (now?.ino === own.ino) return server;
  server.close();
  return undefined;
}

function unavailable(place: string, cause: Error): MeshError {
  return meshError("SM_STORAGE_UNAVAILABLE", { place, reason: cause.message }, { cause });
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
