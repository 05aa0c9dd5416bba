/** Which test files a run has: plain `npm test`, the gate, or a part of CI. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../sources.js";
import { isForNewcomers, isQuick } from "./tiers.js";

/** The lines of a file in .ci, each as its first word and the rest. */
function rowsOf(name: string): (readonly [string, string])[] {
  const text = readFileSync(join(ROOT, ".ci", name), "utf8");
  return [...text.matchAll(/^([^#\s]+) *(.*)/gm)].map(([, first = "", rest = ""]) => [first, rest]);
}

/** The gate's end-to-end files, with their reasons. */
export const GATE: ReadonlyMap<string, string> = new Map(rowsOf("gate"));

/** The name of a part, and a text in the paths of its files. */
export const PARTS = rowsOf("parts");

export const RUNS: readonly string[] = ["gate", ...new Set(PARTS.map(([name]) => name))];

/** Whether a file is in a run. Undefined is plain `npm test`, which the gate calls before "gate". */
export function isInRun(run: string | undefined, path: string): boolean {
  if (run === undefined) return isForNewcomers(path);
  if (!RUNS.includes(run))
    throw new Error(`SESSION_MESH_TESTS is "${run}". Set it to one of: ${RUNS.join(", ")}.`);
  if (isQuick(path)) return run === "quick" || (run === "gate" && !isForNewcomers(path));
  if (run === "gate") return GATE.has(path);
  return run === PARTS.find(([, text]) => text !== "" && path.includes(text))?.[0];
}
