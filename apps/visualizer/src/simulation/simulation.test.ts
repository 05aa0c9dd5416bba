import { expect, test } from "vitest";
import type { Fact } from "../model/fact.js";
import type { CopyLook, Action } from "../sources/source.js";
import { JOINED_MS, type Plan } from "./plan.js";
import { addressOf, planIn } from "./run-address.js";
import { Simulation } from "./simulation.js";

const PLAN: Plan = { nodes: 4, seed: 7, actions: [] };

function joined(plan: Plan = PLAN): Simulation {
  const simulation = new Simulation(plan);
  simulation.runUntil(JOINED_MS);
  return simulation;
}

function run(simulation: Simulation, passMs: number, ...actions: readonly Action[]): void {
  for (const action of actions) simulation.act(action);
  simulation.runUntil(simulation.nowMs + passMs);
}

const valuesOf = (copies: readonly CopyLook[]): unknown[] =>
  copies.map(({ status, value }) => value ?? status);

test("writes on both sides of a partition converge when it heals", () => {
  const simulation = joined();
  run(simulation, 500, { do: "write", node: "n1", session: "ada", patch: { user: "ada" } });
  const groups = [
    ["n1", "n2"],
    ["n3", "n4"],
  ];
  run(simulation, 500, { do: "part", groups });
  run(
    simulation,
    500,
    { do: "push", node: "n1", session: "ada", list: "cart", item: "tea" },
    { do: "push", node: "n3", session: "ada", list: "cart", item: "ink" },
  );
  const [left, right] = [
    { user: "ada", cart: ["tea"] },
    { user: "ada", cart: ["ink"] },
  ];
  expect(valuesOf(simulation.look("ada"))).toEqual([left, left, right, right]);
  run(simulation, 3_000, { do: "heal" });
  const values = valuesOf(simulation.look("ada")) as { cart: string[] }[];
  expect(values[0]?.cart.toSorted()).toEqual(["ink", "tea"]);
  expect(new Set(values.map((value) => JSON.stringify(value))).size).toBe(1);
});

test("nodes join before a visitor comes", () => {
  const { facts } = joined().takeBatch();
  const alive = facts.filter(
    (fact) =>
      fact.type === "event" && fact.event.type === "member-changed" && fact.event.to === "alive",
  );
  expect(alive.length).toBeGreaterThanOrEqual(4 * 3);
});

test("a URL restores the same run at the same moment", () => {
  const first = joined();
  const told: Fact[] = [];
  const receive = (): void => void told.push(...first.takeBatch().facts);
  run(first, 1_700, { do: "users", count: 20 }, { do: "network", latencyMs: 30, lossRate: 0.02 });
  receive();
  run(first, 900, { do: "cut", a: "n1", b: "n3" }, { do: "kill", node: "n2" });
  run(first, 1_001, { do: "start", node: "n2" }, { do: "deploy", node: "n4" });
  const patch = { "a~b;c": { x: [1, "1", null, "true"] }, plain: "100% + ü" };
  run(first, 2_000, { do: "write", node: "n1", session: "ada's cart", patch }, { do: "heal" });
  receive();
  const end = addressOf({ ...PLAN, actions: first.actions }, { atMs: first.nowMs, build: "abc" });
  const { search, hash } = new URL(end, "https://example.org/page/");
  const { plan, atMs, build } = planIn({ search, hash });
  expect(build).toBe("abc");
  expect(plan).toEqual({ ...PLAN, actions: first.actions });
  const second = new Simulation(plan);
  second.runUntil(atMs);
  const { facts } = second.takeBatch();
  // Report only the first difference among thousands of facts.
  const differs = facts.findIndex((fact, i) => JSON.stringify(fact) !== JSON.stringify(told[i]));
  expect([facts[differs], facts.length]).toEqual([told[differs], told.length]);
  expect(second.look("ada's cart")).toEqual(first.look("ada's cart"));
  expect(told.length).toBeGreaterThan(1_000);
});

test.each([
  "#at=99999999999",
  "#at=soon",
  "?nodes=0",
  "?nodes=100000",
  "?suite=x",
  "?suite=1&from=99999999999",
  "?suite=1&override=%7B",
  ...["%%%", "3000fly~n1", "3000kill", "3000users~1e9", "3000part~5", "3000cut~n1~n1"].map(
    (text) => `#actions=${text}`,
  ),
  ...["write~n1~ada~null", "network~-5~0", "network~5~1", "clock~n1~late"].map(
    (text) => `#actions=3000${text}`,
  ),
])("the address %s is refused with a reason", (address) => {
  expect(() => planIn(new URL(address, "https://example.org"))).toThrow(/^“.+” (must be|is not)/);
});
