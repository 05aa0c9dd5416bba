/** A WAR file. It is read once, so the bytes that are deployed are those that were checked. */
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { type UnzipFileInfo, unzipSync } from "fflate";
import { setupError } from "../../host/setup-error.js";
import { zipIn } from "../local/archive.js";

/** Tomcat gives this file the date of the WAR that it has unpacked. */
export const TRACKER = "META-INF/war-tracker";

const CODE = /^(WEB-INF\/(classes|lib)\/.*[^/]|META-INF\/context\.xml)$/;

/** A WAR in memory whose ZIP directory could be read. */
export interface War {
  readonly file: string;
  readonly bytes: Buffer;
  readonly unpackedBytes: number;
}

export function readWar(file: string): War {
  return reading(file, () => {
    const bytes = readFileSync(file);
    let unpackedBytes = 0;
    const filter = ({ originalSize }: UnzipFileInfo): boolean => {
      unpackedBytes += originalSize;
      return false;
    };
    unzipSync(zipIn(bytes), { filter });
    if (unpackedBytes === 0) throw new Error("empty");
    return { file, bytes, unpackedBytes };
  });
}

/** Writes its classes, libraries and context file into a new directory, and returns that. */
export function unpackCode(war: War, directory: string): string {
  // Tomcat's user reads them, whatever the umask of the administrator is.
  const umask = process.umask(0o022);
  try {
    unpack(entriesIn(war, CODE), directory);
  } finally {
    process.umask(umask);
  }
  return directory;
}

/** Unpacks a WAR with its tracker file, so that Tomcat does not unpack it again. */
export function unpackAll(file: string, directory: string): void {
  const entries = entriesIn(readWar(file)).concat([[TRACKER, new Uint8Array()]]);
  unpack(entries, directory);
  // Add half a millisecond, so that floating-point rounding cannot change the timestamp.
  const seconds = (modifiedMsOf(file) + 0.5) / 1_000;
  for (const [name] of entries) utimesSync(join(directory, name), seconds, seconds);
}

const modifiedMsOf = (file: string): number => Number(statSync(file, { bigint: true }).mtimeMs);

/** The date of the WAR that Tomcat has unpacked there, if it has. */
export function trackedMsOf(directory: string): number | undefined {
  const tracker = join(directory, TRACKER);
  return existsSync(tracker) ? modifiedMsOf(tracker) : undefined;
}

export const isUnpackedFrom = (file: string, directory: string): boolean =>
  trackedMsOf(directory) === modifiedMsOf(file);

/** Identifies a WAR by size and modification time, in the format that the jar compares. */
export const stampOf = (file: string): string =>
  existsSync(file) ? `${statSync(file).size}-${Math.floor(modifiedMsOf(file) / 1_000)}` : "none";

/** Identifies a WAR on any machine, in the format that the jar reports. */
export const checksumOfWar = (bytes: Buffer): string => crc32(bytes).toString(16);

/** The files of a WAR, and its folders as undefined. A name has a character for each byte. */
export type Contents = ReadonlyMap<string, { size: number; digest: string } | undefined>;

export const digestOf = (bytes: Uint8Array): string =>
  createHash("sha256").update(bytes).digest("base64");

export function contentsOf(war: War): Contents {
  const contents = new Map<string, ReturnType<Contents["get"]>>();
  for (const [path, bytes] of entriesIn(war)) {
    const name = Buffer.from(path).toString("latin1");
    for (const { index } of name.matchAll(/\//g)) contents.set(name.slice(0, index), undefined);
    if (!name.endsWith("/")) contents.set(name, { size: bytes.length, digest: digestOf(bytes) });
  }
  return contents;
}

function entriesIn({ file, bytes }: War, names = /./): [string, Uint8Array][] {
  const filter = ({ name }: UnzipFileInfo): boolean =>
    names.test(name) && !name.split("/").includes("..");
  const entries = Object.entries(reading(file, () => unzipSync(zipIn(bytes), { filter })));
  return entries.map(([name, content]) => [join("/", asJavaReads(name)).slice(1) || "/", content]);
}

/** Decodes an entry's name as Java does: as UTF-8, even if the ZIP does not mark it so. */
export function asJavaReads(name: string): string {
  const bytes = Buffer.from(name, "latin1");
  return bytes.toString("latin1") === name && isUtf8(bytes) ? bytes.toString() : name;
}

function unpack(entries: readonly [string, Uint8Array][], directory: string): void {
  mkdirSync(directory);
  for (const [name, content] of entries) {
    const path = join(directory, name);
    mkdirSync(name.endsWith("/") ? path : dirname(path), { recursive: true });
    if (!name.endsWith("/")) writeFileSync(path, content);
  }
}

function reading<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw setupError("SM_RELEASE_WAR", { file, reason: typeof code === "string" ? code : message });
  }
}
