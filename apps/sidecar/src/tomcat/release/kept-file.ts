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
import { resolveRootLinks } from "../install/links.js";

/** Root follows no link that Tomcat's user could have made. */
export const safePath = (path: string): string =>
  process.getuid?.() === 0 ? resolveRootLinks(path) : path;

const inodeOf = (path: string): bigint | undefined =>
  lstatSync(path, { bigint: true, throwIfNoEntry: false })?.ino;

/** `shop.war`, with `.shop.war.old` and `.shop.war.new` beside it, which Tomcat ignores. */
export class KeptFile {
  readonly path: string;
  readonly old: string;
  readonly #staged: string;

  constructor(path: string) {
    const folder = safePath(dirname(path));
    this.path = join(folder, basename(path));
    this.old = join(folder, `.${basename(path)}.old`);
    this.#staged = join(folder, `.${basename(path)}.new`);
  }

  /** Whether there is a file to go back to. */
  isKept(): boolean {
    return existsSync(this.old);
  }

  isChanged(): boolean {
    return inodeOf(this.path) !== inodeOf(this.old);
  }

  /** Makes the present file, or its absence, the state to go back to. */
  keep(): void {
    this.forget();
    if (existsSync(this.path)) linkSync(this.path, this.old);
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
    renameSync(this.#staged, this.path);
  }

  restore(): void {
    if (this.isKept()) renameSync(this.old, this.path);
    else rmSync(this.path, { force: true });
    // A rename between two links to one file leaves both.
    this.forget();
  }

  forget(): void {
    rmSync(this.old, { force: true });
  }
}
