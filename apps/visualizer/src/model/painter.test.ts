/** The view models that the painter derives from the events of real replicas. */
import { type Scenario, type ScenarioOptions, scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";
import type { Fact } from "./fact.js";
import { Painter } from "./painter.js";
import type { ViewModel } from "./view-model.js";

/** How many fingerprints a session has on the nodes that run. */
function coloursOf({ nodes, sessions }: ViewModel, session: string): number {
  const copies = sessions.get(session)?.copies;
  return new Set([...nodes.keys()].map((node) => copies?.get(node))).size;
}

/** A simulated cluster and its painter. */
function watched(options: ScenarioOptions): { mesh: Scenario; draw: () => ViewModel } {
  const facts: Fact[] = [];
  const painter = new Painter();
  const mesh = scenario({ ...options, record: (fact) => facts.push(fact) });
  const draw = (): ViewModel => {
    painter.apply(facts.splice(0));
    return painter.paint(mesh.nowMs);
  };
  return { mesh, draw };
}

test("a session written on both sides of a partition has two colours, and one after the heal", () => {
  const { mesh, draw } = watched({ nodes: 5, seed: 1 });
  mesh.write("n1", "s1", { cart: "tea" }).settle();
  const before = draw();
  const session = [...before.sessions.keys()][0] ?? "";
  expect([...before.nodes.keys()]).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  expect(before.links.filter(({ isOpen }) => isOpen)).toHaveLength(10);
  expect(before.divergedCount).toBe(0);
  expect(coloursOf(before, session)).toBe(1);

  mesh.partition(["n1", "n2"], ["n3", "n4", "n5"]);
  mesh.write("n1", "s1", { cart: "milk" }).write("n4", "s1", { cart: "bread" }).run("2s");
  const parted = draw();
  expect(parted.divergedCount).toBe(1);
  expect(coloursOf(parted, session)).toBe(2);
  expect(parted.links.filter(({ isCut }) => isCut[0] && isCut[1])).toHaveLength(6);
  expect(parted.marks.at(-1)).toMatchObject({ kind: "fault", text: "parted: n1 n2 | n3 n4 n5" });

  mesh.heal().settle();
  const healed = draw();
  expect(healed.divergedCount).toBe(0);
  expect(coloursOf(healed, session)).toBe(1);
  expect(healed.sessions.get(session)?.writes).toHaveLength(3);
  expect(healed.sessions.get(session)?.merges.map(({ law }) => law)).toContain("M2");
  expect(healed.marks.at(-1)).toMatchObject({ kind: "heal", text: "the network heals" });
  expect(Math.max(...healed.series.diverged.map(Number))).toBe(1);
});

test("a killed node is shown as down, and restarts empty until it has bootstrapped from its peers", () => {
  const { mesh, draw } = watched({ nodes: 3, seed: 2 });
  mesh.write("n1", "s1", { cart: "tea" }).settle().crash("n3").run("4s");
  const without = draw();
  expect(without.nodes.get("n3")?.state).toBe("down");
  expect([...(without.nodes.get("n3")?.seenBy ?? [])]).toEqual([
    ["n1", "down"],
    ["n2", "down"],
  ]);
  expect(without.links.filter(({ isOpen }) => isOpen)).toHaveLength(1);
  // A node that is down is left out of the comparison.
  mesh.write("n1", "s1", { cart: "milk" }).run("1s");
  expect(draw().divergedCount).toBe(0);

  mesh.restart("n3");
  const back = draw();
  const [session] = back.sessions.values();
  expect(session?.copies.get("n3")).toBeUndefined();
  expect(back.divergedCount).toBe(1);
  mesh.settle();
  expect(draw().divergedCount).toBe(0);
  expect(back.nodes.get("n3")?.incarnation).toBeGreaterThan(0);
  const marks = draw().marks.map(({ text }) => text);
  expect(marks).toEqual(["n3 is killed", "n3 starts"]);
});

test("a logout during a partition wins everywhere, and leaves nothing that differs", () => {
  const { mesh, draw } = watched({ nodes: 4, seed: 5 });
  mesh.write("n1", "s1", { cart: "tea" }).settle().partition(["n1", "n2"], ["n3", "n4"]);
  mesh.destroy("n1", "s1").write("n4", "s1", { cart: "milk" }).run("1s");
  const [parted] = draw().sessions.values();
  expect(parted?.isDiverged).toBe(true);
  expect(parted?.copies.get("n2")).toBe("destroyed");
  mesh.heal().run("5s");
  const [healed] = draw().sessions.values();
  expect(new Set(healed?.copies.values())).toEqual(new Set(["destroyed"]));
  expect(healed?.isDiverged).toBe(false);
});

test("a deploy is seen from its drain to the new process", () => {
  const { mesh, draw } = watched({ nodes: 3, seed: 4 });
  mesh.write("n2", "s1", { cart: "tea" }).settle();
  mesh.deploy("n2");
  mesh.settle();
  const { marks, nodes, divergedCount } = draw();
  expect(marks.map(({ kind, text }) => `${kind}: ${text}`)).toEqual([
    "deploy: n2 drains",
    "heal: n2 starts",
  ]);
  expect(nodes.get("n2")?.state).toBe("running");
  expect(divergedCount).toBe(0);
});

test("a machine with a disk is shown with its stored sessions when it restarts", () => {
  const { mesh, draw } = watched({ nodes: 2, seed: 6, disks: {} });
  mesh.write("n1", "s1", { cart: "tea" }).settle().run("1s");
  mesh.crash("n1").crash("n2").restart("n1").restart("n2").run("5s");
  const { sessions, divergedCount } = draw();
  expect([...sessions.values()][0]?.copies.size).toBe(2);
  expect(divergedCount).toBe(0);
});
