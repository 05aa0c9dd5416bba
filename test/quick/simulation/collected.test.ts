/** A node that has collected an idle session gets it back from a member that it had given up. */
import { declareCounter } from "@session-mesh/core";
import { type Scenario, scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { withReplacedCopy } from "../../simulation/replaced-copy.js";

test.each(["stays", "breaks"])(
  "P1: a write survives while a collected session returns in parts, over a link that %s",
  (link) => {
    const mesh = scenario({
      nodes: 2,
      network: { bytesPerMs: 500 },
      limits: { frameBytesMax: 20_000, goneAfterMs: 15_000, clockMarginMs: 2_000 },
    });
    const list = Array.from({ length: 12 }, (_each, i) => String(i).padEnd(3_000, "x"));
    for (let i = 1; i <= list.length; i++) {
      mesh.write("n1", "s", { list: list.slice(0, i) }, "30s").run("50ms");
    }
    // A write from just before the cut would be kept for the member that vanishes.
    mesh.settle().run("15s").partition(["n1"], ["n2"]);
    const isHeld = (): boolean =>
      mesh.cluster.runOn("n1")!.replica.held().includes(sessionIdOf("s"));
    for (let i = 0; i < 30; i++) mesh.touch("n2", "s").run("5s");
    expect(isHeld()).toBe(false);

    mesh.heal();
    let linkedForMs = 0;
    for (let ms = 0; ms < 60_000 && !isHeld(); ms++) {
      mesh.touch("n2", "s").run("1ms");
      const isLinked = mesh.cluster.runOn("n1")!.replica.members.some((member) => member.isLinked);
      if (isLinked && ++linkedForMs === 45 && link === "breaks") mesh.reset("n1", "n2");
    }
    mesh.write("n1", "s", { paid: true });
    expect(mesh.acks("n1", 1, 5_000)).toMatchObject({ acks: 1 });
    mesh.settle().expectEverywhere("s", { list, paid: true });
  },
);

test.each(["n1", "n2"])(
  "P1: a write survives when a collected session of %s returns without the writer's last commit",
  (creator) => {
    // n2 lacks that commit, so n1 keeps the session until it needs the room.
    const limits = { goneAfterMs: 15_000, clockMarginMs: 2_000, sessionsMax: 1 };
    const mesh = scenario({ nodes: 3, limits });
    const useElsewhere = (times: number): void => {
      for (let i = 0; i < times; i++) mesh.touch("n2", "s").touch("n3", "s").run("5s");
    };
    mesh.write(creator, "s", { a: 1 }, "30s").settle().partition(["n2"], ["n1", "n3"]);
    mesh.reset("n2", "n1").reset("n2", "n3").increment("n1", "s", "views");
    mesh.run("1s").partition(["n1"], ["n3"]);
    useElsewhere(30);
    mesh.write("n1", "other", { a: 1 }).expect("n1", "s", "absent");

    mesh.network.heal("n1", "n2");
    mesh.network.heal("n2", "n1");
    useElsewhere(5);
    mesh.expect("n1", "s", { a: 1 }).write("n1", "s", { b: 1 }).increment("n1", "s", "views");
    mesh.expect("n1", "s", { a: 1, b: 1, views: 1 }).heal();
    useElsewhere(10);
    mesh.settle().expectEverywhere("s", { a: 1, b: 1, views: 2 });
  },
);

test("P1: a write survives when its node begins a provisional session under an id that it wrote and collected", () => {
  const mesh = scenario({ nodes: 2, limits: { goneAfterMs: 15_000, clockMarginMs: 2_000 } });
  mesh.write("n1", "s", { first: 1 }, "30s").settle().run("15s").partition(["n1"], ["n2"]);
  for (let i = 0; i < 20; i++) mesh.touch("n2", "s").run("5s");
  mesh.expect("n1", "s", "absent");
  const provisional = { ...mesh.draft("n1", "s"), isOverExpired: true };
  mesh.commit(provisional, (value) => Object.assign(value, { second: 1 }));
  mesh.heal().settle().expectEverywhere("s", { first: 1, second: 1 });
});

test("P4: a session that its user carried through three sides of a cut is whole when the last side returns first", () => {
  const mesh = withReplacedCopy().write("n1", "s", { back: 1 }).heal();
  mesh.settle({ within: "60s" }).expectEverywhere("s", { first: 1, second: 1, third: 1, back: 1 });
});

const replacedRecords = (mesh: Scenario): string[] =>
  [...mesh.cluster.diskOf("n1")!.checkpointed([1, 2]).keys()].filter((name) =>
    name.startsWith("?"),
  );

test("P10: an expired copy that gave way to a provisional session survives a restart of its node", () => {
  const mesh = withReplacedCopy({ disks: {} }).crash("n1").restart("n1").run("3s").heal();
  mesh.settle({ within: "60s" }).expectEverywhere("s", { first: 1, second: 1, third: 1 });
  expect(replacedRecords(mesh.run("1s"))).toEqual([]);
});

test("a logout removes the expired copy behind a provisional session from the disk", () => {
  const mesh = withReplacedCopy({ disks: {} });
  expect(replacedRecords(mesh)).toHaveLength(1);
  expect(replacedRecords(mesh.destroy("n3", "s").run("70s"))).toEqual([]);
});

test("M8: increments add up if two nodes begin a provisional session with the same clock", () => {
  const mesh = scenario({ nodes: 3 }).partition(["n1"], ["n2"], ["n3"]).run("10s");
  for (const node of ["n1", "n2"]) {
    const draft = { ...mesh.draft(node, "ada"), isOverExpired: true };
    mesh.commit(draft, (value) => {
      declareCounter(draft.snapshot, ["views"]);
      Object.assign(value, { views: 1 });
    });
  }
  mesh.heal().settle().expectEverywhere("ada", { views: 2 });
});
