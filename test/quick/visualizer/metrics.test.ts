/**
 * The view model's numbers are those that the nodes themselves report: at a scrape, and of events.
 */
import type { Fact } from "../../../apps/visualizer/src/model/fact.js";
import { Painter } from "../../../apps/visualizer/src/model/painter.js";
import { runSeed, scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";

test("each node's displayed sessions and peers match its gauges", () => {
  const facts: Fact[] = [];
  const mesh = scenario({ nodes: 5, seed: 8, record: (fact) => facts.push(fact) });
  const painter = new Painter();
  const agree = (): void => {
    painter.apply(facts.splice(0));
    const { nodes, sessions, divergedCount } = painter.paint(mesh.nowMs);
    const fingerprints = new Set<string>();
    for (const name of mesh.cluster.names) {
      if (!mesh.cluster.runOn(name)) continue;
      const status = mesh.status(name);
      fingerprints.add(status.fingerprint);
      const copies = [...sessions.values()].map((session) => session.copies.get(name));
      const destroyed = copies.filter((copy) => copy === "destroyed").length;
      const held = copies.filter((copy) => copy !== undefined).length - destroyed;
      expect(held).toBe(status.sessions.hot + status.sessions.cold);
      expect(destroyed).toBe(status.sessions.tombstones);
      for (const { node, state, isSelf } of status.members) {
        if (!isSelf) expect(nodes.get(node)?.seenBy.get(name)).toBe(state);
      }
    }
    expect(divergedCount > 0).toBe(fingerprints.size > 1);
  };
  for (let i = 0; i < 20; i++) mesh.write(`n${1 + (i % 5)}`, `s${i}`, { cart: i });
  agree();
  mesh.settle().partition(["n1", "n2"], ["n3", "n4", "n5"]);
  for (let i = 10; i < 30; i++) mesh.write(`n${1 + (i % 5)}`, `s${i}`, { cart: -i });
  mesh.destroy("n1", "s3").destroy("n5", "s4").run("4s");
  agree();
  mesh.crash("n5").run("2s");
  agree();
  mesh.heal().restart("n5").run("300ms");
  agree();
  mesh.settle({ within: "30s" });
  agree();
});

test("the visualizer shows no difference once a simulated run has converged", () => {
  let checkedCount = 0;
  for (const seed of [3, 4, 7, 14, 20]) {
    const painter = new Painter();
    const { failure, checks } = runSeed(seed, { record: (fact) => painter.receive(fact) });
    expect(failure).toBeUndefined();
    // Some nodes still keep expired copies that others have dropped.
    if (Object.keys(checks).some((name) => name.startsWith("excused fingerprints"))) continue;
    const { sessions, divergedCount } = painter.paint();
    expect(sessions.size).toBeGreaterThan(0);
    expect(divergedCount).toBe(0);
    checkedCount += 1;
  }
  expect(checkedCount).toBeGreaterThanOrEqual(3);
});
