/** The switch for behaviour that the previous release would misread, against that release (P11). */
import { type Scenario, scenario, type ScenarioOptions } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";
import { buildPrevious, dialectOf } from "./build-release.js";

const previous = await buildPrevious();
const OLD = previous && dialectOf(previous);

const switches = (mesh: Scenario, nodes = mesh.cluster.names): boolean[] =>
  nodes.map((node) => mesh.status(node).upgrade.isOn);

function deploy(mesh: Scenario, version: typeof OLD, ...nodes: string[]): Scenario {
  for (const node of nodes) {
    mesh.cluster.install(node, version);
    mesh.deploy(node);
  }
  return mesh;
}

function upgraded(options: Partial<ScenarioOptions> = {}): Scenario {
  const limits = { rollbackWindowMs: 60_000 };
  const mesh = scenario({ nodes: 2, version: OLD!, limits, ...options });
  mesh.write("n1", "s", { user: "ada" }).settle();
  return deploy(mesh, undefined, ...mesh.cluster.names);
}

function expectRefused(mesh: Scenario, node: string): void {
  const { refusals } = deploy(mesh, OLD, node).status(node);
  expect(refusals).toMatchObject([{ code: "protocol", byPeer: true }]);
  expect(refusals[0]?.detail).toContain("run 0.6 or later");
  expect(mesh.isReady(node)).toBe(false);
}

// Needs the release in the repository's history.
describe.skipIf(!OLD)("the switch", () => {
  test.each(["others", "first", "name"] as const)(
    "is on in a new cluster, which refuses an old node (seeds: %s)",
    (seeding) => {
      const mesh = scenario({ nodes: 2, seeding });
      expect(switches(mesh)).toEqual([true, true]);
      expectRefused(mesh, "n2");
    },
  );

  test("stays off on a node that has not reached its seeds", () => {
    const mesh = scenario({ nodes: 2, version: OLD!, limits: { goneAfterMs: 5_000 } });
    deploy(mesh.partition(["n1"], ["n2"]), undefined, "n1").run("30s");
    expect(switches(mesh, ["n1"])).toEqual([false]);
    mesh.write("n2", "s", { user: "ada" }).heal().settle();
  });

  test("turns off again if a first node without seeds was only cut off from the old ones", () => {
    const mesh = scenario({ nodes: 2, version: OLD!, seeding: "first" });
    deploy(mesh.partition(["n1"], ["n2"]), undefined, "n1").run("10s");
    expect(switches(mesh, ["n1"])).toEqual([true]);
    mesh.write("n2", "s", { user: "ada" }).heal().settle();
    expect(switches(mesh, ["n1"])).toEqual([false]);
  });

  test.each([
    ["without disks", {}],
    ["with disks", { disks: {} }],
  ])("turns on a window after the last old node, through deploys %s", (_, options) => {
    const mesh = upgraded(options).run("30s");
    deploy(deploy(mesh, OLD, "n2").run("70s"), undefined, "n2").run("30s");
    deploy(mesh, undefined, "n1", "n2");
    expect(switches(mesh)).toEqual([false, false]);
    expect(switches(mesh.run("30s"))).toEqual([true, true]);
    expectRefused(mesh.expectEverywhere("s", { user: "ada" }), "n2");
  });

  test("waits for the window on a single node with an old disk, and remembers that it is on", () => {
    const mesh = upgraded({ nodes: 1, disks: {} });
    expect(switches(deploy(mesh.run("40s"), undefined, "n1"))).toEqual([false]);
    expect(switches(mesh.run("20s"))).toEqual([true]);
    expect(switches(mesh.crash("n1").restart("n1"))).toEqual([true]);
  });

  test("turns on with a window of 0 as soon as no member is old", () => {
    const mesh = scenario({ nodes: 2, version: OLD!, limits: { rollbackWindowMs: 0 } });
    deploy(mesh, undefined, "n1").run("20s");
    expect(mesh.status("n1").members.map(({ isOld }) => isOld)).toEqual([false, true]);
    expect(switches(mesh, ["n1"])).toEqual([false]);
    expect(switches(deploy(mesh, undefined, "n2"))).toEqual([true, true]);
  });
});
