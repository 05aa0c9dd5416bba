/** The entry for mutants. Seed 0 plays all scenarios. */
import { type Report, runSeed as run, scenario } from "@session-mesh/sim";
import { SCENARIOS } from "../scenarios/list.js";

/** Runs a seed, or the scenarios. */
export function runSeed(seed: number, options: Parameters<typeof run>[1]): Partial<Report> {
  if (seed !== 0) return run(seed, options);
  for (const { name, play } of Object.values(SCENARIOS).flat()) {
    try {
      play(scenario);
    } catch (error) {
      return { seed, failure: { checker: `"${name}"`, detail: String(error), atMs: 0 } };
    }
  }
  return { seed, failure: undefined };
}
