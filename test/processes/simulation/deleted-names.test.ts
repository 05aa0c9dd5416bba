/** A session forgets names that were deleted long ago, and nodes converge all the same (M3). */
import { createPrng, type JsonObject } from "@session-mesh/core";
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";

const FORGETFUL = { goneAfterMs: 1_000, clockMarginMs: 200, deletedNamesMax: 4 };

function bytesOn(mesh: Scenario, node: string): number {
  const { copies, faults } = mesh.cluster.runOn(node)!.input((replica) => replica.inspect());
  expect(faults).toEqual([]);
  return copies.get(sessionIdOf("s"))!.bytes;
}

function valueOn(mesh: Scenario, node: string): JsonObject {
  const read = mesh.read(node, "s");
  return read.status === "found" ? read.value : {};
}

/** Replaces the one name in `state`, so many times in 50 ms each. */
function rotate(mesh: Scenario, node: string, count: number): Scenario {
  for (let i = 0; i < count; i++) {
    const state = { [`nonce ${mesh.nowMs}`]: { data: { i }, scopes: ["a", "b", "c", "d"] } };
    mesh.write(node, "s", { state }).run("50ms");
  }
  return mesh;
}

const NAMES = 300;

test("M1, M3, P8: within goneAfterMs, an earlier write loses exactly if its name was deleted", () => {
  const mesh = scenario({ nodes: 3 });
  mesh.write("n1", "s", { csrf: {} }).settle().partition(["n1", "n2"], ["n3"]);
  const names = Array.from({ length: NAMES }, (_, i) => `token${i}`);
  const tokens = (some: string[]) => Object.fromEntries(some.map((name) => [name, true]));
  mesh.write("n3", "s", { csrf: tokens(names) }).run("10s");

  // Whichever names these are, this side is left with the same value and the same revisions.
  const deleted = names.filter((_, i) => i % 3 === 0);
  for (const name of deleted) {
    mesh.write("n1", "s", { csrf: tokens([name]) });
    mesh.write("n1", "s", { csrf: {} }).run("15ms");
  }
  mesh.run("10s").heal().settle({ within: "60s" });

  const csrf = tokens(names.filter((name) => !deleted.includes(name)));
  for (const node of ["n1", "n2", "n3"]) {
    expect(mesh.read(node, "s")).toHaveProperty("value", { csrf });
  }
});

test("a session whose names rotate stops growing on every node", () => {
  const mesh = rotate(scenario({ nodes: 2, disks: {}, limits: FORGETFUL }), "n1", 100);
  const before = bytesOn(mesh, "n1");
  rotate(mesh, "n1", 400).settle();
  for (const node of ["n1", "n2"]) expect(bytesOn(mesh, node)).toBeLessThan(before * 1.3);
});

test("P2: nodes converge if a late write meets its deletion on one and not on the other", () => {
  const mesh = scenario({ nodes: 2, limits: FORGETFUL }).write("n1", "s", { user: 1 }).settle();
  mesh.cut("n2", "n1").write("n2", "s", { late: 1 }).run("10ms");
  mesh.write("n1", "s", { late: 2 }).change("n1", "s", (value) => delete value["late"]);
  rotate(mesh, "n1", 35).write("n1", "s", { state: {} }).run("10ms").heal();
  for (let i = 0; i < 2_000 && !("late" in valueOn(mesh, "n1")); i++) mesh.run("1ms");
  mesh.expect("n1", "s", { user: 1, late: 1, state: {} }).expect("n2", "s", { user: 1, state: {} });
  mesh.settle({ within: "30s" }).expectEverywhere("s", { user: 1, state: {} });
});

test.each(Array.from({ length: 6 }, (_, i) => i + 1))(
  "P1, P2: through cuts and old disks, nodes converge and keep what nothing deleted (%i)",
  (seed) => {
    const random = createPrng(seed);
    const hotSessionsMax = random.pick([1, 100]);
    const limits = { ...FORGETFUL, hotSessionsMax, auditIntervalMs: 1_000 };
    const mesh = scenario({ nodes: 3, seed, disks: {}, limits }).write("n1", "s", { kept: {} });
    const { names } = mesh.settle().cluster;
    const kept: Record<string, number> = {};
    const backups = [mesh.run("100ms").cluster.diskOf("n1")!.image()];
    for (let round = 0; round < 6; round++) {
      const [odd = "", ...others] = random.shuffle(names);
      if (random.chance(0.7)) mesh.partition([odd], others);
      for (let i = 0; i < 60; i++) {
        const [node, name] = [random.pick(names), `name ${random.range(0, 30)}`];
        const next = random.pick([undefined, undefined, i, { a: i }, { b: [i, 1, 2, 3] }, [i]]);
        mesh.change(node, "s", (value: Record<string, unknown>) => {
          if (next === undefined) delete value[name];
          else value[name] = next;
          if (i % 20 === 0)
            (value["kept"] as typeof kept)[`${round} ${i}`] = kept[`${round} ${i}`] = i;
        });
        mesh.write(node, "other", { i }).run(random.pick(["1ms", "150ms"] as const));
      }
      backups.push(mesh.cluster.diskOf(odd)!.image());
      mesh.heal().settle({ within: "30s" }).run("100ms");
      mesh.crash(odd).cluster.diskOf(odd)!.replace(random.pick(backups));
      const value = valueOn(mesh, others[0]!);
      mesh.restart(odd).settle({ within: "30s" });
      expect(value["kept"]).toEqual(kept);
      mesh.expectEverywhere("s", value);
    }
    const fields = mesh.cluster.runOn("n1")!.replica.describe(sessionIdOf("s"))?.fields;
    expect(fields?.has("forgot")).toBe(true);
    for (const node of names) bytesOn(mesh, node);
  },
);
