/** Reads a file of Tomcat's keys as the Manager does. The first key signs, and each is accepted. */
import { createHmac } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { TomcatKeys } from "session-mesh/internal";
import { TOMCAT_KEY_FILE } from "../host/layout.js";

/** The Manager's limits. */
const KEY_LENGTH_MIN = 16;
const FILE_BYTES_MAX = 65_536;

/** None if the Manager would refuse the file. */
export function keysIn(file: string): string[] {
  const keys = linesOf(file);
  return keys.every((key) => key.length >= KEY_LENGTH_MIN) ? keys : [];
}

/** The keys of this machine's Tomcats. None if this user may not read them. */
export function machineKeys(): string[] {
  try {
    return keysIn(TOMCAT_KEY_FILE);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return [];
    throw error;
  }
}

/** The lines that are neither blank nor comments. */
export function linesOf(file: string): string[] {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile() || stats.size > FILE_BYTES_MAX) return [];
  const bytes = readFileSync(file);
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)];
  return new TextDecoder(encoding)
    .decode(bytes)
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"));
}

/** What a Tomcat reports if `tomcat install` has given it these keys. KeyDigests.java does the same. */
export function asReported(keys: readonly string[]): TomcatKeys {
  const digestOf = (key: string): string =>
    createHmac("sha256", key).update("digest").digest("hex").slice(0, 8);
  return { digests: keys.map(digestOf), isRequired: true };
}
