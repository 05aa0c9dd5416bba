/** Writes a file in one step, with its owner and permissions. */
import { randomBytes } from "node:crypto";
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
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

/** The owner and the permissions of a file. */
export function accessOf(path: string): Access {
  const { uid, gid, mode } = statSync(path);
  return { uid, gid, mode: mode & 0o7777 };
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
