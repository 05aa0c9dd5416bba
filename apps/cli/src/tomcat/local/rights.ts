/** Tomcat's user can write or report most paths of a deploy, so they get no more than its rights. */
import { randomUUID } from "node:crypto";
import { constants, openSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setupError } from "../../host/setup-error.js";
import { resolveRootLinks } from "./links.js";
import type { Launch } from "./processes.js";

const STICKY = 0o1000;
const OWNER_ALL = 0o700;

/** The user that Tomcat runs as. */
export type User = Pick<Launch, "uid" | "gid" | "groups">;

/** Runs synchronous `work` with the rights of that user. */
export function asUser<T>({ uid, gid, groups }: User, work: () => T): T {
  if (process.geteuid?.() !== 0 || uid === 0) return work();
  const own = { gid: process.getegid?.() ?? 0, groups: process.getgroups?.() ?? [] };
  process.setgroups?.(groups);
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(own.gid);
    process.setgroups?.(own.groups);
  }
}

/** Within `asUser`, runs `work` as the user who has started the command. */
export function asRoot<T>(work: () => T): T {
  const uid = process.geteuid?.() ?? 0;
  process.seteuid?.(process.getuid?.() ?? uid);
  try {
    return work();
  } finally {
    process.seteuid?.(uid);
  }
}

/** Whether that user can add, replace and remove any file of a folder. */
export function canChange(user: User, folder: string | Buffer): boolean {
  try {
    const { uid, mode } = statSync(folder);
    if (uid === user.uid && (mode & OWNER_ALL) === OWNER_ALL) return true;
    if (user.uid !== 0 && mode & STICKY) return false;
    // Only an attempt takes groups and access control lists into account.
    const trial = join(folder.toString(), `.${randomUUID()}`);
    asUser(user, () => {
      writeFileSync(trial, "", { flag: "wx" });
      rmSync(trial);
    });
    return true;
  } catch {
    return false;
  }
}

/**
 * A path that leads to this folder even if somebody swaps a part of its name for a link. Undefined
 * if the command may not write there: Tomcat's user cannot, and root has not chosen the place.
 */
export function openFolder(user: User, path: string, isChosenByRoot: boolean): string | undefined {
  const real = process.getuid?.() === 0 ? resolveRootLinks(path) : path;
  if (!statSync(real, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  if (process.getuid?.() !== 0) return canChange(user, real) ? real : undefined;
  const pinned = `/proc/self/fd/${openSync(real, constants.O_DIRECTORY)}`;
  if (readlinkSync(pinned) !== real) throw setupError("SM_SETUP_LINK", { link: path });
  return isChosenByRoot || canChange(user, pinned) ? pinned : undefined;
}
