/** Changes to a machine's files. Each is made only if it is needed, and is reported in one line. */
import { randomBytes } from "node:crypto";
import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";

/** Owner and permissions. */
export interface Access {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** Prints a line for the administrator. */
export function say(line = ""): void {
  process.stdout.write(`${line}\n`);
}

/** The owner and the permissions of a file. */
export function accessOf(path: string): Access {
  const { uid, gid, mode } = statSync(path);
  return { uid, gid, mode: mode & 0o7777 };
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

/** No reader sees half a file, and a link that stands at `path` is replaced, never followed. */
export function writeWhole(
  path: string,
  content: string | Buffer,
  { uid, gid, mode }: Access,
  move: (from: string, to: string) => void = renameSync,
): void {
  const draft = `${path}.${randomBytes(4).toString("hex")}.tmp`;
  const file = openSync(draft, "wx", 0o600);
  try {
    writeFileSync(file, content);
    fchownSync(file, uid, gid);
    fchmodSync(file, mode);
    fsyncSync(file);
    move(draft, path);
  } finally {
    closeSync(file);
    rmSync(draft, { force: true });
  }
  const folder = openSync(dirname(path), "r");
  fsyncSync(folder);
  closeSync(folder);
}
