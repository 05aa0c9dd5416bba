/** P15: while the network is whole, no two exclusive commands win, during deploys too. */
import { createPrng } from "@session-mesh/core";
import * as healthy from "@session-mesh/sim";
import { expect, test } from "vitest";
import { bundleSimulation, type Simulation } from "../../simulation/bundle.js";

const SEEDS = Array.from({ length: 12 }, (_, at) => at + 1);

function start(seed: number, { scenario, ExclusiveCommands }: typeof healthy = healthy) {
  const random = createPrng(seed);
  const mesh = scenario({
    nodes: random.range(3, 5),
    seed,
    keepsNodeIds: random.chance(0.5),
    seedsMax: random.range(2, 4),
    network: { latencyMs: random.range(1, 6), jitterMs: random.range(1, 12) },
    // With a small window, a message overtakes the changes that were made before it.
    limits: random.chance(0.5) ? { pushWindowBytesMax: 64 } : {},
  });
  return { mesh, random, commands: new ExclusiveCommands(mesh, random) };
}

/** Replaces every process, and then adds two machines at once. */
function raceDuringDeploy(seed: number, simulation?: typeof healthy): healthy.RaceResult {
  const { mesh, random, commands } = start(seed, simulation);
  const { cluster } = mesh;
  const deploy = ([name, ...rest]: string[]): void => {
    if (name === undefined) {
      for (const added of ["x", "y"]) cluster.add(added);
      for (const added of ["x", "y"]) cluster.start(added);
      return;
    }
    const done = (): void => cluster.runOn(name)?.later(random.range(300, 900), () => deploy(rest));
    cluster.deploy(name, { downMs: random.range(0, 400), done });
  };
  cluster.runs()[0]?.later(200, () => deploy(cluster.names));
  return commands.race(8_000);
}

test.each(SEEDS)("every command wins alone during a rolling deploy, seed %i", (seed) => {
  const { answeredCount, doubleWins, owners } = raceDuringDeploy(seed);
  expect(doubleWins).toEqual([]);
  expect(answeredCount).toBeGreaterThan(300);
  expect(owners.size).toBeGreaterThan(1);
});

test("each side of a cut decides (P6), and one node does after it has healed", () => {
  const { mesh, commands } = start(1);
  const [first = "", ...others] = mesh.cluster.names;
  expect(commands.race(500)).toMatchObject({ failedCount: 0, doubleWins: [] });
  mesh.partition([first], others);
  expect(commands.race(500).failedCount).toBeGreaterThan(0);
  mesh.run("8s");
  const apart = commands.race(1_000);
  expect(apart.failedCount).toBe(0);
  expect(apart.doubleWins.length).toBeGreaterThan(0);
  mesh.heal().settle();
  const healed = new healthy.ExclusiveCommands(mesh, createPrng(1));
  expect(healed.race(1_000)).toMatchObject({ failedCount: 0, doubleWins: [] });
});

test("two nodes without a link between them still get their commands decided", () => {
  const { mesh, commands } = start(2);
  commands.race(100);
  mesh.cut("n1", "n2").cut("n2", "n1").run("15s");
  const { failedCount, answeredCount } = commands.race(1_000);
  expect(failedCount).toBe(0);
  expect(answeredCount).toBeGreaterThan(100);
});

test.each(SEEDS)("no command fails or runs twice when links are replaced, seed %i", (seed) => {
  const { mesh, commands } = start(seed);
  let countedUp = commands.race(100).answeredCount;
  const [first = "", ...others] = mesh.cluster.names;
  for (const [at, other] of others.entries()) {
    mesh.cluster.runOn(first)?.later(200 + 700 * at, () => mesh.reset(first, other));
  }
  const { failedCount, doubleWins, answeredCount } = commands.race(2_500);
  expect({ failedCount, doubleWins }).toEqual({ failedCount: 0, doubleWins: [] });
  countedUp += answeredCount;
  expect(commands.total()).toBe(countedUp);
});

test("others take over the keys of a node that has crashed", () => {
  const { mesh, commands } = start(3);
  const [owner = ""] = commands.race(500).owners;
  mesh.run("100ms").crash(owner);
  expect(commands.race(3_000)).toMatchObject({ doubleWins: [] });
  expect(commands.race(500)).toMatchObject({ failedCount: 0, doubleWins: [] });
});

test.each([
  [
    "a new owner waits for no confirmation",
    "linked.confirmedVersion < this.#priorityVersion &&",
    "false &&",
  ],
  ["a change of owner waits for no running decision", " && this.#running.size === 0", ""],
  ["a change of owner waits for no change", "inbox[0].afterSeq", "0"],
])("the check fails if %s", async (name, find, replace) => {
  const canary = { name, file: "packages/core/src/key-owners.ts", find, replace };
  using bundle = await bundleSimulation({ canary });
  const simulation = (await import(bundle.url)) as Simulation;
  expect(SEEDS.some((seed) => raceDuringDeploy(seed, simulation).doubleWins.length > 0)).toBe(true);
});
