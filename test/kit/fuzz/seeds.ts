/** The seeds of the fuzzers and property tests. They are the same on every run. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Set SESSION_MESH_FUZZ_SEED to try other inputs. */
export const FUZZ_SEED: number = Number(process.env["SESSION_MESH_FUZZ_SEED"] ?? 1);

/** The seeds that once failed, then `FUZZ_SEED`. */
export function fuzzSeeds(): number[] {
  const path = fileURLToPath(new URL("seeds.txt", import.meta.url));
  const lines = readFileSync(path, "utf8").split("\n");
  const pinned = lines.filter((line) => /^\d/.test(line)).map((line) => Number.parseInt(line, 10));
  return [...pinned, FUZZ_SEED];
}
