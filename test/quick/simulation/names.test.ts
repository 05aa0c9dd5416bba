/** A misspelt fault or node is refused, because its run would pass without the fault. */
import { runInThisContext } from "node:vm";
import * as sim from "@session-mesh/sim";
import { expect, test } from "vitest";
import { sectionOf } from "../../kit/manual.js";
import { parseCommand } from "../../simulation/arguments.js";
import { CANARIES } from "../../simulation/canaries/list.js";
import { checkOverrideNames } from "../../simulation/override-names.js";
import type { Script } from "../../simulation/scenarios/script.js";

function check(override: object = {}): void {
  const command = parseCommand(["--seed", "1", "--override", JSON.stringify(override)]);
  checkOverrideNames(command as typeof command & { kind: "seed" }, sim);
}

test.each([
  [{ nemesis: { only: ["crash", "halfs"] } }, /fault "halfs".*halves/],
  [{ nemesis: { sequence: ["halfs"] } }, /fault "halfs"/],
  [{ nemesis: { weights: { halfs: 1 } } }, /fault "halfs"/],
  [{ nemesis: { sequence: "crash" } }, /as a list/],
  [{ nemisis: { only: ["crash"] } }, /key "nemisis".*nemesis/],
  [{ nemesis: { onyl: ["crash"] } }, /key "onyl".*only/],
  [{ network: { loss: 0.5 } }, /key "loss".*lossRate/],
  [{ nemesis: "crash" }, /an object for "nemesis"/],
  [{ nodes: 2, wrongClock: { machine: "n3" } }, /node "n3". The nodes are n1, n2\./],
])("the command line refuses the override %j", (override, message) => {
  expect(() => check(override)).toThrow(message);
});

test("the command line accepts what seeds draw and what canaries ask for", () => {
  const drawn = Array.from({ length: 200 }, (_, seed) => sim.drawOptions(seed));
  for (const override of [...drawn, ...CANARIES.map((canary) => canary.override)]) {
    expect(() => check(override)).not.toThrow();
  }
});

test("the run of a link with an unknown fault still plays", () => {
  const override = { nodes: 2, faultsMs: 100, nemesis: { only: ["retired"] } };
  expect(sim.runSeed(1, { override }).failure).toBeUndefined();
});

test("a scenario refuses an unknown node, and a partition with one side", () => {
  const mesh = sim.scenario({ nodes: 2 });
  for (const step of [
    () => mesh.partition(["n1"], ["n3"]),
    () => mesh.cut("n3", "n1"),
    () => mesh.reset("n1", "n3"),
    () => mesh.crash("n3"),
    () => mesh.restart("n3"),
    () => mesh.stop("n3"),
    () => mesh.pause("n3"),
    () => mesh.resume("n3"),
    () => mesh.clock("n3", "1s"),
    () => sim.scenario({ nodes: 2, clocks: { n3: 1 } }),
  ]) {
    expect(step).toThrow(/no (node "|machine )n3/);
  }
  expect(() => mesh.partition(["n1", "n2"])).toThrow("needs two groups");
});

test("the scenario of the simulator's page passes", () => {
  const section = sectionOf("docs/internals/SIMULATOR.md", "Write a scenario");
  const [script] = runInThisContext(`[${/```js\n(.*?)```/s.exec(section)?.[1]}]`) as [Script];
  expect(() => script.play(sim.scenario)).not.toThrow();
});
