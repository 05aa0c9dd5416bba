/** Gives the property tests the same seed on every run. Plain `npm test` tries only their first inputs. */
import { inject, TestRunner, vi } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    isSample: boolean;
  }
}

// As a mock, this costs nothing in the files that have no property.
vi.mock("fast-check", async (original) => {
  const [SAMPLED_SHARE, RUNS_MIN, DEFAULT_RUNS] = [0.1, 10, 100];
  const fc = await original<typeof import("fast-check")>();
  const { FUZZ_SEED } = await import("../fuzz/seeds.js");
  fc.configureGlobal({ seed: FUZZ_SEED });
  if (!inject("isSample")) return fc;
  const assert = (...[property, parameters]: Parameters<typeof fc.assert>) => {
    if (TestRunner.getCurrentTest()?.tags?.includes("unsampled"))
      return fc.assert(property, parameters);
    const all = parameters?.numRuns ?? DEFAULT_RUNS;
    const numRuns = Math.min(all, Math.max(RUNS_MIN, Math.ceil(all * SAMPLED_SHARE)));
    return fc.assert(property, { ...parameters, numRuns });
  };
  return { ...fc, assert, default: { ...fc.default, assert } };
});
