/** Where a backup goes. Only a regular file is ever replaced, and only by a whole backup. */
import { randomBytes } from "node:crypto";
import { createWriteStream, fstatSync } from "node:fs";
import { lstat, realpath, rename, rm, stat } from "node:fs/promises";
import { Writable } from "node:stream";
import { usageError } from "./output.js";

export interface BackupTarget {
  readonly stream: Writable;
  /** The report must then go to standard error. */
  readonly isStandardOutput: boolean;
  /** Call one of the two when the stream has ended. */
  keep?(): Promise<void>;
  discard?(): Promise<void>;
}

/** `-` is standard output. A device or a pipe is written to, and a link is followed. */
export async function openTarget(file: string): Promise<BackupTarget> {
  if (file === "-") return standardOutput();
  const entry = await lstat(file).catch(() => undefined);
  if (!entry || entry.isFile()) return replacing(file);
  const [found, output] = [await stat(file), fstatSync(1)];
  if (found.dev === output.dev && found.ino === output.ino) return standardOutput();
  // Otherwise any user could plant a link that makes root's backup overwrite a system file.
  const isForeign = entry.isSymbolicLink() && entry.uid !== 0 && entry.uid !== process.getuid?.();
  if (isForeign) throw usageError("SM_CLI_BACKUP_TARGET", { file, kind: "a link of another user" });
  if (found.isFile()) return replacing(await realpath(file));
  return { stream: createWriteStream(file), isStandardOutput: false };
}

function standardOutput(): BackupTarget {
  if (process.stdout.isTTY)
    throw usageError("SM_CLI_BACKUP_TARGET", { file: "Standard output", kind: "a terminal" });
  // The stream reports an error through the callback.
  process.stdout.on("error", () => {});
  const stream = new Writable({ write: (chunk, _, done) => process.stdout.write(chunk, done) });
  return { stream, isStandardOutput: true };
}

function replacing(file: string): BackupTarget {
  const part = `${file}.${randomBytes(4).toString("hex")}.part`;
  return {
    stream: createWriteStream(part, { flags: "wx", mode: 0o600, flush: true }),
    isStandardOutput: false,
    keep: () => rename(part, file),
    discard: () => rm(part, { force: true }),
  };
}
