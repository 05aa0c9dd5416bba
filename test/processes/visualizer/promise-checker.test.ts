/**
 * The simulated cluster of the visualizer is held to its promises: whole, it breaks none; with a
 * deliberate defect, a visitor sees which one is broken.
 */
import { expect, test } from "vitest";
import type { DatedAction } from "../../../apps/visualizer/src/simulation/plan.js";
import type { Action } from "../../../apps/visualizer/src/sources/source.js";
import { bundleSimulation } from "../../simulation/bundle.js";
import { canaryNamed } from "../../simulation/run-canaries.js";

type Visualizer = typeof import("../../../apps/visualizer/src/simulation/simulation.js");

const IN_TWO: Action = {
  do: "part",
  groups: [
    ["n1", "n2"],
    ["n3", "n4"],
  ],
};

/** A bad day: users, a partition, a death and a deploy; then two minutes in which nothing happens. */
const DAY: readonly DatedAction[] = [
  { atMs: 2_000, action: { do: "users", count: 30 } },
  { atMs: 2_000, action: { do: "write", node: "n1", session: "ada", patch: { user: "ada" } } },
  { atMs: 6_000, action: IN_TWO },
  { atMs: 9_000, action: { do: "log-out", node: "n1", session: "ada" } },
  { atMs: 10_000, action: { do: "write", node: "n3", session: "ada", patch: { theme: "dark" } } },
  { atMs: 12_000, action: { do: "heal" } },
  // Only n1 hears of what n2 does last.
  { atMs: 16_000, action: { do: "cut", a: "n2", b: "n3" } },
  { atMs: 16_000, action: { do: "cut", a: "n2", b: "n4" } },
  { atMs: 16_100, action: { do: "write", node: "n2", session: "radia", patch: { user: "radia" } } },
  { atMs: 16_500, action: { do: "kill", node: "n2" } },
  // What was under way to the others is lost by now.
  { atMs: 24_000, action: { do: "heal" } },
  { atMs: 24_000, action: { do: "start", node: "n2" } },
  { atMs: 27_000, action: { do: "deploy", node: "n3" } },
  { atMs: 30_000, action: { do: "users", count: 0 } },
];

/** The violations of a day with this defect, by promise. */
async function brokenBy(canary: string | undefined, seed: number): Promise<string[]> {
  using bundle = await bundleSimulation({
    canary: canary === undefined ? undefined : canaryNamed(canary),
    entry: "apps/visualizer/src/simulation/simulation.ts",
  });
  const { Simulation } = (await import(bundle.url)) as Visualizer;
  const simulation = new Simulation({ nodes: 4, seed, actions: DAY });
  simulation.runUntil(150_000);
  const { facts } = simulation.takeBatch();
  return facts.flatMap((fact) => (fact.type === "violation" ? [fact.checker] : []));
}

test.each([1, 2, 3])("a whole cluster keeps its promises (seed %i)", async (seed) => {
  expect(await brokenBy(undefined, seed)).toEqual([]);
});

test.each([
  ["P1", "late-apply"],
  ["P3", "early-oblivion"],
  ["P8", "no-audit"],
])("the checker reports %s as broken by the canary %s", async (promise, canary) => {
  // The seed decides whether a defect shows, and which promise it breaks first.
  const broken: string[] = [];
  for (let seed = 1; seed <= 20 && !broken.includes(promise); seed++) {
    broken.push(...(await brokenBy(canary, seed)));
  }
  expect(broken).toContain(promise);
});
