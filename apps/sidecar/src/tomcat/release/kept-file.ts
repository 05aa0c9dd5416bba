/**
 * A file of an application, with a way back. Tomcat deletes an application's context file when its
 * WAR is missing, so a file is only ever replaced by a rename. The way back is a hard link, which
 * needs no room on the disk.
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

/** Parallel versions share one. */
const previousOf = (path: string): string =>
  beside(path.replace(/##[^/]*(?=\.war$)/, ""), "previous");

/** `shop.war`, with `.shop.war.old` and the like beside it, which Tomcat ignores. */
export class KeptFile {
  readonly path: string;
  /** It exists during a deploy, and after one that has not ended. */
  readonly old: string;
  /** What the last successful deploy has replaced. */
  readonly previous: string;
  readonly #file: string;
  readonly #old: string;
  readonly #staged: string;
  readonly #worked: string;

  /** All writes go through `folder`, which is the result of `openFolder`. */
  constructor(path: string, folder: string) {
    this.path = path;
    this.old = beside(path, "old");
    this.previous = previousOf(path);
    this.#file = join(folder, basename(path));
    this.#old = beside(this.#file, "old");
    this.#staged = beside(this.#file, "new");
    this.#worked = beside(this.#file, "worked");
  }

  /** Whether there is a file to go back to. */
  isKept(): boolean {
    return existsSync(this.#old);
  }

  isChanged(): boolean {
    return inodeOf(this.#file) !== inodeOf(this.#old);
  }

  /** Makes the present file, or its absence, the state to go back to. */
  keep(): void {
    this.forget();
    if (existsSync(this.#file)) linkSync(this.#file, this.#old);
  }

  /** Notes that the kept release's front page works, which a later run could not find out. */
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
    if (this.isKept()) renameSync(this.#old, this.#file);
    else rmSync(this.#file, { force: true });
    // A rename between two links to one file leaves both.
    this.forget();
  }

  /** Makes the old file the previous one. */
  retire(): void {
    renameSync(this.#old, previousOf(this.#file));
    this.forget();
  }

  /** Makes the file of that name in the same folder the previous one, and leaves it in place. */
  succeed(name: string): void {
    this.forget();
    linkSync(join(dirname(this.#file), name), this.#old);
    this.retire();
  }

  /** Keeps the old file for good, unless an earlier one is kept. Returns where that is. */
  keepOriginal(): string {
    const original = beside(this.#file, "original");
    if (inodeOf(original) === undefined) linkSync(this.#old, original);
    return beside(this.path, "original");
  }

  forget(): void {
    rmSync(this.#worked, { force: true });
    rmSync(this.#old, { force: true });
  }
}
