/** This version beside 0.6, whose switch may still be off, and beside 0.5 (P11). */
import { type Scenario, scenario, type ScenarioOptions } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";
import { buildPrevious, dialectOf, RELEASE_0_5, RELEASE_0_6 } from "./build-release.js";

const releases = [await buildPrevious(RELEASE_0_5), await buildPrevious(RELEASE_0_6)];
const [V5, V6] = releases.map((release) => release && dialectOf(release));

const isOn = (mesh: Scenario, node: string): boolean => mesh.status(node).upgrade.isOn;

function deploy(mesh: Scenario, version: typeof V5, ...nodes: string[]): Scenario {
  for (const node of nodes) {
    mesh.cluster.install(node, version);
    mesh.deploy(node);
  }
  return mesh;
}

const startOld = (options: Partial<ScenarioOptions> = {}): Scenario =>
  scenario({ nodes: 3, version: V5!, ...options })
    .write("n1", "s", { user: "ada" })
    .settle();

// Needs the releases in the repository's history.
describe.skipIf(!V5 || !V6).each([{}, { disks: {} }, { seeding: "first" } as const])(
  "with %o",
  (options) => {
    test("a cluster of 0.6 whose switch is off is upgraded at once, and rolled back", () => {
      const mesh = deploy(startOld(options), V6, "n1", "n2", "n3");
      expect(isOn(mesh, "n2")).toBe(false);
      deploy(mesh, undefined, "n1");
      expect([mesh.isReady("n1"), isOn(mesh, "n2"), isOn(mesh, "n3")]).toEqual([true, true, true]);
      deploy(deploy(mesh, undefined, "n2", "n3"), V6, "n1", "n2", "n3");
      expect(isOn(mesh.expectEverywhere("s", { user: "ada" }), "n3")).toBe(true);
    });

    test("a node stays out while one of 0.5 runs, does not expel it, and joins afterwards", () => {
      const mesh = deploy(deploy(startOld(options), V6, "n1", "n2"), undefined, "n1");
      for (let second = 0; second < 60; second++) {
        expect([mesh.run("1s").isReady("n1"), isOn(mesh, "n2")]).toEqual([false, false]);
      }
      const { refusals, members } = mesh.status("n1");
      expect(refusals[0]?.detail).toContain("upgrade every node to 0.6 first");
      expect(members.filter(({ isLinked }) => isLinked)).toEqual([]);
      mesh.write("n3", "s", { cart: 1 }).run("1s").expect("n2", "s", { user: "ada", cart: 1 });
      deploy(mesh, V6, "n3").untilReady("n1").run("15s");
      expect(isOn(mesh.expectEverywhere("s", { user: "ada", cart: 1 }), "n3")).toBe(true);
    });

    test("a node that was refused by a cluster of 0.5 can go on with 0.6", () => {
      const mesh = deploy(startOld(options), undefined, "n1").run("20s");
      expect(mesh.isReady("n1")).toBe(false);
      deploy(mesh, V6, "n1").run("15s").expectEverywhere("s", { user: "ada" });
    });

    test("a stray node of 0.5 is refused, and keeps no other node out", () => {
      const mesh = deploy(scenario({ nodes: 3, ...options }), V5, "n3").write("n1", "s", { a: 1 });
      expect(mesh.status("n3").refusals[0]).toMatchObject({ code: "protocol", byPeer: true });
      deploy(mesh, undefined, "n2").untilReady("n2").expect("n2", "s", { a: 1 });
      expect(mesh.isReady("n1")).toBe(true);
    });
  },
);
