/** Histories at the edge of the argument in docs/internals/CONVERGENCE.md. */
import { declareCounter, diff, type JsonObject } from "@session-mesh/core";
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";

const limits = { goneAfterMs: 15_000, clockMarginMs: 2_000 };

function valuesOn(mesh: Scenario): unknown[] {
  return mesh.cluster.names.map((node) => {
    const read = mesh.read(node, "s");
    return read.status === "found" ? read.value : read.status;
  });
}

/** Creates the session on n1 as the sidecar creates a key: with a generation. */
function createKey(mesh: Scenario, fields: JsonObject, idleMs: number): void {
  const { base, value } = mesh.draft("n1", "s").snapshot;
  const operations = diff(base, Object.assign(value, fields), { bytesMax: 1_000 });
  mesh.cluster.runOn("n1")!.input((replica) =>
    replica.commit(sessionIdOf("s"), {
      operations,
      birth: { idleMs },
      generation: { kind: "begin", endsEarlier: true },
    }),
  );
}

function createSession(mesh: Scenario, fields: JsonObject): void {
  mesh.write("n1", "s", fields, "10m");
}

test.each([
  ["a session", createSession],
  ["a key", createKey],
])("P8: a process creates %s under an id that a given-up member kept alive", (_, create) => {
  const mesh = scenario({ nodes: 2, limits });
  mesh.write("n1", "s", { first: 1 }, "30s").settle().run("15s").partition(["n1"], ["n2"]);
  for (let i = 0; i < 20; i++) mesh.touch("n2", "s").run("5s");
  expect(mesh.expect("n1", "s", "absent").pull("n1", "s")).toBe("absent");
  create(mesh, { second: 1 }, 600_000);
  mesh.heal().settle().expectEverywhere("s", { first: 1, second: 1 });
});

test("a process keeps its writer id for a reused id while no member is given up", () => {
  const mesh = scenario({ nodes: 2, limits }).write("n1", "s", { first: 1 }, "5s").run("60s");
  mesh.expect("n1", "s", "absent").write("n1", "s", { second: 1 }).settle();
  expect(mesh.cluster.runOn("n1")!.replica.describe(sessionIdOf("s"))?.fields.size).toBe(0);
});

// These tests record faults. When one fails because the nodes agree, remove its limit from the docs.
describe("known limits: equal digests hide different values, and a node reports it", () => {
  function planted(options: Parameters<typeof scenario>[0]): Scenario {
    const mesh = scenario(options);
    mesh.cluster.isDifferencePlanted = true;
    return mesh;
  }

  function expectHidden(mesh: Scenario, values: unknown[]): void {
    const fingerprints = mesh.cluster.names.map((node) => mesh.status(node).fingerprint);
    expect(new Set(fingerprints).size).toBe(1);
    expect(valuesOn(mesh)).toEqual(values);
    const findings = mesh.events.filter(({ event }) => event.type === "copies-differ");
    expect(findings[0]?.event).toMatchObject({ session: sessionIdOf("s"), isDamaged: false });
  }

  function restoreOldSnapshot(mesh: Scenario): Scenario {
    mesh.write("n1", "s", { first: 1 }, "1d").settle().run("2s");
    const snapshot = mesh.cluster.diskOf("n2")!.image();
    mesh.idle("n1", "s", "5s").run("60s").expect("n1", "s", "absent");
    mesh.write("n1", "s", { second: 1 }, "10m").settle();
    mesh.crash("n2").cluster.diskOf("n2")!.replace(snapshot);
    return mesh.restart("n2").run("30s");
  }

  test("a finding fails a run that has not planted it", () => {
    expect(() => restoreOldSnapshot(scenario({ nodes: 2, limits, disks: {} }))).toThrow(
      /copies differ/,
    );
  });

  test("an old snapshot returns with a session whose id its writer has used again", () => {
    const mesh = restoreOldSnapshot(planted({ nodes: 2, limits, disks: {} }));
    expectHidden(mesh, [{ second: 1 }, { first: 1 }]);
  });

  test("stamps from the future are lowered on one side of a partition first", () => {
    const mesh = planted({ nodes: 3, limits }).write("n1", "s", { a: 1 }, "20d").settle();
    for (const node of mesh.cluster.names) mesh.clock(node, "2d");
    mesh.run("20s").increment("n1", "s", "views").write("n1", "s", { a: 2 }).settle();
    mesh.partition(["n1", "n2"], ["n3"]).run("10s");
    for (const node of mesh.cluster.names) mesh.clock(node, "0s");
    mesh.run("30s").increment("n1", "s", "views").write("n1", "s", { a: 3 }).heal().run("30s");
    const [counted, missed] = [
      { a: 2, views: 2 },
      { a: 2, views: 1 },
    ];
    expectHidden(mesh, [counted, counted, missed]);
    mesh.increment("n1", "s", "views").settle().expectEverywhere("s", { a: 2, views: 3 });
  });

  test("a late move revives a list element with a counter, after its removal was forgotten", () => {
    const forgetful = { ...limits, deletedNamesMax: 1, changeLogEntriesMax: 2 };
    const mesh = planted({ nodes: 2, limits: forgetful });
    const cartOf = (value: JsonObject) => value["cart"] as Record<string, number>[];
    const draft = mesh.write("n1", "s", { cart: [{ id: 1 }, { id: 2 }], b: 1 }).draft("n1", "s");
    mesh.commit(draft, (value) => {
      for (const [i, item] of cartOf(value).entries()) {
        declareCounter(draft.snapshot, ["cart", `${i}`, "count"]);
        item["count"] = 5;
      }
    });
    mesh.settle().partition(["n1"], ["n2"]).run("10s");
    mesh.change("n2", "s", (value) => void cartOf(value).reverse());
    mesh.change("n1", "s", (value) => delete value["cart"] && delete value["b"]).run("40s");
    for (let a = 1; a <= 4; a++) mesh.write("n1", "s", { a });
    expectHidden(mesh.heal().run("30s"), [
      { a: 4, cart: [{}] },
      { a: 4, cart: [{ count: 5 }] },
    ]);
  });
});
