/** A clock that jumps two days ahead, and is corrected, does no lasting harm. */
import type { LocalCommit } from "@session-mesh/core";
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";

const LONG = "20d";

const refusalsIn = (mesh: Scenario): unknown[] =>
  mesh.events.filter(({ event }) => ["update-refused", "peer-refused"].includes(event.type));

test.each([
  [3, "n1"],
  [2, "n1"],
  [2, "n2"],
])("of %i linked nodes, %s stamps its writes so that all accept them", (nodes, node) => {
  const mesh = scenario({ nodes }).write("n1", "s", { a: 1 }, LONG).settle();
  mesh.clock(node, "2d").write(node, "s", { b: 1 }).run("3s");
  mesh.write("n1", "s", { c: 1 }).write("n2", "s", { d: 1 }).run("1s").clock(node, "0s").run("3s");
  mesh.write(node, "t", { e: 1 }).settle().expectEverywhere("s", { a: 1, b: 1, c: 1, d: 1 });
  expect(refusalsIn(mesh)).toEqual([]);
});

test.each([
  ["keeps running", (mesh: Scenario) => mesh],
  ["restarts on its disk", (mesh: Scenario) => mesh.crash("n3").restart("n3")],
])(
  "a node that wrote alone with a clock long wrong, and %s, repairs that once a peer agrees",
  (_, restart) => {
    const mesh = scenario({ nodes: 3, disks: {}, limits: { goneAfterMs: 30_000 } });
    mesh.write("n1", "s", { a: 1, gone: 1, list: [1] }, LONG).write("n1", "other", { a: 1 }, LONG);
    mesh.settle().increment("n3", "s", "views").settle().partition(["n3"], ["n1", "n2"]).run("10s");
    mesh
      .clock("n3", "2d")
      .run("31s")
      .write("n3", "s", { a: 2, list: [1, 2] })
      .write("n3", "new", { a: 1 });
    mesh.change("n3", "s", (value) => delete value["gone"]).increment("n3", "s", "views");
    restart(mesh.run("1s").clock("n3", "0s")).write("n3", "other", { b: 1 }).run("1s");

    mesh.heal().run("10s").untilReady("n3").settle().expectEverywhere("other", { a: 1, b: 1 });
    mesh.expectEverywhere("s", { a: 2, list: [1, 2], views: 2 }).expectEverywhere("new", { a: 1 });
    mesh.write("n1", "s", { a: 3 }).settle().deploy("n3");
    mesh.settle().expectEverywhere("s", { a: 3, list: [1, 2], views: 2 });
    expect(refusalsIn(mesh)).toEqual([]);
    expect(mesh.events.filter(({ event }) => event.type === "stamps-repaired")).toMatchObject([
      { node: "n3", event: { sessions: 2 } },
    ]);
  },
);

test("all nodes recover if all clocks were ahead", () => {
  const mesh = scenario({ nodes: 3 }).write("n1", "s", { a: 1 }, LONG).settle();
  for (const node of mesh.cluster.names) mesh.clock(node, "2d");
  mesh.run("3s").write("n1", "s", { b: 1 }).settle();
  for (const node of mesh.cluster.names) mesh.clock(node, "0s").run("400ms");
  mesh.run("15s").write("n2", "s", { b: 2 }).deploy("n3");
  mesh.settle().expectEverywhere("s", { a: 1, b: 2 });
});

test("a provisional session from the future gives way to the session that only seemed to have expired", () => {
  const mesh = scenario({ nodes: 3 }).write("n1", "s", { a: 1 }).settle();
  mesh.partition(["n3"], ["n1", "n2"]).run("10s").clock("n3", "2d");
  expect(mesh.visit("n3", "s", { b: 1 })).toBe("unknown");
  mesh.clock("n3", "0s").heal().run("5s").settle().expectEverywhere("s", { a: 1 });
});

test("a key that was deleted by a clock from the future stays deleted, and can be set again", () => {
  const mesh = scenario({ nodes: 2 });
  const id = sessionIdOf("key");
  const commit = (node: string, generation: NonNullable<LocalCommit["generation"]>): void => {
    const change = { operations: [], generation, birth: {} };
    mesh.cluster.runOn(node)!.input((replica) => replica.commit(id, change));
    mesh.run("1s");
  };
  const copies = () => mesh.cluster.runs().map(({ replica }) => replica.get(id, "envelope"));
  commit("n1", { kind: "begin", endsEarlier: true });
  mesh.partition(["n1"], ["n2"]).run("10s").clock("n2", "2d");
  commit("n2", { kind: "delete", keptUntilMs: 2 ** 42 });
  mesh.clock("n2", "0s").heal().run("10s");
  expect(copies()).toMatchObject([{ isDeleted: true }, { isDeleted: true }]);
  commit("n1", { kind: "begin", endsEarlier: true });
  expect(copies()).toMatchObject([{ isDeleted: false }, { isDeleted: false }]);
});

test("a single node whose clock is set back stays ready, and changes nothing", () => {
  const mesh = scenario({ nodes: 1, clocks: { n1: 3 * 86_400_000 } }).write("n1", "s", { a: 1 });
  const { fingerprint } = mesh.status("n1");
  expect(mesh.clock("n1", "0s").run("5s").isReady("n1")).toBe(true);
  expect(mesh.status("n1").fingerprint).toBe(fingerprint);
});

test("P4: heartbeats that waited during a pause do not bring an expired session back", () => {
  const mesh = scenario({ nodes: 3 }).write("n3", "ada", { n: 1 }, "3s").settle();
  mesh.pause("n3").run("1500ms").partition(["n1", "n2"], ["n3"]).run("2500ms");
  mesh.resume("n3").run("10ms").expect("n3", "ada", "expired");
});

test("stamps that a restarted node holds from the future make it unready, and stay until a peer agrees", () => {
  const mesh = scenario({ nodes: 2, disks: {} }).write("n1", "s", { a: 1 }).settle();
  const { fingerprint } = mesh.status("n1");
  for (const node of ["n1", "n2"])
    mesh.crash(node).cluster.clockOf(node).offsetMs = -2 * 86_400_000;
  mesh.restart("n1").restart("n2").run("30s");
  expect(mesh.status("n1")).toMatchObject({
    fingerprint,
    stampsAheadMs: expect.toSatisfy((ms) => ms > 0),
  });
  expect(mesh.isReady("n1")).toBe(false);
  mesh.clock("n1", "0s").clock("n2", "0s").untilReady("n1").expectEverywhere("s", { a: 1 });
});

test("a leap of all clocks makes no node unready, and sessions go only when it has lasted", () => {
  const mesh = scenario({ nodes: 3 }).write("n1", "s", { a: 1 }).settle();
  for (const node of mesh.cluster.names) mesh.clock(node, "2d");
  for (let i = 0; i < 30; i++) expect(mesh.run("100ms").status("n2").isClockSafe).toBe(true);
  mesh.run("9m").expectEverywhere("s", "expired").run("3m").expectEverywhere("s", "absent");
});

test("a node that starts with a disk keeps its expired sessions until a peer confirms its clock", () => {
  const mesh = scenario({ nodes: 2, disks: {}, limits: { absoluteMs: 60_000 } });
  mesh.write("n1", "s", { a: 1 }).run("1s").crash("n2").partition(["n1"], ["n2"]).run("3m");
  mesh.restart("n2").run("1m").expect("n2", "s", "expired");
  mesh.heal().run("20s").expectEverywhere("s", "absent");
});

test("P4: after a leap, a provisional session does not bring back the session that has expired", () => {
  const mesh = scenario({ nodes: 2 }).write("n1", "s", { user: "ada" }, "30m").settle();
  mesh.partition(["n1"], ["n2"]).run("10s").clock("n1", "1h");
  expect(mesh.visit("n1", "s", { guest: 1 })).toBe("unknown");
  mesh.expect("n1", "s", { guest: 1 });
});

test("nodes whose clocks are stepped together catch up, although a member is down", () => {
  const mesh = scenario({ nodes: 3 }).write("n1", "s", { a: 1 }).settle().crash("n3").run("10s");
  const isBehind = () => mesh.cluster.runs().map(({ replica }) => replica.isBehind);
  mesh.clock("n1", "5s").clock("n2", "5s");
  expect(isBehind()).toEqual([true, true]);
  mesh.run("15s");
  expect(isBehind()).toEqual([false, false]);
});
