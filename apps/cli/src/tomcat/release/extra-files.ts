/**
 * Backs up extra files: the uploads, edited settings and symlinks in an unpacked folder that did
 * not come from its WAR. Symlinks are never followed. Names are latin1 strings of the raw bytes,
 * because an upload's name need not be UTF-8.
 */
import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  type Stats,
  statfsSync,
  symlinkSync,
  unlinkSync,
  utimesSync,
} from "node:fs";
import { dirname } from "node:path";
import { setupError } from "../../host/setup-error.js";
import { type Contents, digestOf, TRACKER } from "./war.js";

/** The bytes of a path. */
export const pathIn = (folder: string, name: string): Buffer =>
  Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(name, "latin1")]);

const statsOf = (path: string | Buffer): Stats | undefined =>
  lstatSync(path, { throwIfNoEntry: false });

/** All that is in a folder, each folder before its content. */
export function* walk(folder: string, prefix = ""): Generator<[string, Stats]> {
  for (const each of ignoringMissing(() => readdirSync(pathIn(folder, prefix), "latin1")) ?? []) {
    const stats = statsOf(pathIn(folder, prefix + each));
    if (stats) yield [prefix + each, stats];
    if (stats?.isDirectory()) yield* walk(folder, `${prefix}${each}/`);
  }
}

/** Throws unless the folder's file system has at least `bytes` free. */
export function requireDiskSpace(folder: string, bytes: number): void {
  const { bavail, bsize } = statfsSync(folder);
  if (bavail * bsize >= bytes) return;
  throw setupError("SM_RELEASE_DISK", { folder, size: Math.ceil(bytes / 1e6) });
}

/** The extra files of one release, and their backup. */
export class ExtraFiles {
  /** The backup folder. Undefined until there is something to back up. */
  backup: string | undefined;
  readonly #folder: string;
  readonly #wars: readonly Contents[];
  readonly #newBackupFolder: () => string;
  #entries = new Map<string, Stats>();
  /**
   * Caches each file's classification, so that the last `save`, which Tomcat waits for, is quick.
   */
  readonly #known = new Map<string, { version: string; isExtra: boolean }>();

  /** `wars` are those that the folder may have been unpacked from. */
  constructor(folder: string, wars: readonly Contents[], newBackupFolder: () => string) {
    this.#folder = folder;
    this.#wars = wars;
    this.#newBackupFolder = newBackupFolder;
  }

  /** Updates the backup, and flushes it to disk. */
  save(): void {
    const entries = new Map(walk(this.#folder));
    const changed = [...entries]
      .filter(([name, stats]) => this.#known.get(name)?.version !== versionOf(stats))
      .map(([name, stats]) => ({
        name,
        stats,
        isExtra: isExtra(this.#folder, this.#wars, name, stats),
      }));
    const due = changed.filter(({ isExtra }) => isExtra);
    if (due.length > 0) {
      const backup = (this.backup ??= this.#newBackupFolder());
      requireDiskSpace(
        backup,
        due.reduce((sum, { stats }) => sum + stats.size, 0),
      );
      for (const { name, stats } of due)
        ignoringMissing(() => transfer(this.#folder, backup, name, stats));
      flushBackup(backup, due);
    }
    for (const { name, stats, isExtra } of changed) {
      this.#known.set(name, { version: versionOf(stats), isExtra });
    }
    this.#entries = entries;
  }

  /**
   * Removes the backed-up entries that Tomcat would mishandle when it deletes the folder. Tomcat
   * follows symlinks. It also fails on names outside its locale, and then does not unpack the WAR.
   */
  detach(): void {
    for (const [name, stats] of [...this.#entries].toReversed()) {
      const path = pathIn(this.#folder, name);
      const isNonAscii = this.#known.get(name)?.isExtra && /\P{ASCII}/u.test(name);
      if (!stats.isSymbolicLink() && !isNonAscii) continue;
      ignoringMissing(() => (stats.isDirectory() ? rmdirSync(path) : unlinkSync(path)));
    }
  }

  /** The files of the WAR that had been deleted from the folder. */
  #deleted(): string[] {
    const names = this.#entries.size === 0 ? [] : [...(this.#wars[0]?.keys() ?? [])];
    return names.filter(
      (name) => !this.#entries.has(name) && this.#wars.every((war) => war.get(name)),
    );
  }

  /** Restores a freshly unpacked folder to its state at the last `save`. */
  restoreContents(): void {
    for (const name of this.#deleted()) rmSync(pathIn(this.#folder, name), { force: true });
    this.#copyBack(() => true);
  }

  /** Restores only the extra files that the folder lacks. */
  addMissing(): void {
    this.#copyBack((name) => !statsOf(pathIn(this.#folder, name)));
  }

  #copyBack(isWanted: (name: string) => boolean): void {
    if (this.backup === undefined) return;
    for (const [name, stats] of this.#entries) {
      if (this.#known.get(name)?.isExtra && isWanted(name))
        transfer(this.backup, this.#folder, name, stats);
    }
  }
}

/** Restores an earlier deploy's backup into the folder, overwriting existing files. */
export function restoreBackup(backup: string, folder: string): void {
  for (const [name, stats] of walk(backup)) transfer(backup, folder, name, stats);
}

/** Flushes the backup, so that a power failure after Tomcat deletes the folder cannot lose it. */
function flushBackup(backup: string, added: readonly { name: string; stats: Stats }[]): void {
  // The backup folder and its parent may be new too.
  const folders = new Set([".", "..", "../.."]);
  for (const { name, stats } of added) {
    if (stats.isFile()) ignoringMissing(() => flush(pathIn(backup, name)));
    for (let above = dirname(name); !folders.has(above); above = dirname(above)) folders.add(above);
  }
  for (const name of folders) ignoringMissing(() => flush(pathIn(backup, name)));
}

/** Skips what this user may not open, or this file system cannot flush. */
export function flush(path: string | Buffer): void {
  let file: number | undefined;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    fsyncSync(file);
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (!["EACCES", "EPERM", "EINVAL"].includes(code)) throw error;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** The path of the first extra file or symlink in the folder, if there is one. */
export function firstExtraFile(folder: string, wars: readonly Contents[]): string | undefined {
  for (const [name, stats] of walk(folder)) {
    if (!stats.isDirectory() && isExtra(folder, wars, name, stats))
      return String(pathIn(folder, name));
  }
  return undefined;
}

function isExtra(folder: string, wars: readonly Contents[], name: string, stats: Stats): boolean {
  if (name === TRACKER) return false;
  if (stats.isDirectory()) return name !== dirname(TRACKER) && !wars.some((war) => war.has(name));
  // Sockets and pipes have no content to back up.
  if (!stats.isFile()) return stats.isSymbolicLink();
  const alike = wars.map((war) => war.get(name)).filter((file) => file?.size === stats.size);
  if (alike.length === 0) return true;
  const digest = ignoringMissing(() => digestOf(readFileSync(pathIn(folder, name))));
  return !alike.some((file) => file?.digest === digest);
}

const versionOf = ({ ino, size, ctimeMs }: Stats): string => `${ino} ${size} ${ctimeMs}`;

function transfer(fromFolder: string, toFolder: string, name: string, stats: Stats): void {
  const [from, to] = [pathIn(fromFolder, name), pathIn(toFolder, name)];
  mkdirSync(pathIn(toFolder, dirname(name)), { recursive: true });
  const present = statsOf(to);
  if (present && !present.isDirectory()) unlinkSync(to);
  else if (present && !stats.isDirectory()) rmSync(to, { recursive: true });
  if (stats.isSymbolicLink()) return symlinkSync(readlinkSync(from, "buffer"), to);
  if (stats.isDirectory()) mkdirSync(to, { recursive: true });
  else copyFileSync(from, to, constants.COPYFILE_FICLONE);
  chmodSync(to, stats.mode & (stats.isDirectory() ? 0o7777 : 0o777));
  utimesSync(to, stats.atime, stats.mtime);
}

/** Runs `work` and ignores ENOENT, because a running application may delete files at any time. */
function ignoringMissing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
