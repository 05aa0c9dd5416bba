/**
 * Keeps the sessions of a developer's machine over a restart, so that `node --watch` does not log its
 * user out at each save. Nothing is asked of the app, and nothing happens anywhere else.
 *
 *   node_modules/.cache/session-mesh/<program>/sessions    one folder for each program and port
 */
import { createHash } from "node:crypto";
import { accessSync, constants, existsSync } from "node:fs";
import { chmod, mkdir, rm } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { isLoopbackAddress } from "../values/addresses.js";
import type { CheckedOptions } from "../settings/options.js";
import { tryLock } from "../storage/directory-lock.js";
import { markOwnEnd, takeEndMark } from "../storage/ended-by-itself.js";
import { type FileContent, FileStorage, readFileContent } from "../storage/file-storage.js";
import { checkManifest, type StorageOwner } from "../storage/manifest.js";
import type { SessionStorage } from "../storage/session-storage.js";
import { logLine } from "../messages/log-lines.js";

/** Opens this program's storage. Returns undefined if it is not wanted or cannot be opened. */
export async function openDevelopmentStorage(
  options: CheckedOptions,
  owner: StorageOwner,
): Promise<SessionStorage | undefined> {
  const { storage, transport, seeds, log } = options;
  const isElsewhere = seeds.some((seed) => !isLoopbackAddress(seed));
  if (storage || transport || isElsewhere || !isDevelopment()) return undefined;
  const modules = findModules();
  if (modules === undefined) return undefined;
  const cache = join(modules, ".cache", "session-mesh");
  const folder = join(cache, programOf(options));
  const place = relative(process.cwd(), folder);
  try {
    await mkdir(dirname(cache), { recursive: true });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await chmod(cache, 0o700);
  } catch {
    return undefined;
  }
  // A socket's path must be short. The relative path is, however deep the project lies.
  const unlock = await tryLock(place).catch(() => undefined);
  if (!unlock) {
    // With seeds, the other node is most likely one of them, and keeps these sessions too.
    if (seeds.length === 0) {
      log(`[session-mesh] ${logLine("SM_DEVELOPMENT_SESSIONS_LOST", {})}`);
    }
    return undefined;
  }
  const path = join(folder, "sessions");
  const mark = join(folder, "ended");
  const read = async (): ReturnType<typeof readOwn> => {
    if (await takeEndMark(mark)) await rm(path, { force: true });
    return readOwn(path, owner);
  };
  const content = await read().catch(() => {
    log(`[session-mesh] ${logLine("SM_DEVELOPMENT_SESSIONS_UNREADABLE", { place })}`);
    return undefined;
  });
  const end = markOwnEnd(mark);
  const opened = new FileStorage(path, content, () => {
    end();
    return unlock();
  });
  return { place, open: () => Promise.resolve(opened) };
}

/**
 * Detects `node --watch`. With `--watch-path` there is no IPC channel, and Node may watch the cache
 * too.
 */
function isDevelopment(): boolean {
  const { NODE_ENV: environment, WATCH_REPORT_DEPENDENCIES: watched } = process.env;
  return watched === undefined ? environment === "development" : process.send !== undefined;
}

/** The `node_modules` of the app, if it can be written. */
function findModules(): string | undefined {
  for (let folder = process.cwd(); ; folder = dirname(folder)) {
    const modules = join(folder, "node_modules");
    if (existsSync(modules)) return isWritable(modules) ? modules : undefined;
    if (folder === dirname(folder)) return undefined;
  }
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Tells the programs of a folder apart, and the nodes that one program starts with several ports. */
function programOf({ listen, cluster }: CheckedOptions): string {
  const port = "port" in listen ? listen.port : listen.path;
  const program = [process.cwd(), process.argv[1], process.env["PORT"], port, cluster];
  return createHash("sha256").update(JSON.stringify(program)).digest("hex").slice(0, 16);
}

async function readOwn(path: string, owner: StorageOwner): Promise<FileContent | undefined> {
  const content = await readFileContent(path);
  if (content) checkManifest(content.manifest ?? new Uint8Array(), path, owner);
  return content;
}
