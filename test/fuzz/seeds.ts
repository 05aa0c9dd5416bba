/**
 * The seeds that fuzz runs with: those that once failed, then a fresh one.
 *
 * SESSION_MESH_FUZZ_SEED chooses the fresh one.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

export function fuzzSeeds(): number[] {
  const path = fileURLToPath(new URL("seeds.txt", import.meta.url));
  const lines = readFileSync(path, "utf8").split("\n");
  const pinned = lines.filter((line) => /^\d/.test(line)).map((line) => Number.parseInt(line, 10));
  const { SESSION_MESH_FUZZ_SEED } = process.env;
  const fresh = SESSION_MESH_FUZZ_SEED ?? Math.floor(Math.random() * 2 ** 32);
  return [...pinned, Number(fresh)];
}
