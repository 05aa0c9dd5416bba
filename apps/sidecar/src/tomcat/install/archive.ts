/** Files within jars and wars. */
import { readFileSync } from "node:fs";
import { unzipSync } from "fflate";

/** The text of one entry, a character for each byte; undefined if the archive lacks it. */
export function readEntry(archive: string, name: string): string | undefined {
  const entry = unzipSync(readFileSync(archive), { filter: (file) => file.name === name })[name];
  return entry && Buffer.from(entry).toString("latin1");
}
