/**
 * Replaces an application's file so that it can be rolled back. Tomcat deletes the context file
 * when the WAR is missing, so files are replaced by an atomic rename. The backup is a hard link,
 * which needs no disk space.
 */
import {
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  linkSync,
  lstatSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Access } from "../../host/changes.js";

const inodeOf = (path: string): bigint | undefined =>
  lstatSync(path, { bigint: true, throwIfNoEntry: false })?.ino;

const beside = (path: string, ending: string): string =>
  join(dirname(path), `.${basename(path)}.${ending}`);

/** All parallel versions (`shop##2.war`) share the previous release, and the last outcome. */
const unversioned = (path: string): string => path.replace(/##[^/]*(?=\.war$)/, "");
const previousOf = (path: string): string => beside(unversioned(path), "previous");

/** How the last deploy has ended: with which content, and whether that is the earlier content. */
interface Outcome {
  readonly sha256: string;
  readonly isUndone: boolean;
  /** The deploy was undone because it failed, and `.previous` is still the release before. */
  readonly isPreviousEarlier: boolean;
}

/** `shop.war`, with `.shop.war.old` and the like beside it, which Tomcat ignores. */
export class RestorableFile {
  readonly path: string;
  /** The path of the backup, which exists during a deploy and after an unfinished one. */
  readonly old: string;
  /** The path of the file that the last successful deploy replaced. */
  readonly previous: string;
  readonly #file: string;
  readonly #old: string;
  readonly #staged: string;
  readonly #worked: string;
  readonly #last: string;

  /** All writes go through `folder`, which is the result of `openFolder`. */
  constructor(path: string, folder: string) {
    this.path = path;
    this.old = beside(path, "old");
    this.previous = previousOf(path);
    this.#file = join(folder, basename(path));
    this.#old = beside(this.#file, "old");
    this.#staged = beside(this.#file, "new");
    this.#worked = beside(this.#file, "worked");
    this.#last = beside(unversioned(this.#file), "last");
  }

  /** Whether there is a file to go back to. */
  hasBackup(): boolean {
    return existsSync(this.#old);
  }

  isChanged(): boolean {
    return inodeOf(this.#file) !== inodeOf(this.#old);
  }

  /** Records the current file, or its absence, as the state that `restore` returns to. */
  backUp(): void {
    this.discardBackup();
    if (existsSync(this.#file)) linkSync(this.#file, this.#old);
  }

  /** Records that the old release's front page worked. A resumed deploy can no longer test that. */
  noteWorking(): void {
    writeFileSync(this.#worked, "", { flag: "wx" });
  }

  hasWorked(): boolean {
    return existsSync(this.#worked);
  }

  /** Writes the next content to the disk, where Tomcat does not see it yet. */
  stage(bytes: Buffer, { uid, gid, mode }: Access): void {
    this.unstage();
    const file = openSync(this.#staged, "wx", 0o600);
    try {
      writeFileSync(file, bytes);
      if (process.getuid?.() === 0) fchownSync(file, uid, gid);
      fchmodSync(file, mode & 0o666);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  }

  unstage(): void {
    rmSync(this.#staged, { force: true });
  }

  replace(): void {
    renameSync(this.#staged, this.#file);
  }

  restore(): void {
    if (this.hasBackup()) renameSync(this.#old, this.#file);
    else rmSync(this.#file, { force: true });
    // A rename between two links to one file leaves both.
    this.discardBackup();
  }

  /** Renames the `.old` backup to `.previous`. */
  archiveBackup(): void {
    renameSync(this.#old, previousOf(this.#file));
    this.discardBackup();
  }

  /** Hard-links another file of the same folder as `.previous`. */
  keepAsPrevious(name: string): void {
    this.discardBackup();
    linkSync(join(dirname(this.#file), name), this.#old);
    this.archiveBackup();
  }

  /** Keeps the backup permanently as `.original`, unless that exists. Returns its path. */
  keepOriginal(): string {
    const original = beside(this.#file, "original");
    if (inodeOf(original) === undefined) linkSync(this.#old, original);
    return beside(this.path, "original");
  }

  /**
   * Each line of `.last` begins with its format's number. Line 1 has `deployed` or `undone`, and the
   * digest. The line `2 earlier` is optional.
   */
  noteOutcome({ sha256, isUndone, isPreviousEarlier }: Outcome): void {
    rmSync(this.#last, { force: true });
    const file = openSync(this.#last, "wx");
    try {
      fchmodSync(file, 0o644);
      writeFileSync(file, `1 ${isUndone ? "undone" : "deployed"} ${sha256}\n`);
      if (isPreviousEarlier) writeFileSync(file, "2 earlier\n");
    } finally {
      closeSync(file);
    }
  }

  /** Undefined if the last deploy was that of a version up to 0.19. */
  readOutcome(): (Outcome & { readonly atMs: number }) | undefined {
    const stats = lstatSync(this.#last, { throwIfNoEntry: false });
    const line = stats?.isFile() ? readFileSync(this.#last, "utf8") : "";
    const [, word, sha256] = /^1 (deployed|undone) (\w{64})$/m.exec(line) ?? [];
    const isPreviousEarlier = /^2 earlier$/m.test(line);
    return stats && sha256
      ? { sha256, isUndone: word === "undone", isPreviousEarlier, atMs: stats.mtimeMs }
      : undefined;
  }

  discardBackup(): void {
    rmSync(this.#worked, { force: true });
    rmSync(this.#old, { force: true });
  }
}
