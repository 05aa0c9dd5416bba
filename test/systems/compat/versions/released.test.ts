/** P11: nodes of this version beside those of the previous version. */
import { scenario } from "@session-mesh/sim";
import type { Mesh } from "session-mesh";
import { describe, expect, test } from "vitest";
import { stored, untilLinked } from "../../../kit/index.js";
import { playRaces } from "../../../simulation/races.js";
import { withReplacedCopy } from "../../../simulation/replaced-copy.js";
import { buildPrevious, dialectOf } from "./build-previous.js";
import { Rollout } from "../../../kit/compat/rollout.js";
import { startNodeOf } from "./two-versions.js";
import * as current from "./version.js";

const previous = await buildPrevious();

const write = (mesh: Mesh, value: Record<string, unknown>) => stored(mesh, value, { acks: "all" });

async function read(mesh: Mesh, id: string): Promise<unknown> {
  const found = await mesh.sessions.load(id);
  return found.status === "found" ? found.session.value : found.status;
}

// A clone without history has no version to build.
describe.runIf(previous)("P11: the previous version", () => {
  const dialect = previous && dialectOf(previous);

  test.each([1, 2, 3])(
    "is replaced node by node under load, and back: nothing is lost (%i)",
    (seed) => {
      const limits = { hotSessionsMax: 2, coldDeltasMax: 3 };
      const mesh = scenario({ nodes: 3, seed, limits, version: dialect! });
      const rollout = new Rollout(mesh);
      rollout.deployAll(undefined).deployAll(dialect).deployAll(undefined);
      rollout.expectAll();
      for (const drain of rollout.drains)
        expect(drain).toMatchObject({ confirmed: true, peers: 2 });
      const complaints = ["frame-rejected", "update-refused", "peer-refused"];
      expect(mesh.events.filter(({ event }) => complaints.includes(event.type))).toEqual([]);
    },
  );

  test.each([[[]], [["partitions", "restarts", "clocks"]]] as const)(
    "merges repairs, which undo none of its logouts, with the faults %j",
    (faults) => {
      const { repairs, logouts } = playRaces(6, { faults, previous: dialect });
      expect(Math.min(repairs, logouts)).toBeGreaterThan(6);
    },
  );

  test("keeps its links beside a node that compares copies", () => {
    const mesh = scenario({ nodes: 3, version: dialect! });
    mesh.crash("n1").cluster.install("n1", undefined);
    mesh.restart("n1").write("n1", "s", { a: 1 }).settle().run("5s");
    mesh.events.length = 0;
    const told = mesh.run("60s").events.map(({ event }) => event.type);
    expect(new Set(told)).toEqual(new Set(["audit-finished"]));
  });

  test("shares a disk with a replaced copy with this version", () => {
    const mesh = withReplacedCopy({ disks: {}, version: dialect! });
    for (const version of [undefined, dialect, undefined]) {
      mesh.run("3s").crash("n1").cluster.install("n1", version);
      mesh.restart("n1").expect("n1", "s", { third: 1 });
    }
    const restored = mesh.events.filter(({ event }) => event.type === "restored");
    expect(restored.map(({ event }) => event)).toMatchObject([
      { damaged: 0, newer: 0 },
      { damaged: 0, newer: 0 },
      { damaged: 0, newer: 0 },
    ]);
    mesh.heal().settle({ within: "60s" }).expectEverywhere("s", { first: 1, second: 1, third: 1 });
  });

  test("shares sessions with a node of this version in both directions", async () => {
    const old = await startNodeOf(previous!, { node: "old" });
    const now = await startNodeOf(current, { node: "now", seeds: [old.address] });
    await untilLinked(old, now);
    const [first, second] = [await write(old, { user: "ada" }), await write(now, { user: "bob" })];
    expect([await read(now, first), await read(old, second)]).toEqual([
      { user: "ada" },
      { user: "bob" },
    ]);
  });
});
