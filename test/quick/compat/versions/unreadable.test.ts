/** P1, P8: a copy that a node cannot read costs that copy, not the link; who can read it gets it back. */
import { type Scenario, scenario, type ScenarioOptions, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { oddVersion } from "./odd-version.js";

/** Three nodes, the first of which writes some sessions as nobody else does. */
function withOddNode(options: Partial<ScenarioOptions> = {}, odd = ["odd"]): Scenario {
  const mesh = scenario({ nodes: 3, ...options });
  mesh.crash("n1").cluster.install("n1", oddVersion(...odd.map(sessionIdOf)));
  mesh.restart("n1").run("5s");
  mesh.events.length = 0;
  return mesh;
}

test("an unreadable copy is kept and acknowledged, and other sessions keep working", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" });
  expect(mesh.acks("n1", "all")).toMatchObject({ acks: 2, degraded: false });
  mesh.write("n1", "odd", { seen: 1 }).write("n1", "plain", { user: "bob" }).run("60s");
  mesh.expect("n2", "plain", { user: "bob" }).expect("n2", "odd", "absent");
  const told = new Set(mesh.events.map(({ event }) => event.type));
  for (const type of ["frame-rejected", "link-closed"]) expect(told).not.toContain(type);
  expect(told).toContain("update-refused");
  expect(mesh.status("n2").unreadableCount).toBe(1);
});

test("audits do not resend an unreadable copy repeatedly", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" }).run("60s");
  mesh.events.length = 0;
  mesh.run("5m");
  const moved = mesh.events.flatMap(({ event }) =>
    event.type === "audit-finished" ? [event.sent + event.received] : [],
  );
  expect(moved.length).toBeGreaterThan(0);
  expect(Math.max(...moved)).toBe(0);
});

test("P9: reading an unreadable copy reports that the session may exist elsewhere", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" }).run("1s");
  expect(mesh.pull("n2", "odd")).toBe("unknown");
  expect(mesh.pull("n2", "other")).toBe("absent");
});

test("an unreadable copy returns to a node that can read it after that node crashes", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" }).run("1s");
  mesh.crash("n1").run("3s").restart("n1").run("3s").expect("n1", "odd", { user: "ada" });
});

test("P7: an unreadable copy does not delay a deploy, and survives it", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" });
  expect(mesh.deploy("n1")).toMatchObject({ confirmed: true });
  mesh.expect("n1", "odd", { user: "ada" });
});

test("P10: an unreadable copy survives on disk when all nodes crash", () => {
  const mesh = withOddNode({ disks: {} }).write("n1", "odd", { user: "ada" });
  expect(mesh.acks("n1", "all")).toMatchObject({ acks: 2, degraded: false });
  mesh.crash("n1").crash("n2").crash("n3").restart("n2").run("3s");
  expect(mesh.status("n2").unreadableCount).toBe(1);
});

test("an unreadable copy is dropped when its session ends", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" }).run("1s").destroy("n1", "odd");
  mesh.run("1s").expectEverywhere("odd", "destroyed");
  expect(mesh.status("n2").unreadableCount).toBe(0);
});

test("an unreadable copy is replaced when its writer sends a readable one", () => {
  const mesh = withOddNode().write("n1", "odd", { user: "ada" }).run("1s");
  mesh.cluster.install("n1", undefined);
  mesh.crash("n1").restart("n1").run("3s");
  expect(mesh.status("n1").unreadableCount).toBe(1);
  mesh.write("n1", "odd", { user: "bob" }).settle().expectEverywhere("odd", { user: "bob" });
  expect(mesh.status("n2").unreadableCount).toBe(0);
});

test("P1: unreadable copies beyond the limit are not acknowledged, and other sessions replicate", () => {
  const names = Array.from({ length: 20 }, (_, at) => `odd${at}`);
  const mesh = withOddNode({}, names);
  for (const name of names) mesh.write("n1", name, { page: "x".repeat(900_000) }).run("100ms");
  expect(mesh.acks("n1", "all", 500)).toMatchObject({ acks: 0, degraded: true });
  expect(mesh.status("n2").unreadableCount).toBeLessThan(names.length);
  mesh.write("n1", "plain", { user: "bob" }).run("1s").expect("n2", "plain", { user: "bob" });
});
