/** Histories at the edge of the argument in docs/internals/CONVERGENCE.md. */
import { declareCounter, diff, EXACT_END, type JsonObject } from "@session-mesh/core";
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

test("M6: a late move does not revive a list element whose removal was forgotten", () => {
  const forgetful = { ...limits, deletedNamesMax: 1, changeLogEntriesMax: 2 };
  const mesh = scenario({ nodes: 2, limits: forgetful });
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
  mesh.heal().settle({ within: "30s" }).expectEverywhere("s", { a: 4 });
});

/** Writes fields of a key as the sidecar does, and creates the key unless it is live on that node. */
function setKey(mesh: Scenario, node: string, fields: JsonObject, ttlMs = 3_600_000): void {
  const isLive = mesh.read(node, "s").status === "found";
  const { base, value } = mesh.draft(node, "s").snapshot;
  mesh.cluster.runOn(node)!.input((replica) =>
    replica.commit(sessionIdOf("s"), {
      operations: diff(base, Object.assign(value, fields), { bytesMax: 1_000 }),
      birth: {},
      idleMs: ttlMs,
      generation: isLive ? undefined : { kind: "begin", endsEarlier: true },
      fields: new Map([[EXACT_END, { join: "last", value: Math.floor(replica.nowMs()) + ttlMs }]]),
    }),
  );
}

/** Both nodes create a key, and n1 deletes a field before they hear of each other. */
function createdTwice(): Scenario {
  const mesh = scenario({ nodes: 2, limits: { ...limits, deletedNamesMax: 0 } });
  mesh.partition(["n1"], ["n2"]);
  for (const node of ["n1", "n2"]) setKey(mesh.run("10ms"), node, { kept: 1, old: 1 });
  mesh.run("10ms").change("n1", "s", (value) => delete value["old"]);
  return mesh.heal().settle().expectEverywhere("s", { kept: 1 });
}

test("M3: a field of a key that two nodes created stays deleted when the older one is empty", () => {
  const mesh = createdTwice().write("n1", "s", { added: 1 });
  mesh.change("n1", "s", (value) => delete value["kept"]);
  mesh.settle().expectEverywhere("s", { added: 1 });
});

test("M3: a field of a key that two nodes created stays deleted when the deletion is forgotten", () => {
  const mesh = createdTwice().run("40s");
  mesh.write("n1", "s", { kept: 2 }).settle().expectEverywhere("s", { kept: 2 });
});

describe("P8: an expired key that its writer n1 has dropped, and n3 has not", () => {
  /** Nodes sweep once a minute here, and the restart makes n3 sweep later than the others. */
  function halfDropped(): Scenario {
    const mesh = scenario({ nodes: 3, limits: { ...limits, collectIntervalMs: 60_000 } });
    mesh.run("5s").crash("n3").restart("n3").run("3s");
    setKey(mesh, "n1", { old: 1 }, 1_000);
    expect(valuesOn(mesh.run("51s"))).toEqual(["absent", "absent", "expired"]);
    return mesh.partition(["n1", "n2"], ["n3"]);
  }

  test("converges if both set it", () => {
    const mesh = halfDropped();
    setKey(mesh, "n1", { one: 1 });
    setKey(mesh, "n3", { three: 1 });
    mesh.heal().run("30s").expectEverywhere("s", { one: 1, three: 1 });
  });

  test("converges if both set it after n2 has created it again", () => {
    const mesh = halfDropped();
    setKey(mesh, "n2", { two: 1 });
    setKey(mesh, "n3", { three: 1 });
    setKey(mesh.run("100ms").expect("n1", "s", { two: 1 }), "n1", { one: 1 });
    mesh.heal().run("30s").expectEverywhere("s", { one: 1, two: 1, three: 1 });
  });

  test("converges if n3 deletes it and n1 sets it", () => {
    const mesh = halfDropped();
    mesh.cluster.runOn("n3")!.input((replica) => {
      const generation = { kind: "delete", keptUntilMs: replica.nowMs() + 60_000 } as const;
      replica.commit(sessionIdOf("s"), { operations: [], generation });
    });
    setKey(mesh.run("10ms"), "n1", { one: 1 });
    mesh.heal().run("30s").expectEverywhere("s", { one: 1 });
  });

  test("gets no new writer id once `goneAfterMs` has passed", () => {
    const mesh = halfDropped().heal();
    const revisionsOn = (node: string) =>
      mesh.cluster.runOn(node)!.replica.describe(sessionIdOf("s"))!.revisions;
    const before = revisionsOn("n3");
    setKey(mesh.run("60s"), "n1", { one: 1 });
    expect(revisionsOn("n1")).toEqual(before);
  });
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
});
