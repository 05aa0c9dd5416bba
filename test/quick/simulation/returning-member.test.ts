/** Members that return: after a deploy, behind a network cut (P9), or after a long cut (P8). */
import { scenario, type Scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";

const LIMITS = { clockMarginMs: 1_000, auditDeadlineMs: 1_000, goneAfterMs: 60_000 };

/** n2 has left, and nothing listens at its address. */
function afterLeaving(): Scenario {
  const mesh = scenario({ nodes: 2, limits: LIMITS }).run("5s");
  mesh.stop("n2");
  return mesh.run("2s");
}

const madeNow = (mesh: Scenario) => ({
  bornAtMs: mesh.cluster.runOn("n1")!.input((replica) => replica.nowMs()),
});

test("a user keeps a session that a member created after returning behind a cut", () => {
  const mesh = afterLeaving().partition(["n1"], ["n2"]).restart("n2").run("3s");
  const id = madeNow(mesh);
  mesh.write("n2", "ada", { user: "ada" });
  expect(mesh.pull("n1", "ada", id)).toBe("unknown");
  expect(mesh.cluster.runOn("n1")!.replica.isAnyoneMissing).toBe(true);
  mesh.heal().settle();
  expect(mesh.pull("n1", "ada", id)).toBe("found");
  expect(mesh.pull("n1", "bob", id)).toBe("absent");
});

test("an unknown id is absent while the machine of a member that left refuses connections", () => {
  const mesh = afterLeaving();
  expect(mesh.pull("n1", "ada", madeNow(mesh))).toBe("absent");
  mesh.partition(["n1"], ["n2"]).run("3s");
  expect(mesh.pull("n1", "ada", madeNow(mesh))).toBe("unknown");
  mesh.heal().run("3s");
  expect(mesh.pull("n1", "ada", madeNow(mesh))).toBe("absent");
});

test("an id from before the member left, or without a time, is absent despite the cut", () => {
  const mesh = afterLeaving();
  const old = { bornAtMs: madeNow(mesh).bornAtMs - 6_000 };
  mesh.partition(["n1"], ["n2"]).run("3s");
  expect([mesh.pull("n1", "ada", old), mesh.pull("n1", "ada")]).toEqual(["absent", "absent"]);
});

test("a new id is absent again once the silent member is forgotten", () => {
  const mesh = afterLeaving().partition(["n1"], ["n2"]).run("60s");
  expect(mesh.pull("n1", "ada", madeNow(mesh))).toBe("absent");
});

test("P8: after a cut longer than goneAfterMs, nodes that are not each other's seeds link again", () => {
  const mesh = scenario({ nodes: 3, seedsMax: 1, limits: LIMITS }).run("5s");
  mesh.partition(["n1", "n2"], ["n3"]).run("70s").heal().run("10s");
  const linkedOf = (node: string) => mesh.status(node).members.filter(({ isLinked }) => isLinked);
  expect(mesh.cluster.names.map((node) => linkedOf(node).length)).toEqual([2, 2, 2]);
});
