/** `session-mesh backup` and `restore`. The command reads and writes the file, with its user's rights. */
import { randomBytes } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { rename, rm, stat } from "node:fs/promises";
import { pipeline as pipe, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import type { Millis } from "@session-mesh/core";
import { duration } from "../observe/finding.js";
import { BackupReader } from "../storage/backup-file.js";
import type { RestoreReport } from "../storage/backups.js";
import { ask, download, type Target } from "./node-client.js";
import { counted, EXIT, type Outcome, size, usageError } from "./output.js";

/** Millions of sessions take minutes. */
const TRANSFER_MS: Millis = 3_600_000;

/** The file appears only once it is whole, so a failure leaves an earlier backup as it was. */
export async function backUp(target: Target, file: string): Promise<Outcome> {
  const response = await download(target, "/backup", { timeout: TRANSFER_MS });
  const part = `${file}.${randomBytes(4).toString("hex")}.part`;
  try {
    const output = createWriteStream(part, { flags: "wx", mode: 0o600, flush: true });
    await pipeline(response, createGzip({ level: 1 }), output);
    const records = await countRecords(part);
    await rename(part, file);
    const bytes = (await stat(file)).size;
    const line = `Wrote ${counted(records, "record")} of sessions and logouts to ${file} (${size(bytes)}).`;
    return { code: EXIT.ok, json: { file, records, bytes }, lines: [line] };
  } catch (error) {
    await rm(part, { force: true });
    throw usageError("SM_CLI_BACKUP_WRITE", { file, reason: (error as Error).message });
  }
}

/** Reads the file once before the node gets it, so that a damaged one changes nothing. */
export async function restore(target: Target, file: string): Promise<Outcome> {
  await countRecords(file);
  const options = { method: "POST", timeout: TRANSFER_MS, body: uncompressed(file) };
  const report = await ask<RestoreReport>(target, "/restore", options);
  const { merged, logout, ended, full, damaged, newer, unconfirmed } = report;
  const age = duration(Math.max(0, Date.now() - report.atMs));
  const notes = [
    ended > 0 && `Left out ${ended} that have expired or were logged out since.`,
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

async function countRecords(file: string): Promise<number> {
  const reader = new BackupReader(uncompressed(file));
  await reader.head();
  let count = 0;
  for await (const _ of reader.records()) count += 1;
  return count;
}

/** An error of either stream reaches the reader of the result. */
function uncompressed(file: string): Readable {
  return pipe(createReadStream(file), createGunzip(), () => {});
}
