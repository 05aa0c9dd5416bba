/** Files within jars and wars. */
import { readFileSync } from "node:fs";
import { unzipSync } from "fflate";

/** The record that ends a zip file. Its last field is the length of a comment that follows. */
const END_SIGNATURE = "PK\x05\x06";
const END_BYTES = 22;

/** In Zip64, two more records stand before it. */
const END_64_SIGNATURE = "PK\x06\x06";
const ENDS_64_BYTES = 76;

/** The zip in a file that may begin with a launch script. Throws if it is truncated. */
export function zipIn(bytes: Buffer): Buffer {
  // In a truncated WAR, the search would find the end of a jar within it.
  const end = bytes.lastIndexOf(END_SIGNATURE, -END_BYTES, "latin1");
  if (end < 0 || end + END_BYTES + bytes.readUInt16LE(end + 20) !== bytes.length) {
    throw new Error("truncated");
  }
  // The zip begins as much later as its index ends later than its own offsets say.
  const end64 = end - ENDS_64_BYTES;
  const start =
    bytes.toString("latin1", end64, end64 + 4) === END_64_SIGNATURE
      ? end64 - Number(bytes.readBigUInt64LE(end - 12))
      : end - bytes.readUInt32LE(end + 12) - bytes.readUInt32LE(end + 16);
  if (start <= 0) return bytes;
  if (bytes.toString("latin1", 0, 2) === "PK") throw new Error("truncated");
  return bytes.subarray(start);
}

/** The text of one entry, a character for each byte; undefined if the archive lacks it. */
export function readEntry(archive: string, name: string): string | undefined {
  const entry = unzipSync(zipIn(readFileSync(archive)), { filter: (file) => file.name === name })[
    name
  ];
  return entry && Buffer.from(entry).toString("latin1");
}
