/** Reads the list of seeds that once failed. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Seeds that once failed. */
export function pinnedSeeds(): number[] {
  const path = fileURLToPath(new URL("seeds.txt", import.meta.url));
  const lines = readFileSync(path, "utf8").split("\n");
  return lines.filter((line) => /^\d/.test(line)).map((line) => Number.parseInt(line, 10));
}
