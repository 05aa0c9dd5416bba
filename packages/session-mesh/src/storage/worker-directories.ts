/**
 * One data directory for all workers of an app. Each worker takes the free subdirectory that was
 * written last, or makes a new one.
 *
 *   worker-0  in use ─▶ worker-2  in use ─▶ worker-1  taken        (newest first)
 *
 * So after a restart the workers have the directories of the last run. During a reload, the new
 * worker takes an older or empty one, and fills it from the workers that still run.
 */
import { existsSync, statSync } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { awaitLock, holderOf, tryLock, type Unlock } from "./directory-lock.js";
import { JOURNAL_NAME } from "./journal-file.js";
import { STORE_NAME } from "./lmdb-writer.js";

/** A directory, and what releases it. */
export interface LockedDirectory {
  readonly directory: string;
  readonly unlock: Unlock;
}

/** The directories that hold a store, the newest first. `root` itself can be one of them. */
export async function storesIn(root: string): Promise<string[]> {
  const names = existsSync(root) ? await readdir(root) : [];
  return ["", ...names.filter((name) => /^worker-\d+$/.test(name))]
    .map((name) => join(root, name))
    .filter((directory) => existsSync(join(directory, STORE_NAME)))
    .map((directory) => ({ directory, atMs: writtenAtMs(directory) }))
    .sort((a, b) => b.atMs - a.atMs)
    .map(({ directory }) => directory);
}

/** Where a single process stores: in `root`, unless workers have left a newer store. */
export async function newestIn(root: string): Promise<string> {
  return (await storesIn(root))[0] ?? root;
}

function writtenAtMs(directory: string): number {
  const timeOf = (name: string): number =>
    statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return Math.max(timeOf(STORE_NAME), timeOf(JOURNAL_NAME));
}

/**
 * Locks a directory for a worker of `app`. It waits only for the workers of another app, or of an
 * earlier primary process: it may get no link to them, and so would start without their sessions.
 */
export function lockWorkerDirectory(root: string, app: string): Promise<LockedDirectory> {
  return awaitLock(root, async () => {
    for (const directory of candidates(root, await storesIn(root))) {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      const unlock = await tryLock(directory, app);
      if (unlock) return { directory, unlock };
      const holder = await holderOf(directory);
      if (holder === app) continue;
      if (holder !== "") break;
      // A busy holder gives no name in time, but neither does one that has just ended.
      const unlockFreed = await tryLock(directory, app);
      if (unlockFreed) return { directory, unlock: unlockFreed };
    }
    return undefined;
  });
}

/** The caller stops at the first free one, so there are never more directories than workers. */
function* candidates(root: string, stores: readonly string[]): Iterable<string> {
  yield* stores;
  for (let number = 0; ; number++) {
    const directory = join(root, `worker-${number}`);
    if (!stores.includes(directory)) yield directory;
  }
}
