/** Changes to a machine's files. Each is made only if it is needed, and is reported in one line. */
import {
  chmodSync,
  chownSync,
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  rmSync,
} from "node:fs";
import { type Access, accessOf, writeWhole } from "@session-mesh/sidecar";

export { type Access, accessOf, writeWhole };

/** Prints a line for the administrator. */
export function say(line = ""): void {
  process.stdout.write(`${line}\n`);
}

/** Whether a file exists with exactly this content. */
export function hasContent(path: string, content: string | Buffer): boolean {
  return existsSync(path) && readFileSync(path).equals(Buffer.from(content));
}

/** The changes of one command. */
export class Changes {
  #count = 0;

  made(line: string): void {
    this.#count += 1;
    say(line);
  }

  /** Ansible's `changed_when` can look for this line. */
  sayIfNone(): void {
    if (this.#count === 0) say("Nothing changed.");
  }

  folder(path: string, { uid, gid, mode }: Access): void {
    if (existsSync(path)) return;
    mkdirSync(path, { recursive: true, mode });
    chownSync(path, uid, gid);
    chmodSync(path, mode);
    this.made(`Created ${path}`);
  }

  /** Leaves a file that exists as it is. */
  create(path: string, content: string | Buffer, access: Access): void {
    if (existsSync(path)) return;
    // Unlike a rename, a link fails if another run has created the file meanwhile.
    writeWhole(path, content, access, linkSync);
    this.made(`Wrote ${path}`);
  }

  write(path: string, content: string | Buffer, access: Access): void {
    if (hasContent(path, content) && isSameAccess(accessOf(path), access)) return;
    writeWhole(path, content, access);
    this.made(`Wrote ${path}`);
  }

  remove(path: string): void {
    if (!existsSync(path)) return;
    rmSync(path);
    this.made(`Removed ${path}`);
  }
}

function isSameAccess(a: Access, b: Access): boolean {
  return a.uid === b.uid && a.gid === b.gid && a.mode === b.mode;
}
