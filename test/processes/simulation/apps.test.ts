/** Apps on the library and the sidecar, under faults, judged by what their users see. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { APPS_ENTRY, bundleSimulation } from "../../simulation/bundle.js";
import { failureText } from "../../simulation/failure-text.js";
import { Pool } from "../../simulation/pool.js";
import { tallyApps } from "../../simulation/run-apps.js";

const SEEDS = Array.from({ length: 120 }, (_, i) => ({ seed: i + 1 }));

/** From the `--report` of `--apps --seeds 120`. Explain a rise in the commit that records it. */
const RECORDED = JSON.parse(
  readFileSync(new URL("../../simulation/apps/anomalies.json", import.meta.url), "utf8"),
) as Record<string, number>;

/** Any change of the protocol's timing moves the counts a little. */
const ceilingOf = (recorded = 0): number => recorded * 1.5 + 5;

test("no user is harmed within the fault model, and no more than recorded outside it", async () => {
  const { failures, counts } = await tallyApps(SEEDS);
  expect(failures.map((result) => failureText(result, { isApps: true }))).toEqual([]);
  const anomalies = Object.entries(counts).filter(([name]) => name.includes(": "));
  expect(anomalies.filter(([name, count]) => count > ceilingOf(RECORDED[name]))).toEqual([]);
  for (const checked of [
    "reads after a logout",
    "reads compared with all writes",
    "reads of assigned values",
    "requests with a full jar",
    "stale responses",
  ]) {
    expect(counts[checked], checked).toBeGreaterThan(SEEDS.length);
  }
});

test("a run depends only on its seed, whatever ran before it", async () => {
  using bundle = await bundleSimulation({ entry: APPS_ENTRY });
  await using pool = new Pool(bundle, { threads: 1 });
  const hashes: string[] = [];
  for (const seed of [1, 2, 3, 5, 1, 2, 3, 5]) hashes.push((await pool.run({ seed })).hash);
  expect(hashes.slice(4)).toEqual(hashes.slice(0, 4));
  expect(new Set(hashes).size).toBe(4);
});
