/** `session-mesh backup` and `restore`. The command reads and writes the file, with its user's rights. */
import { createReadStream, existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { PassThrough, pipeline as pipe, Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import type { Millis } from "@session-mesh/core";
import { duration } from "../messages/finding.js";
import { BackupReader } from "../storage/backup-file.js";
import type { RestoreReport } from "../storage/backups.js";
import { type BackupTarget, openTarget } from "./backup-target.js";
import { ask, download, type Target } from "./node-client.js";
import { CommandError, counted, EXIT, type Outcome, size, usageError } from "./output.js";

/** Millions of sessions take minutes. */
const TRANSFER_MS: Millis = 3_600_000;

/** A piped backup waits in memory, compressed, until it is known to be whole. */
const PIPED_BYTES_MAX = 2 ** 31;

const TOKEN_FILE = "/etc/session-mesh/join-token";

/** Tells the operator which keys are needed to restore the backup on a rebuilt cluster. */
function keepToo(): string {
  const keys = existsSync(TOKEN_FILE)
    ? `a copy of ${TOKEN_FILE}`
    : "the values of `cluster` and `idKey`, and the secret that signs your cookies";
  return `The backup holds no keys. To rebuild a lost cluster, also keep ${keys}.`;
}

/** The records are checked as they pass, because a pipe cannot be read again. */
export async function backUp(target: Target, file: string): Promise<Outcome> {
  const response = await download(target, "/backup", { timeout: TRANSFER_MS });
  let output: BackupTarget | undefined;
  try {
    output = await openTarget(file);
    const gzip = createGzip({ level: 1 });
    let bytes = 0;
    gzip.on("data", (chunk: Buffer) => (bytes += chunk.length));
    const checked = new PassThrough();
    const [records] = await Promise.all([
      countRecords(checked),
      pipeline(response, checked),
      pipeline(response, gzip, output.stream),
    ]);
    await output.keep?.();
    const place = output.isStandardOutput ? "standard output" : file;
    const line = `Wrote ${counted(records, "record")} of sessions and logouts to ${place} (${size(bytes)}).`;
    const json = { file, records, bytes };
    return {
      code: EXIT.ok,
      json,
      lines: [line, keepToo()],
      printsToStderr: output.isStandardOutput,
    };
  } catch (error) {
    response.destroy();
    await output?.discard?.();
    if (error instanceof CommandError) throw error;
    throw usageError("SM_CLI_BACKUP_WRITE", { file, reason: (error as Error).message });
  }
}

/** Reads the file once before the node gets it, so that a damaged one changes nothing. */
export async function restore(target: Target, file: string): Promise<Outcome> {
  const open = await rereadable(file);
  await countRecords(uncompressed(open()));
  const options = { method: "POST", timeout: TRANSFER_MS, body: uncompressed(open()) };
  const report = await ask<RestoreReport>(target, "/restore", options);
  const { merged, logout, ended, full, damaged, newer, unconfirmed } = report;
  const age = duration(Math.max(0, Date.now() - report.atMs));
  const notes = [
    ended > 0 && `Left out ${ended} that have expired, or were logged out or deleted since.`,
    full > 0 && `No room for ${full}: raise the limits, and restore again.`,
    damaged + newer > 0 &&
      `Cannot read ${damaged + newer}: restore with the version that wrote them.`,
    unconfirmed.length > 0 && `Not confirmed by ${unconfirmed.join(", ")}.`,
  ].filter((note) => note !== false);
  const headline = `Merged ${counted(merged, "session")} and ${counted(logout, "logout")} from a backup made ${age} ago.`;
  const code = unconfirmed.length > 0 ? EXIT.unconfirmed : EXIT.ok;
  return {
    code: full + damaged + newer > 0 ? EXIT.problem : code,
    json: report,
    lines: [headline, ...notes],
  };
}

async function countRecords(chunks: Readable): Promise<number> {
  const reader = new BackupReader(chunks);
  await reader.head();
  let count = 0;
  for await (const _ of reader.records()) count += 1;
  return count;
}

/**
 * `-` is standard input. Piped data is kept in memory, so that it never reaches a disk unencrypted.
 */
async function rereadable(file: string): Promise<() => Readable> {
  const found = file === "-" ? undefined : await stat(file).catch(() => undefined);
  if (file !== "-" && !found?.isFIFO() && !found?.isSocket()) return () => createReadStream(file);
  const refuse = (reason: string): Error =>
    usageError("SM_CLI_RESTORE_INPUT", { file: found ? file : "standard input", reason });
  if (!found && process.stdin.isTTY) throw refuse("it is a terminal");
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of found ? createReadStream(file) : process.stdin) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > PIPED_BYTES_MAX) throw refuse(`it is larger than ${size(PIPED_BYTES_MAX)}`);
  }
  return () => Readable.from(chunks);
}

/** An error of either stream reaches the reader of the result. */
function uncompressed(compressed: Readable): Readable {
  return pipe(compressed, createGunzip(), () => {});
}
