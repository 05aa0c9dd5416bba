/** A run of the suite, taken over by a visitor. */
import { runSeed } from "@session-mesh/sim";
import { expect, test } from "vitest";
import type { Fact } from "../model/fact.js";
import type { Plan } from "./plan.js";
import { addressOf, planIn } from "./run-address.js";
import { Simulation } from "./simulation.js";

/** In the middle of its faults. */
const UNTIL_MS = 4_000;
const SEEDS = [3, 5, 7, 12, 20, 31];

const planOf = (seed: number): Plan => {
  return { nodes: 0, seed, suite: { override: undefined, untilMs: UNTIL_MS }, actions: [] };
};

test("a seed replays the suite's run until the visitor takes it over", () => {
  for (const seed of SEEDS.slice(0, 2)) {
    const saw: Fact[] = [];
    runSeed(seed, { record: (fact) => saw.push(fact) });
    const { facts } = new Simulation(planOf(seed)).takeBatch();
    const before = saw.filter(({ atMs }) => atMs <= UNTIL_MS);
    expect(before.length).toBeGreaterThan(100);
    expect(facts.length).toBe(before.length);
    expect(JSON.stringify(facts.at(-1))).toBe(JSON.stringify(before.at(-1)));
  }
});

test("after a take-over faults stop, and the healed nodes converge with the visitor's writes", () => {
  for (const seed of SEEDS) {
    const simulation = new Simulation(planOf(seed));
    simulation.takeBatch();
    simulation.runUntil(UNTIL_MS + 2_000);
    const during = simulation.takeBatch().facts;
    expect(during.filter(({ type }) => type === "path-cut" || type === "node-crashed")).toEqual([]);
    simulation.act({ do: "heal" });
    for (const { node } of simulation.look("ada")) {
      simulation.act({ do: "resume", node });
      simulation.act({ do: "start", node });
    }
    // A node that was paused or down for long is given up, and joins again.
    simulation.runUntil(UNTIL_MS + 40_000);
    const [first] = simulation.look("ada");
    const patch = { user: "ada" };
    simulation.act({ do: "write", node: first?.node ?? "", session: "ada", patch });
    simulation.runUntil(UNTIL_MS + 50_000);
    const copies = simulation.look("ada");
    expect(copies.length).toBeGreaterThan(1);
    for (const copy of copies) expect(copy, `seed ${seed}`).toMatchObject({ value: patch });
    const { facts } = simulation.takeBatch();
    expect(facts.filter(({ type }) => type === "violation")).toEqual([]);
  }
});

test("the address of a run that was taken over replays the same run", () => {
  const override = { nodes: 3 };
  const simulation = new Simulation({
    ...planOf(7),
    suite: { override, untilMs: UNTIL_MS },
  });
  simulation.act({ do: "heal" });
  simulation.runUntil(UNTIL_MS + 1_000);
  const { plan, actions } = simulation;
  const end = addressOf({ ...plan, actions }, { atMs: UNTIL_MS + 1_000, build: "abc" });
  const { search, hash } = new URL(end, "https://example.org/");
  const led = planIn({ search, hash });
  expect(led).toMatchObject({ atMs: UNTIL_MS + 1_000, build: "abc" });
  expect(led.plan).toMatchObject({ seed: 7, suite: plan.suite, actions });
  const again = new Simulation(led.plan);
  again.runUntil(led.atMs);
  const [one, other] = [simulation, again].map((run) => JSON.stringify(run.takeBatch().facts));
  expect(one === other).toBe(true);
});
