/** A run that throws, or never ends, is a failure with a seed, and other runs go on. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Report } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { sharedFolder } from "../../kit/runner/shared-setup.js";
import { Pool } from "../../simulation/pool.js";

const folder = sharedFolder();

/** A stub for a bundle whose seed 2 throws, 3 and 8 never end, and 9 gets no processor for 3 s. */
const file = join(folder, "runs.mjs");
writeFileSync(
  file,
  `export function runSeed(seed) {
    if (seed === 2) throw new TypeError("no such thing");
    while (seed === 3);
    if (seed === 8) return new Promise(() => {});
    if (seed === 9) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_000);
    return { seed };
  }`,
);
const bundle = { url: pathToFileURL(file).href };

test("the pool reports every seed, even when other seeds fail", async () => {
  await using pool = new Pool(bundle, { threads: 2, runMsMax: 2_000 });
  const reports: Report[] = [];
  const tasks = [1, 2, 3, 4, 5].map((seed) => ({ seed }));
  await pool.runAll(tasks, (report) => reports.push(report) > 0);
  const failures = new Map(reports.map(({ seed, failure }) => [seed, failure?.detail]));
  expect([...failures.keys()].sort()).toEqual([1, 2, 3, 4, 5]);
  expect(failures.get(2)).toContain("no such thing");
  expect(failures.get(3)).toBe("it did not within 2 s");
  expect([1, 4, 5].map((seed) => failures.get(seed))).toEqual([undefined, undefined, undefined]);
});

test("a run that waits for ever fails, and one that waits for the processor does not", async () => {
  await using pool = new Pool(bundle, { threads: 1, runMsMax: 2_000 });
  expect((await pool.run({ seed: 9 })).failure).toBeUndefined();
  expect((await pool.run({ seed: 8 })).failure?.detail).toBe("it did not within 2 s");
});

test("the pool starts no more seeds once the caller stops it", async () => {
  await using pool = new Pool(bundle, { threads: 1 });
  const seeds: number[] = [];
  const tasks = [4, 5, 6, 7].map((seed) => ({ seed }));
  await pool.runAll(tasks, ({ seed }) => seeds.push(seed) < 2);
  expect(seeds).toEqual([4, 5]);
});
