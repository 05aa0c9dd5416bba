/** A cut that outlasts `goneAfterMs` and the idle time loses no acknowledged write (P1). */
import { type Scenario, scenario, type ScenarioOptions } from "@session-mesh/sim";
import { expect, test } from "vitest";

const LIMITS = { goneAfterMs: 3_000, clockMarginMs: 500, collectIntervalMs: 500, idleMs: 10_000 };

/** n1 and n2 acknowledge a write that n3 never gets. */
function cut(options: Partial<ScenarioOptions> = {}): Scenario {
  const mesh = scenario({ nodes: 3, limits: { ...LIMITS, auditIntervalMs: 1_000 }, ...options });
  mesh.write("n1", "idle", { n: 1 }, "30s").run("20s").write("n1", "s", { cart: 1 }).run("1s");
  mesh.partition(["n1", "n2"], ["n3"]).write("n1", "s", { address: 2 });
  expect(mesh.acks("n1", 1).degraded).toBe(false);
  return mesh;
}

function browseOnN3(mesh: Scenario, seconds: number): Scenario {
  for (let i = 0; i < seconds; i++) mesh.touch("n3", "s").run("1s");
  return mesh;
}

test.each([
  ["without disks", { keepsNodeIds: false }],
  ["with disks", { disks: {} }],
])("the write outlasts its expiry and a deploy of its side, %s", (_, options) => {
  const mesh = browseOnN3(cut(options), 30);
  for (const node of ["n1", "n2"]) {
    mesh.deploy(node);
    browseOnN3(mesh, 12);
  }
  mesh.expect("n1", "s", "expired").expect("n2", "s", "expired").heal();
  browseOnN3(mesh, 15).expectEverywhere("s", { cart: 1, address: 2 });
});

test("only what the vanished member may hold and lacks is kept, and only until it is back", () => {
  const mesh = cut().run("15s").write("n1", "later", { n: 1 }).run("25s");
  mesh.expect("n1", "s", "expired").expect("n1", "idle", "absent").expect("n1", "later", "absent");
  mesh.heal().run("25s").expectEverywhere("s", "absent");
  expect(mesh.status("n1").history.vanishedCount).toBe(0);
});

test("nothing is kept for a member that left", () => {
  const mesh = scenario({ nodes: 2, limits: LIMITS }).write("n1", "s", { cart: 1 });
  mesh.stop("n2");
  mesh.write("n1", "s", { address: 2 }).run("20s").expect("n1", "s", "absent");
});
